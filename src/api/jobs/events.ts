import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { sha256 } from '../../model/canonical.ts';
import { addTicket, findTicket } from '../../store/job-tickets.ts';
import { eventsAfter, jobById } from '../../store/jobs.ts';
import { openStore, type TenantStore } from '../../store/tenant-store.ts';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { storeOf } from '../http/store.ts';
import { pauses, sleep } from '../http/wait.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { findJob, jobParams } from './answer.ts';
import { progressExample } from './format.ts';

const TICKET_SECONDS = 60;

const Ticket = z
  .strictObject({
    ticket: z.string().describe('Grants access to the events of this job only.'),
    url: z.string().describe('For `new EventSource(url)`.'),
    expiresAt: Moment.describe(
      'Deadline for the first connection. Once used on an open job, a ticket stays valid as long as the job exists.',
    ),
  })
  .meta({ id: 'Ticket' });

/** OpenAPI 3.1 cannot describe an event stream, so this is the schema of one event. */
const JobEvent = z
  .strictObject({
    id: z.string().describe('For `Last-Event-ID`.'),
    event: z.enum(['progress', 'end']),
    data: z.string().describe('A JobProgress, as JSON.'),
  })
  .meta({ id: 'JobEvent', description: 'A server-sent event.' });

const EXAMPLE_TICKET = '5e'.repeat(32);

/** GET /v1/jobs/{id}/events, POST /v1/jobs/{id}/tickets. */
export function jobEvents(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'get',
      path: '/v1/jobs/{id}/events',
      operationId: 'watchJob',
      tags: ['jobs'],
      scope: 'read',
      ticket: (context, ticket) => admitTicket(context, service, ticket),
      summary: 'Watch a job',
      description:
        'Streams server-sent events, starting after `Last-Event-ID`: `progress` for each step, then `end`. `data` is JSON with the `state`, `strategy`, `work` and `best` fields of the job.',
      request: {
        params: jobParams,
        headers: z.object({
          'Last-Event-ID': z.string().optional().describe('ID of the last event received.'),
        }),
      },
      responses: {
        200: {
          description: 'The events, as they happen.',
          content: {
            'text/event-stream': {
              schema: JobEvent,
              example: { id: '2', event: 'end', data: JSON.stringify(progressExample) },
            },
          },
        },
        204: { description: 'The client has already received the last event.' },
      },
    },
    async (context) => {
      const job = await findJob(context);
      const last = context.req.header('Last-Event-ID') ?? '';
      const seen = /^\d{1,9}$/.test(last) ? Number(last) : -1;
      if (job.endedAt !== null && seen >= job.step) return context.body(null, 204);
      return context.body(eventStream(storeOf(context), job.id, seen), 200, {
        'Content-Type': 'text/event-stream',
        'Cache-Control': 'no-store',
        // Stops nginx and similar proxies from buffering events.
        'X-Accel-Buffering': 'no',
      });
    },
  );

  operation(
    app,
    {
      method: 'post',
      path: '/v1/jobs/{id}/tickets',
      operationId: 'createTicket',
      tags: ['jobs'],
      scope: 'read',
      summary: 'Create a ticket for job events',
      description: 'EventSource cannot send an API key. Put a ticket in the URL instead.',
      request: { params: jobParams },
      responses: {
        201: jsonResponse('The ticket.', Ticket, {
          ticket: EXAMPLE_TICKET,
          url: `/v1/jobs/job_3a9d1c7be2f04865a1b2c3d4e5f60718/events?ticket=${EXAMPLE_TICKET}`,
          expiresAt: '2026-12-01T08:01:00.000Z',
        }),
      },
    },
    async (context) => {
      const { id } = await findJob(context);
      const ticket = `${service.newId()}${service.newId()}`.replaceAll('-', '');
      const now = service.now();
      const expiresAt = now + TICKET_SECONDS * 1_000;
      await addTicket(storeOf(context), { hash: await sha256(ticket), job: id, expiresAt }, now);
      const url = `/v1/jobs/${id}/events?ticket=${ticket}`;
      return context.json({ ticket, url, expiresAt: moment(expiresAt) }, 201);
    },
  );
}

async function admitTicket(context: Context<AppEnv>, { db, now }: Service, ticket: string): Promise<boolean> {
  const job = context.req.param('id');
  if (!db || !job) return false;
  const tenant = await findTicket(db, { hash: await sha256(ticket), job }, now());
  if (tenant === undefined) return false;
  context.set('store', openStore(db, tenant));
  return true;
}

/** The limit on database polls in one invocation. */
const MAX_POLLS = 900;
/** After this many polls without an event, a comment keeps the connection alive. */
const KEEP_ALIVE_POLLS = 15;

/**
 * Streams the events after `seen` until the last one. It ends early at the poll limit, and browsers then
 * reconnect.
 */
function eventStream(store: TenantStore, id: string, seen: number): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  let last = seen;
  let polls = 0;
  return new ReadableStream({
    async pull(controller) {
      for (const pause of pauses()) {
        const events = await eventsAfter(store, id, last);
        polls++;
        const text = events.map(({ step, progress }) => {
          last = step;
          return `id: ${step}\nevent: ${isLast(progress) ? 'end' : 'progress'}\ndata: ${progress}\n\n`;
        });
        if (text.length > 0) controller.enqueue(encoder.encode(text.join('')));
        const isOver = events.some(({ progress }) => isLast(progress)) || polls >= MAX_POLLS;
        if (isOver) return controller.close();
        if (text.length > 0) return;
        if (polls % KEEP_ALIVE_POLLS === 0) {
          // The job was deleted.
          if (!(await jobById(store, id))) return controller.close();
          return controller.enqueue(encoder.encode(': \n\n'));
        }
        await sleep(pause);
      }
    },
  });
}

function isLast(progress: string): boolean {
  const { state } = JSON.parse(progress);
  return state !== 'queued' && state !== 'running';
}
