import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { isAnswering } from '../../store/is-answering.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from '../http/problem.ts';
import { EXAMPLE_VERSION } from '../openapi/examples.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

const Health = z.strictObject({ status: z.literal('ok'), solverVersion: z.string() }).meta({
  id: 'Health',
  description: 'Health status.',
});

/** GET /healthz and GET /readyz. */
export function health(
  app: OpenAPIHono<AppEnv>,
  { db, solverVersion }: Pick<Service, 'db' | 'solverVersion'>,
): void {
  const answer: z.infer<typeof Health> = { status: 'ok', solverVersion };
  const common = {
    method: 'get' as const,
    tags: ['service'],
    scope: null,
    responses: {
      200: jsonResponse('The service is healthy.', Health, { status: 'ok', solverVersion: EXAMPLE_VERSION }),
    },
  };
  operation(
    app,
    {
      ...common,
      path: '/healthz',
      operationId: 'getHealth',
      summary: 'Check liveness',
      description: 'Does not query the database.',
    },
    (context) => context.json(answer),
  );
  operation(
    app,
    {
      ...common,
      path: '/readyz',
      operationId: 'getReadiness',
      summary: 'Check readiness',
      problems: ['database-unavailable'],
    },
    async (context) => {
      if (!db || !(await isAnswering(db)))
        throw new RequestProblem('database-unavailable', 'The database is temporarily unavailable.');
      return context.json(answer);
    },
  );
}
