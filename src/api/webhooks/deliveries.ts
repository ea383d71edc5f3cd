import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { deliveryById, listDeliveries, type StoredDelivery } from '../../store/webhook-deliveries.ts';
import type { Alert } from '../../webhooks/alert.ts';
import { Unreadable } from '../../webhooks/source.ts';
import { SOURCES, type SourceName } from '../../webhooks/sources.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { wakeJobs } from '../jobs/jobs.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { PageQuery, pageResponses, readPage, toList } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import { deliver, foresee, hashed, OUTCOME } from './deliver.ts';
import { endpointParams, namedEndpoint } from './format.ts';

const outcomeFields = {
  summary: z.string().describe('Summary from the alert source.'),
  at: Moment.optional().describe('Time reported by the alert source.'),
  percentOfBudget: z.int().optional().describe('Actual or forecast spending, if reported.'),
  outcome: OUTCOME,
  job: z.string().optional().describe('The job ID, for the outcomes `job` and `joined`.'),
  duplicateOf: z.string().optional().describe('ID of the first delivery of this alert.'),
};

const Simulation = z.strictObject(outcomeFields).meta({ id: 'WebhookSimulation' });

const Delivery = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    ...outcomeFields,
    redeliveryOf: z.string().optional().describe('The delivery that was repeated.'),
  })
  .meta({
    id: 'WebhookDelivery',
    description: 'An accepted alert and its outcome.',
  });

const SIMULATED: z.infer<typeof Simulation> = {
  summary: 'Nodes cost more than 10 USD per hour',
  at: '2026-12-01T08:00:00.000Z',
  outcome: 'job',
};
const EXAMPLE: z.infer<typeof Delivery> = {
  id: 'whd_0b1f6a2c9d3e4f5061728394a5b6c7d8',
  createdAt: '2026-12-01T08:00:30.000Z',
  ...SIMULATED,
  job: 'job_5b0f2c6e9d3a4187b2c4d6e8f0a1b3c5',
};

/** GET …/{id}/deliveries, POST …/{id}/deliveries/{delivery}/redeliver, POST …/{id}/simulate. */
export function webhookDeliveries(app: OpenAPIHono<AppEnv>, service: Service): void {
  const tags = ['webhooks'];
  const path = '/v1/webhook-endpoints/{id}';

  operation(
    app,
    {
      tags,
      scope: 'read',
      method: 'get',
      path: `${path}/deliveries`,
      operationId: 'listWebhookDeliveries',
      summary: 'List webhook deliveries',
      request: { params: endpointParams },
      query: PageQuery,
      responses: pageResponses(Delivery, 'WebhookDeliveryList', EXAMPLE),
    },
    async (context) => {
      const { page } = readPage(context, PageQuery);
      const { id } = await namedEndpoint(context);
      return context.json(toList(await listDeliveries(storeOf(context), id, page), page, shown));
    },
  );

  operation(
    app,
    {
      tags,
      scope: 'plan',
      method: 'post',
      path: `${path}/deliveries/{delivery}/redeliver`,
      operationId: 'redeliverAlert',
      summary: 'Redeliver an alert',
      description: 'Processes the alert again without the duplicate check.',
      request: {
        params: endpointParams.extend({
          delivery: z.string().meta({ example: EXAMPLE.id }),
        }),
      },
      responses: {
        200: jsonResponse('The new delivery.', Delivery, {
          ...EXAMPLE,
          redeliveryOf: `whd_${'0d'.repeat(16)}`,
        }),
      },
      problems: ['not-found', 'delivery-postponed'],
    },
    async (context) => {
      const endpoint = await namedEndpoint(context);
      const id = context.req.param('delivery') ?? '';
      const delivery = await deliveryById(storeOf(context), endpoint.id, id);
      if (!delivery) throw noSuch('delivery', id);
      const alert: Alert = JSON.parse(delivery.alert);
      const again = await deliver(storeOf(context), endpoint, alert, service, delivery.id);
      if (again.outcome === 'job') await wakeJobs(context, service);
      return context.json(shown(again));
    },
  );

  operation(
    app,
    {
      tags,
      scope: 'read',
      method: 'post',
      path: `${path}/simulate`,
      operationId: 'simulateAlert',
      summary: 'Simulate an alert',
      description:
        'Returns the outcome for a payload without storing it or creating a job. No webhook secret or signature is needed.',
      request: {
        params: endpointParams,
        body: jsonBody(z.record(z.string(), z.unknown()), SOURCES.alertmanager.example),
      },
      responses: { 200: jsonResponse('The simulated outcome.', Simulation, SIMULATED) },
    },
    (context) => simulate(context, service),
  );
}

async function simulate(context: Context<AppEnv>, { now }: Service): Promise<Response> {
  const endpoint = await namedEndpoint(context);
  const { read } = SOURCES[endpoint.source as SourceName];
  const body = await readBody(context.req.raw);
  const alert = readInput(body, (payload) => {
    try {
      return read(payload);
    } catch (error) {
      if (error instanceof Unreadable) return error.input;
      throw error;
    }
  });
  const { outcome } = await foresee(storeOf(context), endpoint, await hashed(alert), now());
  return context.json({ ...told(alert), ...outcome });
}

function told({ summary, at, percentOfBudget }: Alert) {
  return {
    summary,
    ...(at !== null && { at: moment(at) }),
    ...(percentOfBudget !== null && { percentOfBudget }),
  };
}

function shown({ id, createdAt, alert, outcome, job, duplicateOf, redeliveryOf }: StoredDelivery) {
  return {
    id,
    createdAt: moment(createdAt),
    ...told(JSON.parse(alert)),
    outcome,
    ...(job !== null && { job }),
    ...(duplicateOf !== null && { duplicateOf }),
    ...(redeliveryOf !== null && { redeliveryOf }),
  };
}
