import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { loadOf } from '../../admission/load.ts';
import { planLinks } from '../../events/links.ts';
import { sha256 } from '../../model/canonical.ts';
import { goodSecrets } from '../../store/former-secrets.ts';
import { planIdOfJob } from '../../store/jobs.ts';
import { openStore } from '../../store/tenant-store.ts';
import { endpointByAddress, type StoredEndpoint } from '../../store/webhook-endpoints.ts';
import type { Alert } from '../../webhooks/alert.ts';
import { openOutside } from '../../webhooks/outside.ts';
import { isOneOf, secretOf } from '../../webhooks/secret.ts';
import { type Outside, Unreadable, Untrusted } from '../../webhooks/source.ts';
import { SOURCES, type SourceName } from '../../webhooks/sources.ts';
import { countRequest } from '../auth/access.ts';
import type { AppEnv } from '../context.ts';
import { parseForeign, readBytes } from '../http/body.ts';
import { RequestProblem } from '../http/problem.ts';
import { wakeJobs } from '../jobs/jobs.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { deliver, hashed, OUTCOME, postponed } from './deliver.ts';

/** The size limit of a delivery: 256 KiB. */
const MAX_BYTES = 256 * 1024;

const ADDRESS = /^wha_[0-9a-f]{32}$/;

const Receipt = z
  .strictObject({
    id: z.string(),
    outcome: OUTCOME,
    planUrl: z
      .string()
      .optional()
      .describe('Path of the plan that answers the alert. Reading it needs an API key.'),
    pageUrl: z.string().optional().describe('Path of the page on which a person decides.'),
    reportUrl: z.string().optional().describe('Path of its report.'),
    scoresUrl: z.string().optional().describe('Path of its placement scores.'),
  })
  .meta({ id: 'WebhookReceipt', description: 'The stored delivery and its outcome.' });

const SecretQuery = z.strictObject({
  secret: z
    .string()
    .max(200)
    .optional()
    .describe("The endpoint's secret, for sources that cannot set headers."),
});

/** POST /v1/webhooks/{address}. */
export function webhooks(app: OpenAPIHono<AppEnv>, service: Service): void {
  const outside = openOutside(service.fetch, service.now);
  operation(
    app,
    {
      method: 'post',
      path: '/v1/webhooks/{address}',
      operationId: 'receiveAlert',
      tags: ['webhooks'],
      scope: null,
      summary: 'Receive an alert',
      description:
        "Called by alert sources with the endpoint's URL and secret. Accepts up to 256 KiB with any Content-Type, and responds once the delivery is stored.",
      query: SecretQuery,
      request: {
        params: z.object({
          address: z.string().meta({
            description: 'The last path segment of the `url` of the webhook endpoint.',
            example: `wha_${'4d'.repeat(16)}`,
          }),
        }),
        body: jsonBody(z.record(z.string(), z.unknown()), SOURCES.alertmanager.example),
      },
      responses: {
        200: jsonResponse('The delivery was stored.', Receipt, {
          id: 'whd_0b1f6a2c9d3e4f5061728394a5b6c7d8',
          outcome: 'job',
        }),
        204: { description: 'A subscription confirmation or test message was acknowledged.' },
      },
      problems: [
        'malformed-json',
        'untrusted-delivery',
        'not-found',
        'body-too-large',
        'invalid-input',
        'delivery-postponed',
        'server-busy',
        'database-unavailable',
      ],
    },
    async (context) => {
      if (!service.db) throw new RequestProblem('database-unavailable', 'No database is bound.');
      const endpoint = await addressed(service.db, context.req.param('address') ?? '');
      const limits = await countRequest(context, service, endpoint.id);
      if (limits && limits.remaining < 0)
        throw postponed('This endpoint has had too many deliveries.', limits.resetSeconds);
      const store = openStore(service.db, endpoint.tenant, loadOf(context.req.raw));
      const alert = await readDelivery(context, endpoint, outside);
      if (alert === null) return context.body(null, 204);
      const { id, outcome, job } = await deliver(store, endpoint, await hashed(alert), service);
      if (outcome === 'job') await wakeJobs(context, service);
      const plan = job === null ? undefined : await planIdOfJob(store, job);
      return context.json({ id, outcome, ...(plan && planLinks(endpoint.deployment, plan)) });
    },
  );
}

async function addressed(db: D1Database, address: string): Promise<StoredEndpoint> {
  const endpoint = ADDRESS.test(address) ? await endpointByAddress(db, await sha256(address)) : undefined;
  if (!endpoint) throw new RequestProblem('not-found', 'There is no webhook endpoint at this address.');
  return endpoint;
}

/** Authenticates and parses a delivery. Null for a handshake, which holds no alert. */
async function readDelivery(
  context: Context<AppEnv>,
  endpoint: StoredEndpoint,
  outside: Outside,
): Promise<Alert | null> {
  const { source: name, secretHash, formerSecrets, topic, audience, email } = endpoint;
  const authorization = context.req.header('Authorization') ?? null;
  const secret = secretOf(authorization, context.req.query('secret') ?? null);
  if (!(await isOneOf(secret, goodSecrets(secretHash, formerSecrets, outside.now()))))
    throw untrusted('the secret is missing or wrong');

  const source = SOURCES[name as SourceName];
  const body = await readBytes(
    context.req.raw,
    MAX_BYTES,
    'Send fewer alerts at once. In Alertmanager, set max_alerts.',
  );
  const payload = source.unwrap?.(context.req.raw.headers, body) ?? parseForeign(body, 'delivery');
  const expected = { topic: topic ?? '', audience: audience ?? '', email: email ?? '' };
  try {
    await source.authenticate?.({ payload, authorization }, expected, outside);
    return (await source.greet?.(payload, expected, outside)) ? null : source.read(payload);
  } catch (error) {
    if (error instanceof Untrusted) throw untrusted(error.message);
    if (error instanceof Unreadable) throw new RequestProblem('invalid-input', error.message, error);
    throw postponed('The sender cannot be verified at the moment.', 10, error);
  }
}

function untrusted(why: string): RequestProblem {
  const headers = { 'WWW-Authenticate': 'Bearer' };
  return new RequestProblem('untrusted-delivery', `The delivery was rejected: ${why}.`, { headers });
}
