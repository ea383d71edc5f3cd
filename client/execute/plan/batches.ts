import type { Deployment } from 'kubernetes-types/apps/v1';
import { selects } from '../../../src/input/service-selectors.ts';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import type { Move } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { matchesAnyTerm, requiredTerms } from '../../../src/model/scheduling/node-selection.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { balancerNeed } from '../../../src/planning/unprotected.ts';
import type { Collected } from '../../cluster/collect.ts';
import type { RunSlot } from '../journal/approval.ts';
import { ownersOf, podsByName } from '../objects/lookup.ts';
import { controllerOf } from '../objects/pods.ts';
import type { Services } from '../objects/services.ts';

/** A kubelet pulls images in bursts of 10. Further pulls fail, and are retried after a back-off. */
const ARRIVALS_PER_NODE = 10;

interface Pace {
  /** The maximum number of nodes that a batch moves pods off. */
  readonly sources?: number | undefined;
  readonly services?: Services;
  /** False for a move that conflicts with no other, which spares comparing it with each. */
  readonly mayConflict?: (move: Move) => boolean;
}

interface OpenBatch {
  readonly moves: Move[];
  readonly from: Set<string>;
  /** The number of moves by controller, and by target node. */
  readonly surged: Map<string, number>;
  readonly arrivals: Map<string, number>;
}

/**
 * Splits a slot into batches, so that no workload has more extra pods at once than its `maxSurge`. Pods whose load
 * balancer sends only to their own nodes move one at a time.
 * @param size the maximum number of moves in a batch
 * @param conflict whether two moves need different batches
 */
export function batchesOf(
  moves: readonly Move[],
  collected: Collected,
  size = Number.POSITIVE_INFINITY,
  conflict: (a: Move, b: Move) => boolean = () => false,
  { sources = Number.POSITIVE_INFINITY, services = [], mayConflict = () => true }: Pace = {},
): Move[][] {
  const batches: OpenBatch[] = [];
  const local =
    services === 'unknown' ? [] : services.filter(({ spec }) => spec?.externalTrafficPolicy === 'Local');
  for (const move of moves) {
    const pod = podsByName(collected).get(podKey(move)) ?? {};
    const owner = controllerOf(pod)?.uid ?? move.workload;
    const surge = move.mode === 'surge' ? maxSurgeOf(ownersOf(collected, pod).deployment) : size;
    const isSerial = local.some(
      (each) => selects(each, pod) && balancerNeed(each, pod) === 'minReadySeconds',
    );
    const limit = isSerial && move.mode === 'surge' ? 1 : surge;
    let batch = batches.find(
      (each) =>
        each.moves.length < size &&
        (each.surged.get(owner) ?? 0) < limit &&
        (each.from.has(move.from) || each.from.size < Math.max(1, sources)) &&
        (each.arrivals.get(move.to) ?? 0) < ARRIVALS_PER_NODE &&
        !(mayConflict(move) && each.moves.some((other) => conflict(move, other))),
    );
    if (batch === undefined) {
      batch = { moves: [], surged: new Map(), arrivals: new Map(), from: new Set() };
      batches.push(batch);
    }
    batch.moves.push(move);
    batch.from.add(move.from);
    batch.arrivals.set(move.to, (batch.arrivals.get(move.to) ?? 0) + 1);
    batch.surged.set(owner, (batch.surged.get(owner) ?? 0) + 1);
  }
  return batches.map((batch) => batch.moves);
}

/** The slots with the first later moves that need not wait in front; undefined if there are none. */
export function overtaking(slots: readonly RunSlot[], isDue: (move: Move) => boolean): RunSlot[] | undefined {
  const moves = slots.find((slot) => slot.moves.some(isDue))?.moves.filter(isDue);
  if (moves === undefined) return undefined;
  const rest = slots.map((slot) => ({
    ...slot,
    moves: slot.moves.filter((move) => !moves.includes(move)),
  }));
  return [{ moves, emptied: [] }, ...rest.filter((slot) => slot.moves.length > 0)];
}

/** Without a gate, two evicted pods conflict if the scheduler could put one on the other's target. */
export function evictionsConflict({ nodes, workloads }: Snapshot): (a: Move, b: Move) => boolean {
  const labelsOf = new Map(nodes.map(({ name, labels = {} }) => [name, labels]));
  const restarting = new Map(
    workloads.filter(({ mode }) => mode === 'recreate').map((each) => [workloadKey(each), each]),
  );
  const mayRunOn = ({ workload: key, replica }: Move, name: string): boolean => {
    const [workload, labels] = [restarting.get(key), labelsOf.get(name)];
    if (workload === undefined || labels === undefined) return true;
    const volumes = replicasOf(workload).find((each) => each.name === replica)?.variant?.volumes ?? [];
    const node = { name, labels: new Map(Object.entries(labels)) };
    return [
      requiredTerms(workload),
      ...volumes.map(({ nodeAffinity }) => nodeAffinity?.required.nodeSelectorTerms),
    ].every((terms) => terms === undefined || matchesAnyTerm(terms, node));
  };
  return (a, b) =>
    a.mode === 'recreate' &&
    b.mode === 'recreate' &&
    a.to !== b.to &&
    (mayRunOn(a, b.to) || mayRunOn(b, a.to));
}

/** The Deployment's `maxSurge` in pods, at least 1. An Argo Rollout's setting is not read, so it gets 1. */
function maxSurgeOf(deployment: Deployment | undefined): number {
  const { replicas = 1, strategy } = deployment?.spec ?? {};
  const surge = strategy?.rollingUpdate?.maxSurge ?? '25%';
  return Math.max(
    1,
    typeof surge === 'number' ? surge : Math.ceil((Number.parseInt(surge, 10) * replicas) / 100),
  );
}
