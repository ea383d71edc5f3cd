import type { OpenAPIHono } from '@hono/zod-openapi';
import { comparePlans } from '../../comparisons/compare-plans.ts';
import { compareSnapshots } from '../../comparisons/compare-snapshots.ts';
import { Comparison, ComparisonRequest } from '../../comparisons/comparison.ts';
import { readComparison } from '../../comparisons/read-request.ts';
import { withPlannedEstimates } from '../../planning/prepare-snapshot.ts';
import { withOptionsInFull } from '../../planning/settings/read.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput, validate } from '../http/body.ts';
import { example } from '../openapi/examples.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

/** POST /v1/comparisons. */
export function comparisons(
  app: OpenAPIHono<AppEnv>,
  { maxBodyBytes }: Pick<Service, 'maxBodyBytes'> = {},
): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/comparisons',
      operationId: 'createComparison',
      tags: ['comparisons'],
      scope: 'plan',
      summary: 'Compare two plans or two snapshots',
      description:
        'Compares cost, moves, slots, downtime, nodes and violations. Plan figures are recomputed from the moves.',
      request: {
        body: jsonBody(ComparisonRequest, {
          kind: 'plans',
          snapshot: example.snapshot,
          first: { slots: [] },
          second: example.moves,
        }),
      },
      responses: {
        200: jsonResponse('The second input compared with the first.', Comparison, example.comparison),
      },
    },
    async (context) => {
      const { document } = readInput(await readBody(context.req.raw, maxBodyBytes), withOptionsInFull);
      const request = validate(withPlannedEstimates(document, 'first'), readComparison);
      if (request.kind === 'snapshots')
        return context.json(await compareSnapshots(request.first, request.second));
      const { snapshot, options = {}, first, second, secondOptions } = request;
      return context.json(comparePlans(snapshot, options, first, second, secondOptions));
    },
  );
}
