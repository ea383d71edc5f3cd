import type { OpenAPIHono } from '@hono/zod-openapi';
import { audit } from '../../store/audit.ts';
import { eraseJob, stopJob } from '../../store/jobs.ts';
import { auditEntry } from '../auth/audit.ts';
import type { AppEnv } from '../context.ts';
import { storeOf } from '../http/store.ts';
import { example } from '../openapi/examples.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { findJob, jobAnswer, jobParams } from './answer.ts';
import { endedExample, Job } from './format.ts';

/** POST /v1/jobs/{id}/stop and DELETE /v1/jobs/{id}. */
export function jobEnds(app: OpenAPIHono<AppEnv>, service: Service): void {
  const common = { tags: ['jobs'], scope: 'plan' as const };
  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/jobs/{id}/stop',
      operationId: 'stopJob',
      summary: 'Stop a job and keep its best plan',
      description: 'Has no effect on a finished job.',
      request: { params: jobParams },
      responses: {
        200: jsonResponse('The job, which has ended.', Job, {
          ...endedExample,
          state: 'stopped',
          reason: 'asked',
          plan: example.plan,
        }),
      },
    },
    async (context) => {
      const { id, endedAt } = await findJob(context);
      const entry = audit(storeOf(context), auditEntry(context, service, 'stopJob', id));
      if (endedAt === null) await stopJob(storeOf(context), id, service.now(), [entry]);
      await service.wakeEvents();
      return jobAnswer(context, await findJob(context));
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'delete',
      path: '/v1/jobs/{id}',
      operationId: 'eraseJob',
      summary: 'Delete a job',
      description: 'Stops the job if necessary, and deletes its input and progress.',
      request: { params: jobParams },
      responses: { 204: { description: 'Deleted.' } },
    },
    async (context) => {
      const store = storeOf(context);
      const { id, endedAt } = await findJob(context);
      // Stopping the job first notifies everything that waits for its plan.
      if (endedAt === null) await stopJob(store, id, service.now());
      const entry = audit(store, auditEntry(context, service, 'eraseJob', id));
      await store.db.batch([eraseJob(store, id), entry]);
      await service.wakeEvents();
      return context.body(null, 204);
    },
  );
}
