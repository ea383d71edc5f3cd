import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { planLinks } from '../../events/links.ts';
import { EVENT_TYPES, type EventType } from '../../store/events.ts';
import type { AppEnv } from '../context.ts';
import { EXAMPLE_DEPLOYMENT, EXAMPLE_SNAPSHOT } from '../deployments/format.ts';
import { Moment } from '../http/moments.ts';
import { EXAMPLE_JOB_ID } from '../jobs/format.ts';
import { jsonBody } from '../openapi/operation.ts';
import { EXAMPLE_SUBSCRIPTION } from './format.ts';

/** Event payloads. They name what happened to which resource, and hold nothing confidential. */

const id = z.string();
const deployment = z.string().describe('Name of the deployment.');

const PlanEventData = z
  .strictObject({
    deployment,
    plan: id,
    planUrl: z.string().optional().describe('With `plan.ready`: the path of the plan.'),
    pageUrl: z
      .string()
      .optional()
      .describe('With `plan.ready`: the path of the page on which a person decides.'),
    reportUrl: z.string().optional().describe('With `plan.ready`: the path of its report.'),
    scoresUrl: z.string().optional().describe('With `plan.ready`: the path of its placement scores.'),
  })
  .meta({ id: 'PlanEventData' });
const JobEventData = z
  .strictObject({ job: id, deployment: deployment.optional() })
  .meta({ id: 'JobEventData' });
const SnapshotEventData = z.strictObject({ deployment, snapshot: id }).meta({ id: 'SnapshotEventData' });
const TestEventData = z.strictObject({ subscription: id }).meta({ id: 'TestEventData' });

const PLAN = 'dpl_4e8c1b7d2a6f40539b1c2d3e4f506172';
const plan = { deployment: EXAMPLE_DEPLOYMENT.name, plan: PLAN };
const job = { job: EXAMPLE_JOB_ID };

/** The summary, payload schema and example of each event type. */
export const EVENT_CATALOGUE: Record<EventType, { summary: string; data: z.ZodType; example: object }> = {
  'plan.ready': {
    summary: 'A plan is ready for review',
    data: PlanEventData,
    example: { ...plan, ...planLinks(plan.deployment, PLAN) },
  },
  'plan.approved': { summary: 'A plan was approved', data: PlanEventData, example: plan },
  'plan.rejected': { summary: 'A plan was rejected', data: PlanEventData, example: plan },
  'plan.lapsed': {
    summary: "A plan's approval lapsed",
    data: PlanEventData,
    example: plan,
  },
  'plan.applied': { summary: 'A plan was applied', data: PlanEventData, example: plan },
  'plan.failed': {
    summary: 'A plan could not be computed or applied',
    data: PlanEventData,
    example: plan,
  },
  'job.succeeded': { summary: 'A job succeeded', data: JobEventData, example: job },
  'job.stopped': {
    summary: 'A job ended early with its best plan so far',
    data: JobEventData,
    example: job,
  },
  'job.failed': { summary: 'A job ended without a plan', data: JobEventData, example: job },
  'snapshot.stale': {
    summary: 'A deployment has sent no snapshot for a day',
    data: SnapshotEventData,
    example: { deployment: EXAMPLE_DEPLOYMENT.name, snapshot: EXAMPLE_SNAPSHOT.id },
  },
  'cluster.changed': {
    summary: "A deployment's snapshot came from another cluster than the one before",
    data: SnapshotEventData,
    example: { deployment: EXAMPLE_DEPLOYMENT.name, snapshot: EXAMPLE_SNAPSHOT.id },
  },
  'cluster.refused': {
    summary:
      "A deployment's binding refused an upload for the first time. The snapshot is the last one that it accepted",
    data: SnapshotEventData,
    example: { deployment: EXAMPLE_DEPLOYMENT.name, snapshot: EXAMPLE_SNAPSHOT.id },
  },
  'subscription.test': {
    summary: 'A test event was requested',
    data: TestEventData,
    example: { subscription: EXAMPLE_SUBSCRIPTION.id },
  },
};

const HEADERS = z.object({
  'webhook-id': z.string().describe('Event ID. It is the same on every retry.'),
  'webhook-timestamp': z.string().describe('When it was sent, in seconds since 1970.'),
  'webhook-signature': z
    .string()
    .describe('Standard Webhooks signatures, separated by spaces. One must match.'),
});

/** The `webhooks` of the API's description. */
export function eventCatalogue(app: OpenAPIHono<AppEnv>): void {
  for (const type of EVENT_TYPES) {
    const { summary, data, example } = EVENT_CATALOGUE[type];
    const name = type.replaceAll(/(^|\.)(\w)/g, (_, __, letter: string) => letter.toUpperCase());
    const body = z
      .strictObject({ type: z.literal(type), timestamp: Moment, data })
      .meta({ id: `${name}Event` });
    app.openAPIRegistry.registerWebhook({
      method: 'post',
      path: type,
      operationId: `on${name}`,
      // Generators write one file per tag, so a tag shared with paths would lose operations.
      tags: ['notifications'],
      summary,
      security: [],
      request: {
        headers: HEADERS,
        body: jsonBody(body, { type, timestamp: EXAMPLE_SNAPSHOT.createdAt, data: example }),
      },
      responses: {
        200: { description: 'Any 2xx status acknowledges the event.' },
        410: { description: 'Disables the subscription.' },
      },
    });
  }
}
