import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { sha256 } from '../../model/canonical.ts';
import { PlainName } from '../../model/values/names.ts';
import { drawId } from '../../store/draw-id.ts';
import {
  addExtender,
  extenderById,
  listExtenders,
  removeExtender,
  type StoredExtender,
} from '../../store/extender-endpoints.ts';
import { writeAudited } from '../auth/audit.ts';
import { randomHex } from '../auth/new-key.ts';
import { requireDeployment } from '../auth/reach.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation, pathId } from '../openapi/operation.ts';
import { PageQuery, pageHandler, pageResponses } from '../openapi/pages.ts';
import type { Service } from '../service.ts';

const ExtenderRequest = z
  .strictObject({ deployment: PlainName.describe('The named deployment whose plans are followed.') })
  .meta({ id: 'ExtenderEndpointRequest' });
const Extender = z
  .strictObject({ id: z.string(), deployment: z.string(), createdAt: Moment })
  .meta({ id: 'ExtenderEndpoint', description: 'A kube-scheduler that follows the plans of a deployment.' });
const NewExtender = z
  .strictObject({
    ...Extender.shape,
    urlPrefix: z
      .string()
      .describe('The URL for the scheduler configuration. It is a secret and is shown only once.'),
  })
  .meta({ id: 'NewExtenderEndpoint' });

const readRequest = fieldsOf(ExtenderRequest);
const EXAMPLE = {
  id: 'exe_0b1f6a2c9d3e4f5061728394a5b6c7d8',
  deployment: 'shop',
  createdAt: '2026-12-01T08:00:00.000Z',
};
const params = z.object({ id: pathId(EXAMPLE.id) });

/** GET, POST /v1/extender-endpoints; GET, DELETE …/{id}. */
export function extenderEndpoints(app: OpenAPIHono<AppEnv>, service: Service): void {
  const common = { path: '/v1/extender-endpoints', tags: ['scores'] };
  const one = { ...common, path: `${common.path}/{id}`, request: { params } };
  operation(
    app,
    {
      ...common,
      method: 'get',
      operationId: 'listExtenderEndpoints',
      scope: 'read',
      summary: 'List extender endpoints',
      query: PageQuery,
      responses: pageResponses(Extender, 'ExtenderEndpointList', EXAMPLE),
    },
    pageHandler(listExtenders, shown),
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      operationId: 'createExtenderEndpoint',
      scope: 'admin',
      summary: 'Create an extender endpoint',
      description:
        'The endpoint steers new pods to their nodes in the claimed or approved plan. It does not create or delete pods.',
      request: { body: jsonBody(ExtenderRequest, { deployment: EXAMPLE.deployment }) },
      responses: {
        201: jsonResponse('The endpoint and its address.', NewExtender, {
          ...EXAMPLE,
          urlPrefix: `https://restow.example.com/v1/extender/ext_${'4d'.repeat(16)}`,
        }),
      },
    },
    async (context) => {
      const { deployment } = readInput(await readBody(context.req.raw), readRequest);
      requireDeployment(context, deployment);
      const address = `ext_${randomHex(16)}`;
      const addressHash = await sha256(address);
      const row = { id: drawId('exe', service), addressHash, deployment, createdAt: service.now() };
      await writeAudited(context, service, row.id, addExtender(storeOf(context), row));
      const urlPrefix = `${new URL(context.req.url).origin}/v1/extender/${address}`;
      return context.json({ ...shown(row), urlPrefix }, 201);
    },
  );

  operation(
    app,
    {
      ...one,
      method: 'get',
      operationId: 'getExtenderEndpoint',
      scope: 'read',
      summary: 'Get an extender endpoint',
      responses: { 200: jsonResponse('The endpoint.', Extender, EXAMPLE) },
    },
    async (context) => context.json(shown(await named(context))),
  );

  operation(
    app,
    {
      ...one,
      method: 'delete',
      operationId: 'deleteExtenderEndpoint',
      scope: 'admin',
      summary: 'Delete an extender endpoint',
      description: 'The URL keeps responding to requests of up to 512 KiB, but prefers no node.',
      responses: { 204: { description: 'Deleted.' } },
    },
    async (context) => {
      const { id } = await named(context);
      await writeAudited(context, service, id, removeExtender(storeOf(context), id));
      return context.body(null, 204);
    },
  );
}

function shown({ id, deployment, createdAt }: Omit<StoredExtender, 'tenant'>): z.infer<typeof Extender> {
  return { id, deployment, createdAt: moment(createdAt) };
}

async function named(context: Context<AppEnv>): Promise<StoredExtender> {
  const id = context.req.param('id') ?? '';
  const endpoint = await extenderById(storeOf(context), id);
  if (!endpoint) throw noSuch('extender endpoint', id);
  return endpoint;
}
