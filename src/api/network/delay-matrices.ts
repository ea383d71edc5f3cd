import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { field } from '../../model/input/readable.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { kindOf, show } from '../../model/values/error-list.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { GeneratedDelays, GeneratedDelaysRequest, readGeneratedDelays } from './generated-delays.ts';
import { MeasuredDelays, MeasuredDelaysRequest, readMeasuredDelays } from './measured-delays.ts';

const DelayMatrices = z
  .discriminatedUnion('kind', [GeneratedDelays, MeasuredDelays])
  .meta({ id: 'DelayMatrices' });

const EXAMPLE = { kind: 'generated', nodes: ['n1', 'n2', 'n3'], seed: 1, symmetric: true };

/** POST /v1/delay-matrices. */
export function delayMatrices(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/delay-matrices',
      operationId: 'createDelayMatrices',
      tags: ['network'],
      scope: 'plan',
      summary: 'Generate or import node latencies',
      description:
        'Generated latencies are seeded, so equal requests return identical output. Measured latencies are medians between nodes, zones or regions. Each `latency` can be copied into a snapshot unchanged.',
      request: { body: jsonBody(DelayMatricesRequest, EXAMPLE) },
      responses: { 200: jsonResponse('The latencies.', DelayMatrices, readDelayRequest(EXAMPLE)) },
    },
    async (context) => {
      const body = await readBody(context.req.raw);
      return context.json<z.infer<typeof DelayMatrices>>(readInput(body, readDelayRequest));
    },
  );
}

export const DelayMatricesRequest = z
  .discriminatedUnion('kind', [GeneratedDelaysRequest, MeasuredDelaysRequest])
  .meta({ id: 'DelayMatricesRequest' });

/** The requested delays, or all input errors. */
export function readDelayRequest(body: unknown): GeneratedDelays | MeasuredDelays | InputErrors {
  const kind = field(body, 'kind');
  if (kind === 'generated' || kindOf(body) !== 'object') return readGeneratedDelays(body);
  if (kind === 'measured') return readMeasuredDelays(body);
  const kinds = '"generated", "measured"';
  const error =
    kind === undefined
      ? { pointer: '', code: 'required' as const, message: `"kind" is missing; expected one of ${kinds}` }
      : { pointer: '/kind', code: 'format' as const, message: `kind: ${show(kind)} is not one of ${kinds}` };
  return { errors: [error], total: 1 };
}
