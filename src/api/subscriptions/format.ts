import { z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { linkBase } from '../../events/chat-body.ts';
import { EVENT_TYPES } from '../../store/events.ts';
import {
  DELIVERY_STATES,
  type ListedDelivery,
  type StoredSubscription,
  subscriptionById,
} from '../../store/subscriptions.ts';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { pathId } from '../openapi/operation.ts';

/** Subscriptions to events as the API shows them. */

export const EventType = z.enum(EVENT_TYPES).meta({
  id: 'EventType',
  description: 'The event type. Payloads are listed under `webhooks` in this document.',
});

const Format = z.enum(['event', 'chat']).meta({
  id: 'SubscriptionFormat',
  description:
    '`event`, the default, sends the payloads under `webhooks`, which hold only names and IDs. `chat` sends a message to an incoming webhook of Slack, Mattermost, Discord or Teams, with amounts and a link to the page.',
});

export const SubscriptionRequest = z
  .strictObject({
    url: z
      .string()
      .min(1)
      .max(2000)
      .describe(
        'A public https URL, or a host that the operator allows. Redirects are not followed. Local mode also allows loopback.',
      ),
    types: z
      .array(EventType)
      .meta({ minItems: 1, maxItems: EVENT_TYPES.length })
      .optional()
      .describe(
        'Default: all current event types. For a chat: `plan.ready`, `plan.rejected`, `plan.applied`, `plan.failed` and `cluster.refused`. With these, a chat hears of no plan that changes nothing or repeats the last one, unless it answers an alert.',
      ),
    format: Format.optional(),
  })
  .meta({ id: 'SubscriptionRequest' });

export const Subscription = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    url: z.string(),
    types: z.array(EventType),
    format: Format.optional(),
    linkBase: z.string().optional().describe("The start of the links in a chat's messages."),
    warning: z.string().optional().describe("Why a chat's messages have no link."),
    deployments: z
      .array(z.string())
      .optional()
      .describe('If its creator was limited to some deployments: only their events are sent.'),
    disabledAt: Moment.optional().describe(
      'When the receiver returned 410. Update the subscription to enable it again.',
    ),
  })
  .meta({ id: 'Subscription', description: 'An event subscription.' });

export const SubscriptionWithSecret = z
  .strictObject({
    ...Subscription.shape,
    secret: z.string().describe('The Standard Webhooks signing secret. It is shown only once.'),
  })
  .meta({ id: 'SubscriptionWithSecret' });

export const Delivery = z
  .strictObject({
    event: z.string().describe('The event ID, sent as `webhook-id`.'),
    type: EventType,
    createdAt: Moment,
    state: z.enum(DELIVERY_STATES),
    attempts: z.int(),
    attemptedAt: Moment.optional().describe('Time of the last attempt.'),
    result: z
      .string()
      .optional()
      .describe('Result of the last attempt: the HTTP status, `timeout`, `unreachable` or `refused`.'),
    detail: z
      .string()
      .optional()
      .describe("The cause of a failed attempt, such as the start of a chat's answer."),
    nextAt: Moment.optional().describe('Time of the next attempt.'),
  })
  .meta({ id: 'EventDelivery' });

export const EXAMPLE_SUBSCRIPTION: z.infer<typeof Subscription> = {
  id: 'sub_2f6a9d1c7be24f0865a1b2c3d4e5f607',
  createdAt: '2026-12-01T08:00:00.000Z',
  url: 'https://hooks.example.com/restow',
  types: ['plan.ready', 'plan.approved'],
};
export const EXAMPLE_WITH_SECRET = {
  ...EXAMPLE_SUBSCRIPTION,
  secret: `whsec_${'VGhlIHNlY3JldCBvZiBhbiBleGFtcGxlIG9ubHkhISE='}`,
};
export const EXAMPLE_DELIVERY: z.infer<typeof Delivery> = {
  event: 'evt_8d1e5a0b3d924f68a1b2c3d4e5f60718',
  type: 'plan.ready',
  createdAt: '2026-12-01T08:00:00.000Z',
  state: 'pending',
  attempts: 1,
  attemptedAt: '2026-12-01T08:00:00.100Z',
  result: '500',
  nextAt: '2026-12-01T08:00:05.000Z',
};

export const subscriptionParams = z.object({ id: pathId(EXAMPLE_SUBSCRIPTION.id) });

const NO_LINK =
  "Messages have no link, because the server's address is a loopback address. Set PUBLIC_URL to the address at which people open its page.";

export function subscriptionShown(
  row: StoredSubscription,
  publicUrl: string | undefined,
): z.infer<typeof Subscription> {
  const { id, createdAt, url, types, deployments, disabledAt, chatOrigin } = row;
  const base = chatOrigin && linkBase(url, chatOrigin, publicUrl);
  return {
    id,
    createdAt: moment(createdAt),
    url,
    types: EVENT_TYPES.filter((type) => types.includes(` ${type} `)),
    ...(chatOrigin && { format: 'chat' as const, ...(base ? { linkBase: base } : { warning: NO_LINK }) }),
    ...(deployments && { deployments: [...deployments] }),
    ...(disabledAt !== null && { disabledAt: moment(disabledAt) }),
  };
}

const REFUSED =
  "The server may not send events to this host. To allow it, add it to the server's EVENT_HOSTS.";

export function deliveryShown(row: ListedDelivery): z.infer<typeof Delivery> {
  const { id, type, createdAt, state, attempts, attemptedAt, result, dueAt } = row;
  const detail = result === 'refused' ? REFUSED : row.detail;
  return {
    event: id,
    type,
    createdAt: moment(createdAt),
    state,
    attempts,
    ...(attemptedAt !== null && { attemptedAt: moment(attemptedAt) }),
    ...(result !== null && { result }),
    ...(detail && { detail }),
    ...(dueAt !== null && { nextAt: moment(dueAt) }),
  };
}

/** @throws RequestProblem `not-found` */
export async function findSubscription(context: Context<AppEnv>): Promise<StoredSubscription> {
  const id = context.req.param('id') ?? '';
  const found = await subscriptionById(storeOf(context), id);
  if (!found) throw noSuch('subscription', id);
  return found;
}
