/** Routes share their schemas, so the API lists fields that a given request cannot take. These errors say where they belong. */
import type { JsonRecord } from '../../input/record.ts';
import { Snapshot } from '../../model/snapshot.ts';
import { invalid } from '../http/body.ts';
import type { Fields } from './format.ts';
import { JOB_FIELDS } from './job-fields.ts';

const ROUTES: ReadonlyMap<string, string> = new Map([
  ['scores', 'POST /v1/plans, /v1/jobs or /v1/reports'],
  ...Object.keys(JOB_FIELDS).map((name) => [name, 'POST /v1/jobs'] as const),
  ...['plan', 'workloads'].map((name) => [name, 'POST /v1/scores'] as const),
]);

const OF_NETWORK: readonly string[] = ['latency', 'paths', 'externals', 'bandwidth', 'amendCalls'];

/**
 * @param own the route's fields beside the planning settings
 * @throws RequestProblem
 */
export function refuseMisplaced(body: JsonRecord, own: Fields): void {
  for (const name of Object.keys(body).filter((key) => !Object.hasOwn(own, key))) {
    const advice = adviceOn(name, 'snapshot' in body);
    if (advice) throw invalid(advice, `/${name}`, 'unknown-field');
  }
}

function adviceOn(name: string, hasSnapshot: boolean): string | undefined {
  if (ROUTES.has(name)) return `this route does not take this field; send it to ${ROUTES.get(name)}`;
  if (hasSnapshot && name !== 'warnings' && Object.hasOwn(Snapshot.shape, name))
    return 'this field belongs inside "snapshot"';
  return OF_NETWORK.includes(name) ? 'this field belongs inside "network"' : undefined;
}
