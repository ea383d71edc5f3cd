import { recordAt } from '../../../src/input/record.ts';
import { brokenNodesIn } from '../../../src/planning/broken-nodes.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import { collect, collectedFrom } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { convertObjects } from '../../cluster/state.ts';
import { Failure } from '../../terminal/failure.ts';
import type { BatchContext, RunContext } from '../context/context.ts';
import { type Group, stopsFirst } from '../groups/group.ts';

/** The nodes that a restarted pod has left, and that look broken, with their signs. */
export async function brokenSources(
  { kube, journal }: RunContext,
  { pods }: BatchContext,
  groups: readonly Group[],
): Promise<Map<string, string>> {
  const left = groups
    .filter(({ method }) => stopsFirst(method))
    .flatMap(({ podMoves }) => podMoves)
    .filter(({ uid }) => !pods.get(uid) || pods.get(uid)?.metadata?.deletionTimestamp);
  const { prices } = journal.runSpec;
  if (left.length === 0 || prices.ignoresFaults) return new Map();
  // `abort` must work even if the cluster cannot be read whole.
  const signs = await signsOf(kube).catch((error: unknown) =>
    error instanceof Failure ? undefined : throwUnless(403)(error),
  );
  return new Map([...(signs ?? [])].filter(([node]) => left.some(({ from }) => from === node)));
}

/** A snapshot shows the signs of open nodes only, so this one ignores cordons. */
async function signsOf(kube: Kube): Promise<Map<string, string>> {
  const objects = (await collect(kube)).objects.items.map((each) =>
    each['kind'] === 'Node' ? { ...each, spec: { ...recordAt(each, 'spec'), unschedulable: false } } : each,
  );
  return brokenNodesIn(convertObjects(collectedFrom(objects), {}, 'the cluster').snapshot);
}
