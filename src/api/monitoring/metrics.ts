import type { OpenAPIHono } from '@hono/zod-openapi';
import { databaseBytes } from '../../store/is-answering.ts';
import { countJobs } from '../../store/job-counts.ts';
import { JOB_STATES } from '../../store/jobs.ts';
import { storeOf } from '../auth/access.ts';
import { type AppEnv, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

const TYPE = 'text/plain; version=0.0.4; charset=utf-8';

interface Metric {
  name: string;
  help: string;
  samples: { labels?: string; value: number }[];
}

/**
 * GET /metrics, for Prometheus. All of it is read from the database, so that it is the same whichever isolate answers: there are many,
 * and counters of one alone would go up and down. Requests are counted by Cloudflare, and logged.
 */
export function metrics(
  app: OpenAPIHono<AppEnv>,
  { now, db }: Pick<Service, 'now'> & Partial<Pick<Service, 'db'>>,
): void {
  operation(
    app,
    {
      method: 'get',
      path: '/metrics',
      operationId: 'getMetrics',
      tags: ['service'],
      scope: 'read',
      summary: 'Get Prometheus metrics',
      responses: {
        200: {
          description: "Prometheus' text format.",
          content: {
            'text/plain': {
              schema: { type: 'string' },
              example: text([jobsMetric(new Map([['succeeded', 12]])), waitingMetric(0)]),
            },
          },
        },
      },
    },
    async (context) => {
      const { states, waitingSince } = await countJobs(storeOf(context));
      const byState = new Map(states.map(({ state, jobs }) => [state, jobs]));
      const waiting = waitingSince === null ? 0 : (now() - waitingSince) / 1000;
      const size = db ? [sizeMetric(await databaseBytes(db))] : [];
      return new Response(text([jobsMetric(byState), waitingMetric(waiting), ...size]), {
        headers: { 'Content-Type': TYPE, 'Cache-Control': 'no-store' },
      });
    },
  );
}

function jobsMetric(byState: ReadonlyMap<string, number>): Metric {
  const samples = JOB_STATES.map((state) => ({
    labels: `{state="${state}"}`,
    value: byState.get(state) ?? 0,
  }));
  return { name: 'restow_jobs', help: 'Jobs that are stored, by state.', samples };
}

/** Rounded, so that a tenant cannot watch the single writes of others. */
function sizeMetric(bytes: number): Metric {
  const step = 10_000_000;
  const help = 'Size of the database for all tenants, rounded up to 10 MB.';
  return { name: 'restow_database_bytes', help, samples: [{ value: Math.ceil(bytes / step) * step }] };
}

function waitingMetric(value: number): Metric {
  const help = 'Age of the oldest job that has not ended.';
  return { name: 'restow_oldest_open_job_seconds', help, samples: [{ value }] };
}

function text(all: readonly Metric[]): string {
  return all
    .flatMap(({ name, help, samples }) => [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} gauge`,
      ...samples.map(({ labels = '', value }) => `${name}${labels} ${value}`),
    ])
    .map((line) => `${line}\n`)
    .join('');
}
