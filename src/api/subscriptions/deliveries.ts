import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { drawId } from '../../store/draw-id.ts';
import { deliverTo, insertEvent, type NewEvent, replay } from '../../store/events.ts';
import { listDeliveries } from '../../store/subscriptions.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { PageQuery, pageResponses, readPage, toList } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import { Delivery, deliveryShown, EXAMPLE_DELIVERY, findSubscription, subscriptionParams } from './format.ts';

const ReplayRequest = z
  .strictObject({
    since: z.iso.datetime({ offset: true }).describe('RFC 3339. Events are kept for 30 days by default.'),
  })
  .meta({ id: 'ReplayRequest' });
const Replay = z
  .strictObject({ events: z.int().describe('Number of events queued.') })
  .meta({ id: 'Replay' });

const readReplay = fieldsOf(ReplayRequest);

const common = { tags: ['events'], scope: 'admin' as const };

/** Routes that list a subscription's deliveries, redeliver an event, and send a test event. */
export function eventDeliveries(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      ...common,
      method: 'get',
      path: '/v1/subscriptions/{id}/deliveries',
      operationId: 'listEventDeliveries',
      summary: 'List event deliveries',
      query: PageQuery,
      request: { params: subscriptionParams },
      responses: pageResponses(Delivery, 'EventDeliveryList', EXAMPLE_DELIVERY),
    },
    async (context) => {
      const { page } = readPage(context, PageQuery);
      const { id } = await findSubscription(context);
      return context.json(toList(await listDeliveries(storeOf(context), id, page), page, deliveryShown));
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/subscriptions/{id}/replay',
      operationId: 'replayEvents',
      summary: 'Replay events',
      description:
        'Resends all matching events since a given time, including delivered ones. Events keep their IDs.',
      request: {
        params: subscriptionParams,
        body: jsonBody(ReplayRequest, { since: '2026-12-01T08:00:00Z' }),
      },
      responses: { 202: jsonResponse('The events are queued.', Replay, { events: 3 }) },
    },
    async (context) => {
      const { id } = await findSubscription(context);
      const { since } = readInput(await readBody(context.req.raw), readReplay);
      const events = await replay(storeOf(context), id, Date.parse(since), service.now());
      await service.wakeEvents();
      return context.json({ events }, 202);
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/subscriptions/{id}/test',
      operationId: 'sendTestEvent',
      summary: 'Send a test event',
      request: { params: subscriptionParams },
      responses: {
        202: jsonResponse('The event is queued.', Delivery, {
          event: EXAMPLE_DELIVERY.event,
          type: 'subscription.test',
          createdAt: EXAMPLE_DELIVERY.createdAt,
          state: 'pending',
          attempts: 0,
          nextAt: EXAMPLE_DELIVERY.createdAt,
        }),
      },
    },
    async (context) => {
      const { id } = await findSubscription(context);
      const store = storeOf(context);
      const event: NewEvent = {
        id: drawId('evt', service),
        createdAt: service.now(),
        type: 'subscription.test',
        data: { subscription: id },
      };
      await store.db.batch([insertEvent(store, event), deliverTo(store, id, event)]);
      await service.wakeEvents();
      const sent = { state: 'pending' as const, attempts: 0, attemptedAt: null, result: null, detail: null };
      return context.json(deliveryShown({ ...event, ...sent, dueAt: event.createdAt }), 202);
    },
  );
}
