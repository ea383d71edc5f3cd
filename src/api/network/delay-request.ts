import { z } from '@hono/zod-openapi';
import { kindOf, show } from '../../model/input/error-list.ts';
import { field } from '../../model/input/readable.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { type GeneratedDelays, GeneratedDelaysRequest, readGeneratedDelays } from './generated-delays.ts';
import { type MeasuredDelays, MeasuredDelaysRequest, readMeasuredDelays } from './measured-delays.ts';

export const DelayMatricesRequest = z
  .discriminatedUnion('kind', [GeneratedDelaysRequest, MeasuredDelaysRequest])
  .meta({ id: 'DelayMatricesRequest' });

/** The delays that a request asks for, or all that is wrong with it. */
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
