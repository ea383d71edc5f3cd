import { z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { PlainName } from '../../model/values/names.ts';
import { rounded, toWhole, toWholeLimit } from '../../model/values/rounding.ts';
import {
  type EndpointRules,
  endpointById,
  type NewEndpoint,
  type StoredEndpoint,
} from '../../store/webhook-endpoints.ts';
import { TOPIC_ARN } from '../../webhooks/sns.ts';
import { SOURCE_NAMES } from '../../webhooks/sources.ts';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch, type RequestProblem } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { pathId } from '../openapi/operation.ts';

/** Webhook endpoints as the API shows them. */

const DAY_SECONDS = 24 * 3600;

/** The fields of an endpoint that can be updated. */
const rules = {
  deployment: PlainName.describe('The named deployment whose latest snapshot is planned.'),
  threshold: rounded(z.int().min(0).max(1000), toWholeLimit(Math.round))
    .optional()
    .describe(
      'Ignore alerts below this percentage of the budget. Alerts without amounts always count. Default 0.',
    ),
  coolDownSeconds: rounded(
    z
      .int()
      .min(0)
      .max(30 * DAY_SECONDS),
    toWhole,
  )
    .optional()
    .describe('Alerts within this time of the last job join that job. Default 3600.'),
  maxSnapshotAgeSeconds: rounded(
    z
      .int()
      .min(60)
      .max(30 * DAY_SECONDS),
    toWhole,
  )
    .optional()
    .describe('A snapshot older than this is not planned. Default 86400.'),
};
const DEFAULTS = { threshold: 0, coolDownSeconds: 3600, maxSnapshotAgeSeconds: DAY_SECONDS };

/** The rules of a new endpoint. */
export function rulesOf({
  deployment,
  threshold = DEFAULTS.threshold,
  coolDownSeconds = DEFAULTS.coolDownSeconds,
  maxSnapshotAgeSeconds = DEFAULTS.maxSnapshotAgeSeconds,
}: z.infer<typeof EndpointRequest>): EndpointRules {
  return { deployment, threshold, coolDownSeconds, maxSnapshotAgeSeconds };
}

const topic = z.string().regex(TOPIC_ARN, 'not the ARN of an SNS topic').describe('ARN of the SNS topic.');
const audience = z.string().min(1).max(500).describe('Audience of the push subscription.');
const email = z.email().max(320).describe('Service account of the push subscription.');

export const EndpointRequest = z
  .discriminatedUnion('source', [
    z.strictObject({ source: z.enum(SOURCE_NAMES).exclude(['aws-budgets', 'gcp-budgets']), ...rules }).meta({
      id: 'PlainEndpointRequest',
      description: 'For sources that authenticate with the secret only.',
    }),
    z.strictObject({ source: z.literal('aws-budgets'), topic, ...rules }).meta({ id: 'AwsEndpointRequest' }),
    z
      .strictObject({ source: z.literal('gcp-budgets'), audience, email, ...rules })
      .meta({ id: 'GcpEndpointRequest' }),
  ])
  .meta({ id: 'WebhookEndpointRequest' });

export const EndpointChange = z
  .strictObject({ ...rules, deployment: rules.deployment.optional() })
  .meta({ id: 'WebhookEndpointChange', description: 'Omitted fields are unchanged.' });

export const Endpoint = z
  .strictObject({
    id: z.string(),
    source: z.enum(SOURCE_NAMES),
    deployment: z.string(),
    topic: topic.optional(),
    audience: audience.optional(),
    email: email.optional(),
    threshold: z.int(),
    coolDownSeconds: z.int(),
    maxSnapshotAgeSeconds: z.int(),
    createdAt: Moment,
  })
  .meta({ id: 'WebhookEndpoint', description: 'An endpoint that receives alerts for a deployment.' });

export const CreatedEndpoint = z
  .strictObject({
    ...Endpoint.shape,
    url: z.string().describe('The URL for the alert source. It is shown only once.'),
    secret: z
      .string()
      .describe(
        'Send it as a bearer token, a basic authentication password or `?secret=…`. It is shown only once.',
      ),
  })
  .meta({ id: 'NewWebhookEndpoint' });

export const EXAMPLE_ENDPOINT: z.infer<typeof Endpoint> = {
  id: 'whe_0b1f6a2c9d3e4f5061728394a5b6c7d8',
  source: 'alertmanager',
  deployment: 'production',
  ...DEFAULTS,
  createdAt: '2026-12-01T08:00:00.000Z',
};

export function shownEndpoint(row: NewEndpoint) {
  const { id, source, deployment, topic, audience, email } = row;
  const { threshold, coolDownSeconds, maxSnapshotAgeSeconds, createdAt } = row;
  return {
    ...{ id, source, deployment },
    ...(topic !== null && { topic }),
    ...(audience !== null && { audience }),
    ...(email !== null && { email }),
    ...{ threshold, coolDownSeconds, maxSnapshotAgeSeconds },
    createdAt: moment(createdAt),
  };
}

export const endpointParams = z.object({ id: pathId(EXAMPLE_ENDPOINT.id) });

/** The endpoint that the request's path names. */
export async function namedEndpoint(context: Context<AppEnv>): Promise<StoredEndpoint> {
  const id = context.req.param('id') ?? '';
  const endpoint = await endpointById(storeOf(context), id);
  if (!endpoint) throw noEndpoint(id);
  return endpoint;
}

export function noEndpoint(id: string): RequestProblem {
  return noSuch('webhook endpoint', id);
}
