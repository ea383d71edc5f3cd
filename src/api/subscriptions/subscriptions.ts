import type { OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { CHAT_TYPES } from '../../events/chat-types.ts';
import { receiverFault } from '../../events/receiver.ts';
import { drawSecret } from '../../events/sign.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { drawId } from '../../store/draw-id.ts';
import { EVENT_TYPES } from '../../store/events.ts';
import {
  addSubscription,
  changeSubscription,
  eraseSubscription,
  listSubscriptions,
  rotateSubscription,
  type StoredSubscription,
} from '../../store/subscriptions.ts';
import { writeAudited } from '../auth/audit.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { PageQuery, pageHandler, pageResponses } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import {
  EXAMPLE_SUBSCRIPTION,
  EXAMPLE_WITH_SECRET,
  findSubscription,
  Subscription,
  SubscriptionRequest,
  SubscriptionWithSecret,
  subscriptionParams,
  subscriptionShown,
} from './format.ts';

const { url, types } = EXAMPLE_SUBSCRIPTION;
const body = jsonBody(SubscriptionRequest, { url, types });
const common = { tags: ['events'], scope: 'admin' as const };
const one = { ...common, path: '/v1/subscriptions/{id}' };

/** The routes of event subscriptions: /v1/subscriptions. */
export function subscriptions(app: OpenAPIHono<AppEnv>, service: Service): void {
  const shown = (row: StoredSubscription) => subscriptionShown(row, service.publicUrl);
  operation(
    app,
    {
      ...common,
      method: 'get',
      path: '/v1/subscriptions',
      operationId: 'listSubscriptions',
      summary: 'List event subscriptions',
      query: PageQuery,
      responses: pageResponses(Subscription, 'SubscriptionList', EXAMPLE_SUBSCRIPTION),
    },
    pageHandler(listSubscriptions, shown),
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/subscriptions',
      operationId: 'createSubscription',
      summary: 'Create an event subscription',
      request: { body },
      responses: {
        201: jsonResponse('The subscription, with its secret.', SubscriptionWithSecret, EXAMPLE_WITH_SECRET),
      },
    },
    async (context) => {
      const target = await readTarget(context, service);
      const secret = drawSecret();
      const store = storeOf(context);
      const id = drawId('sub', service);
      const row = {
        id,
        createdAt: service.now(),
        ...target,
        secret,
        deployments: store.reach?.deployments ?? null,
      };
      await writeAudited(context, service, id, addSubscription(store, row));
      const never = { formerSecrets: [], disabledAt: null };
      return context.json({ ...shown({ ...row, ...never, tenant: store.tenant }), secret }, 201);
    },
  );

  operation(
    app,
    {
      ...one,
      method: 'get',
      operationId: 'getSubscription',
      summary: 'Get an event subscription',
      request: { params: subscriptionParams },
      responses: { 200: jsonResponse('The subscription.', Subscription, EXAMPLE_SUBSCRIPTION) },
    },
    async (context) => context.json(shown(await findSubscription(context))),
  );

  operation(
    app,
    {
      ...one,
      method: 'put',
      operationId: 'putSubscription',
      summary: 'Update an event subscription',
      description: 'Also enables a disabled subscription.',
      request: { params: subscriptionParams, body },
      responses: { 200: jsonResponse('The subscription.', Subscription, EXAMPLE_SUBSCRIPTION) },
    },
    async (context) => {
      const before = await findSubscription(context);
      const changes = { ...(await readTarget(context, service)), disabledAt: null };
      await writeAudited(
        context,
        service,
        before.id,
        changeSubscription(storeOf(context), before.id, changes),
      );
      return context.json(shown({ ...before, ...changes }));
    },
  );

  operation(
    app,
    {
      ...one,
      method: 'delete',
      operationId: 'eraseSubscription',
      summary: 'Delete an event subscription',
      request: { params: subscriptionParams },
      responses: { 204: { description: 'The subscription and its delivery log were deleted.' } },
    },
    async (context) => {
      const { id } = await findSubscription(context);
      await writeAudited(context, service, id, eraseSubscription(storeOf(context), id));
      return context.body(null, 204);
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/subscriptions/{id}/rotate',
      operationId: 'rotateSubscription',
      summary: "Rotate a subscription's secret",
      description: 'Events are signed with both secrets for 24 hours.',
      request: { params: subscriptionParams },
      responses: {
        200: jsonResponse(
          'The subscription, with its new secret.',
          SubscriptionWithSecret,
          EXAMPLE_WITH_SECRET,
        ),
      },
    },
    async (context) => {
      const before = await findSubscription(context);
      const secret = drawSecret();
      await writeAudited(
        context,
        service,
        before.id,
        rotateSubscription(storeOf(context), before.id, secret, service.now()),
      );
      return context.json({ ...shown(before), secret });
    },
  );
}

const readFields = fieldsOf(SubscriptionRequest);

/** Validates a subscription's URL, event types and format, and returns their stored form. */
async function readTarget(context: Context<AppEnv>, { keys, eventHosts }: Service) {
  const rules = { own: new URL(context.req.url), allowsLoopback: keys === 'off', eventHosts };
  const read = (value: unknown): z.infer<typeof SubscriptionRequest> | InputErrors => {
    const fields = readFields(value);
    if ('errors' in fields) return fields;
    const fault = receiverFault(fields.url, rules);
    if (fault === null) return fields;
    return { errors: [{ pointer: '/url', code: 'format', message: `url: ${fault}` }], total: 1 };
  };
  const { url, types, format } = readInput(await readBody(context.req.raw), read);
  const isChat = format === 'chat';
  const subscribed = types ?? (isChat ? CHAT_TYPES : EVENT_TYPES);
  return { url, types: ` ${subscribed.join(' ')} `, chatOrigin: isChat ? rules.own.origin : null };
}
