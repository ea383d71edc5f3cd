import type { Move } from '../../../src/model/plan.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { ClusterState } from '../../cluster/source.ts';
import { Failure } from '../../terminal/failure.ts';
import { successorRefusal } from '../guard/successor.ts';
import type { RunSpec } from '../journal/journal.ts';
import { nodeClaimsFor, nodePools } from '../nodes/karpenter.ts';
import { foreignNodes } from '../nodes/removers.ts';
import { podKey, podsByName } from '../observe/lookup.ts';
import { listServices } from '../observe/services.ts';
import { approvalOf, movesOf } from './approval.ts';
import { unsupported } from './capabilities.ts';
import { groupFor } from './group.ts';
import { type Repaired, repair } from './repair.ts';
import { repairInputOf } from './repair-input.ts';

const MAX_LINES = 20;

/**
 * Validates a plan against the cluster before the first write, and repairs it if the cluster has drifted.
 * @throws Failure when it needs something that this cluster cannot do, or none of its moves is still valid
 */
export async function preflight(
  kube: Kube,
  state: ClusterState,
  runSpec: RunSpec,
  ungated: string | undefined,
): Promise<Repaired> {
  const { adopt, isStrict, open = [], targets } = approvalOf(runSpec);
  const services = await listServices(kube);
  const input = repairInputOf(state, runSpec, { slot: 0 }, { ungated, services });
  const moving = new Set(movesOf(input.plannedSlots).map(({ workload }) => workload));
  const impossible = unsupported(state, { ungated, adopt, services }).filter(({ workload }) =>
    moving.has(workload),
  );
  if (impossible.length > 0) throw new Failure(impossible.map(({ reason }) => reason).join('\n'));
  const named = new Set([...targets, ...movesOf(runSpec.slots).map(({ from }) => from)]);
  if (named.size > 0 && !state.snapshot.nodes.some(({ name }) => named.has(name)))
    throw new Failure('the plan does not fit the cluster: none of its nodes exists here');
  assertRemovable(state, runSpec);
  if (open.length > 0 && runSpec.terms?.open === undefined)
    throw new Failure(
      `the plan needs new nodes (${open.map(({ name }) => name).join(', ')}): use --open karpenter or --open COMMAND`,
    );
  if (open.length > 0 && runSpec.terms?.open === 'karpenter') nodeClaimsFor('', open, await nodePools(kube));
  const repaired = await repair(input);
  const { drift, slots, waitsFor } = repaired;
  if (drift.length > 0 && (isStrict || (slots.length === 0 && waitsFor === undefined)))
    throw new Failure(
      [
        'the plan does not fit the cluster in its current state; create a new plan',
        ...driftLines(repaired),
      ].join('\n'),
    );
  await assertSuccessors(kube, state, movesOf(slots));
  return repaired;
}

/**
 * Refuses a plan that empties nodes which `--emptied` cannot remove. It would save nothing, and its new nodes
 * would raise the bill.
 */
function assertRemovable({ collected }: ClusterState, runSpec: RunSpec): void {
  const { drain, required = [] } = approvalOf(runSpec);
  const remover = runSpec.terms?.emptied;
  const foreign = [...foreignNodes(collected.all('Node'), remover)].filter(
    ([name]) => drain.includes(name) && !required.includes(name),
  );
  if (foreign.length === 0) return;
  throw new Failure(
    [
      `the plan empties nodes that --emptied ${remover} cannot remove; create it with \`restow plan --emptied ${remover}\``,
      ...foreign.slice(0, MAX_LINES).map(([name, why]) => `  ${name}: ${why}`),
    ].join('\n'),
  );
}

/** The API server would refuse the replacement pods of these workloads. */
export class SuccessorsRefused extends Failure {
  readonly workloads: readonly string[];

  constructor(refusals: ReadonlyMap<string, string>) {
    const lines = [...refusals].slice(0, MAX_LINES).map(([workload, why]) => `  ${workload}: ${why}`);
    super(['the API server would refuse replacement pods:', ...lines].join('\n'));
    this.workloads = [...refusals.keys()];
  }
}

async function assertSuccessors(
  kube: Kube,
  { collected }: ClusterState,
  moves: readonly Move[],
): Promise<void> {
  const refusals = await Promise.all(
    [...Map.groupBy(moves, ({ workload }) => workload)].map(async ([workload, [move]]) => {
      const pod = podsByName(collected).get(podKey(move));
      const why =
        pod && (await successorRefusal(kube, groupFor(pod, false, collected, undefined), move.replica));
      return why === undefined ? [] : [[workload, why] as const];
    }),
  );
  if (refusals.flat().length > 0) throw new SuccessorsRefused(new Map(refusals.flat()));
}

export function driftLines({ drift }: Repaired): string[] {
  const more = drift.length > MAX_LINES ? [`and ${drift.length - MAX_LINES} more`] : [];
  return [...drift.slice(0, MAX_LINES), ...more].map((line) => `  ${line}`);
}
