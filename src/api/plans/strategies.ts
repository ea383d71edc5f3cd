import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { STRATEGY_CHOICES } from '../../model/options.ts';
import { STRATEGIES } from '../../solver/strategies.ts';
import type { AppEnv } from '../context.ts';
import { EXAMPLE_VERSION } from '../openapi/examples.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

const StrategySummary = z
  .strictObject({
    name: z.string().describe('The value for `options.strategy`.'),
    summary: z.string(),
  })
  .meta({ id: 'StrategySummary' });

const StrategyList = z
  .strictObject({
    default: z.enum(STRATEGY_CHOICES),
    strategies: z.array(StrategySummary),
    solverVersion: z.string().describe('Plans are reproducible within one solver version.'),
  })
  .meta({ id: 'StrategyList' });

const LIST = {
  default: 'auto',
  strategies: [
    {
      name: 'auto',
      summary: 'Chooses the solvers by the size of the problem.',
    },
    ...STRATEGIES.map(({ name, summary }) => ({ name, summary })),
  ],
} satisfies Omit<z.infer<typeof StrategyList>, 'solverVersion'>;

/** GET /v1/strategies. */
export function strategies(
  app: OpenAPIHono<AppEnv>,
  { solverVersion }: Pick<Service, 'solverVersion'>,
): void {
  operation(
    app,
    {
      method: 'get',
      path: '/v1/strategies',
      operationId: 'listStrategies',
      tags: ['strategies'],
      scope: 'read',
      summary: 'List strategies',
      responses: {
        200: jsonResponse('The available strategies.', StrategyList, {
          ...LIST,
          solverVersion: EXAMPLE_VERSION,
        }),
      },
    },
    (context) => context.json<z.infer<typeof StrategyList>>({ ...LIST, solverVersion }),
  );
}
