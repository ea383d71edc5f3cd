import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { sha256 } from '../../model/canonical.ts';
import { audit } from '../../store/audit.ts';
import { drawId } from '../../store/draw-id.ts';
import {
  addEndpoint,
  changeEndpoint,
  listEndpoints,
  removeEndpoint,
  rotateSecret,
} from '../../store/webhook-endpoints.ts';
import { auditEntry, writeAudited } from '../auth/audit.ts';
import { randomHex } from '../auth/new-key.ts';
import { requireDeployment } from '../auth/reach.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { PageQuery, pageHandler, pageResponses } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import {
  CreatedEndpoint,
  Endpoint,
  EndpointChange,
  EndpointRequest,
  EXAMPLE_ENDPOINT,
  endpointParams,
  namedEndpoint,
  noEndpoint,
  rulesOf,
  shownEndpoint,
} from './format.ts';

/** For sources whose requests name no service account. */
const NO_SENDER = { audience: null, email: null };

const readRequest = fieldsOf(EndpointRequest);
const readChange = fieldsOf(EndpointChange);
const NewSecret = z.strictObject({ secret: CreatedEndpoint.shape.secret }).meta({ id: 'NewWebhookSecret' });
const NEW_EXAMPLE = {
  ...EXAMPLE_ENDPOINT,
  url: `https://restow.example.com/v1/webhooks/wha_${'4d'.repeat(16)}`,
  secret: `whs_${'5e'.repeat(32)}`,
};

/** GET, POST /v1/webhook-endpoints; GET, PATCH, DELETE …/{id}; POST …/{id}/rotate. */
export function webhookEndpoints(app: OpenAPIHono<AppEnv>, service: Service): void {
  const common = { tags: ['webhooks'], scope: 'admin' as const };
  const path = '/v1/webhook-endpoints/{id}';
  const shown = {
    200: jsonResponse('The endpoint.', Endpoint, EXAMPLE_ENDPOINT),
  };

  operation(
    app,
    {
      ...common,
      scope: 'read',
      method: 'get',
      path: '/v1/webhook-endpoints',
      operationId: 'listWebhookEndpoints',
      summary: 'List webhook endpoints',
      query: PageQuery,
      responses: pageResponses(Endpoint, 'WebhookEndpointList', EXAMPLE_ENDPOINT),
    },
    pageHandler(listEndpoints, shownEndpoint),
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/webhook-endpoints',
      operationId: 'createWebhookEndpoint',
      summary: 'Create a webhook endpoint',
      description:
        'Alerts sent to the endpoint trigger a plan for the deployment. The plan still needs approval.',
      request: { body: jsonBody(EndpointRequest, { source: 'alertmanager', deployment: 'production' }) },
      responses: {
        201: jsonResponse('The endpoint, its address and its secret.', CreatedEndpoint, NEW_EXAMPLE),
      },
    },
    async (context) => {
      const request = readInput(await readBody(context.req.raw), readRequest);
      requireDeployment(context, request.deployment);
      const [address, secret] = [`wha_${randomHex(16)}`, newSecret()];
      const row = {
        source: request.source,
        ...rulesOf(request),
        topic: 'topic' in request ? request.topic : null,
        ...('audience' in request ? { audience: request.audience, email: request.email } : NO_SENDER),
        id: drawId('whe', service),
        addressHash: await sha256(address),
        secretHash: await sha256(secret),
        formerSecrets: [],
        createdAt: service.now(),
      };
      await writeAudited(context, service, row.id, addEndpoint(storeOf(context), row));
      const url = `${new URL(context.req.url).origin}/v1/webhooks/${address}`;
      return context.json({ ...shownEndpoint(row), url, secret }, 201);
    },
  );

  operation(
    app,
    {
      ...common,
      scope: 'read',
      method: 'get',
      path,
      operationId: 'getWebhookEndpoint',
      summary: 'Get a webhook endpoint',
      request: { params: endpointParams },
      responses: shown,
    },
    async (context) => context.json(shownEndpoint(await namedEndpoint(context))),
  );

  operation(
    app,
    {
      ...common,
      method: 'patch',
      path,
      operationId: 'changeWebhookEndpoint',
      summary: 'Update a webhook endpoint',
      request: { params: endpointParams, body: jsonBody(EndpointChange, { threshold: 90 }) },
      responses: shown,
    },
    async (context) => {
      const changes = readInput(await readBody(context.req.raw), readChange);
      requireDeployment(context, changes.deployment);
      const store = storeOf(context);
      const { id } = await namedEndpoint(context);
      const [[changed]] = await store.db.batch([
        changeEndpoint(store, id, changes),
        audit(store, auditEntry(context, service, 'changeWebhookEndpoint', id)),
      ]);
      if (!changed) throw noEndpoint(id);
      return context.json(shownEndpoint(changed));
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: `${path}/rotate`,
      operationId: 'rotateWebhookSecret',
      summary: "Rotate a webhook endpoint's secret",
      description: 'The previous secret stays valid for 24 hours. The URL does not change.',
      request: { params: endpointParams },
      responses: { 200: jsonResponse('The new secret.', NewSecret, { secret: NEW_EXAMPLE.secret }) },
    },
    async (context) => {
      const endpoint = await namedEndpoint(context);
      const secret = newSecret();
      const hash = await sha256(secret);
      await writeAudited(
        context,
        service,
        endpoint.id,
        rotateSecret(storeOf(context), endpoint.id, hash, service.now()),
      );
      return context.json({ secret });
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'delete',
      path,
      operationId: 'deleteWebhookEndpoint',
      summary: 'Delete a webhook endpoint',
      description: 'Also deletes its deliveries. Their jobs are kept.',
      request: { params: endpointParams },
      responses: { 204: { description: 'Deleted.' } },
    },
    async (context) => {
      const { id } = await namedEndpoint(context);
      await writeAudited(context, service, id, removeEndpoint(storeOf(context), id));
      return context.body(null, 204);
    },
  );
}

function newSecret(): string {
  return `whs_${randomHex(32)}`;
}
