import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { Snapshot } from '../../model/snapshot.ts';
import { type DrawnWorkload, drawWorkload } from '../../workloads/draw-workload.ts';
import { WorkloadRequest } from '../../workloads/request.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';

const GeneratedWorkload = z
  .strictObject({
    snapshot: Snapshot,
    parameters: WorkloadRequest,
    plantedCost: z
      .string()
      .optional()
      .describe('For `planted`: the hourly cost of a known placement, which may not be reachable by moves.'),
  })
  .meta({
    id: 'GeneratedWorkload',
    description: 'A generated snapshot and the parameters that reproduce it.',
  });

/** A planted deployment of three nodes, small enough to be read. */
const EXAMPLE_REQUEST = { kind: 'planted', seed: 1, nodes: 3, kept: 1, replicasPerNode: [2, 2] };

/** POST /v1/workloads. */
export function workloads(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/workloads',
      operationId: 'generateWorkload',
      tags: ['workloads'],
      scope: 'plan',
      summary: 'Generate a random deployment',
      description:
        'Equal requests return identical snapshots. Unsatisfiable parameters return `invalid-input` with the code `no-draw`.',
      request: { body: jsonBody(WorkloadRequest, EXAMPLE_REQUEST) },
      responses: { 200: jsonResponse('The deployment.', GeneratedWorkload, drawWorkload(EXAMPLE_REQUEST)) },
    },
    async (context) => {
      const body = await readBody(context.req.raw);
      return context.json<DrawnWorkload>(readInput(body, drawWorkload));
    },
  );
}
