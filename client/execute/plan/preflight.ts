import type { Kube } from '../../cluster/kube.ts';
import type { Seen } from '../../cluster/source.ts';
import { Failure } from '../../terminal/failure.ts';
import type { RunSpec } from '../journal/journal.ts';
import { nodeClaimsFor, nodePools } from '../nodes/karpenter.ts';
import { approvalOf, movesOf } from './approval.ts';
import { unsupported } from './capabilities.ts';
import { type Repaired, repair } from './repair.ts';
import { situationOf } from './situation.ts';

const MOST_LINES = 20;

/**
 * Judges a plan against the cluster before the first write.
 * @throws Failure when it needs something that this cluster cannot do, or nothing of it can be saved
 */
export async function preflight(
  kube: Kube,
  seen: Seen,
  commission: RunSpec,
  ungated: string | undefined,
): Promise<Repaired> {
  const { adopt, isStrict, open = [], targets } = approvalOf(commission);
  const situation = situationOf(seen, commission, { slot: 0 }, { ungated });
  const moving = new Set(movesOf(situation.intent).map(({ workload }) => workload));
  const impossible = unsupported(seen, { ungated, adopt }).filter(({ workload }) => moving.has(workload));
  if (impossible.length > 0) throw new Failure(impossible.map(({ reason }) => reason).join('\n'));
  const named = new Set([...targets, ...movesOf(commission.slots).map(({ from }) => from)]);
  if (named.size > 0 && !seen.snapshot.nodes.some(({ name }) => named.has(name)))
    throw new Failure('the plan does not fit the cluster: none of its nodes exists here');
  if (open.length > 0 && commission.terms?.open === undefined)
    throw new Failure(
      `the plan needs new nodes (${open.map(({ name }) => name).join(', ')}): use --open karpenter or --open COMMAND`,
    );
  if (open.length > 0 && commission.terms?.open === 'karpenter')
    nodeClaimsFor('', open, await nodePools(kube));
  const repaired = await repair(situation);
  const { drift, slots, waitsFor } = repaired;
  if (drift.length > 0 && (isStrict || (slots.length === 0 && waitsFor === undefined)))
    throw new Failure(
      [
        'the plan does not fit the cluster in its current state; create a new plan',
        ...driftLines(repaired),
      ].join('\n'),
    );
  return repaired;
}

export function driftLines({ drift }: Repaired): string[] {
  const more = drift.length > MOST_LINES ? [`and ${drift.length - MOST_LINES} more`] : [];
  return [...drift.slice(0, MOST_LINES), ...more].map((line) => `  ${line}`);
}
