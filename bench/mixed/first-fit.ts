/** A plain rival: it moves every application that can go to the empty nodes of one region, by first fit decreasing. */
import { withOpenable } from '../../src/model/options/openable.ts';
import type { Move, PlanClaim } from '../../src/model/plan.ts';
import { matchesAnyTerm, requiredTerms } from '../../src/model/scheduling/node-selection.ts';
import type { Node, Workload } from '../../src/model/snapshot.ts';
import { REGION, type Request } from '../../test/generate/zoned-regions.ts';

interface Pod {
  readonly workload: Workload;
  readonly name: string;
  readonly home: Node;
  /** Replicas with a budget or a restart take turns. */
  readonly slot: number;
}

const sizeOf = ({ cpu, memory }: Node['allocatable']): number[] =>
  [cpu, memory].map((amount) => Number.parseInt(String(amount), 10));
const appOf = ({ name }: Workload): string => name.split('-')[0];
const typeOf = ({ allocatable }: Node): string => sizeOf(allocatable).join();
const pricePerCore = (node: Node): number => Number(node.pricePerHour) / sizeOf(node.allocatable)[0];

/** One plan for each region, preferred node type and level of filling. The checker may refuse any of them. */
export function* firstFits({ snapshot, options }: Request): Generator<PlanClaim> {
  const { nodes } = withOpenable(snapshot, options.openable);
  const budgeted = new Set(snapshot.disruptionBudgets?.map(({ name }) => name));
  const isTied = Boolean(snapshot.paths ?? snapshot.calls?.some((call) => call.maxLatencyMicroseconds));
  const groupOf = ({ workload }: Pod): string => (isTied ? appOf(workload) : workload.name);
  const pods = snapshot.workloads
    .flatMap((workload) =>
      (workload.replicas as { name: string; node: string }[]).map(({ name, node }, i): Pod => {
        const slot = workload.mode === 'recreate' || budgeted.has(workload.name) ? i : 0;
        return { workload, name, slot, home: nodes.find((each) => each.name === node) as Node };
      }),
    )
    .sort((a, b) => sizeOf(b.workload.requests)[0] - sizeOf(a.workload.requests)[0]);
  const empty = nodes.filter(({ billedWhenEmpty }) => billedWhenEmpty === false);
  for (const [region, [sample]] of Map.groupBy(empty, ({ labels }) => labels?.[REGION])) {
    const isHeld = ({ workload, slot }: Pod): boolean =>
      !admits(sample, workload) || (isTied && slot > 0 && options.latencyIn !== 'end');
    const held = new Set(pods.filter(isHeld).map(groupOf));
    const regionOf = (pod: Pod): string | undefined =>
      held.has(groupOf(pod)) ? pod.home.labels?.[REGION] : region;
    for (const type of new Set(empty.map(typeOf))) {
      const order = empty.toSorted(
        (a, b) =>
          Number(typeOf(b) === type) - Number(typeOf(a) === type) || pricePerCore(a) - pricePerCore(b),
      );
      for (const fill of options.reserve || options.holdLocations ? [1, 0.85, 0.7] : [1])
        yield firstFit(pods, order, fill, regionOf);
    }
  }
}

function admits({ name, labels = {} }: Node, workload: Workload): boolean {
  const terms = requiredTerms(workload);
  return (
    workload.movable !== false &&
    (!terms || matchesAnyTerm(terms, { name, labels: new Map(Object.entries(labels)) }))
  );
}

/** The first three replicas of a workload take a zone each. A pod that fits nowhere stays. */
function firstFit(
  pods: readonly Pod[],
  nodes: readonly Node[],
  fill: number,
  regionOf: (pod: Pod) => string | undefined,
): PlanClaim {
  const bins = nodes.map((node) => ({
    node,
    free: sizeOf(node.allocatable).map((amount) => fill * amount),
    isUsed: false,
  }));
  const zones = new Set(nodes.map(({ location }) => location?.at(-1))).size;
  const taken = new Map<Workload, Node[]>();
  const slots: { moves: Move[] }[] = [];
  for (const pod of pods) {
    const { workload, home } = pod;
    const [size, siblings] = [sizeOf(workload.requests), taken.get(workload) ?? []];
    const fitting = bins.filter(
      ({ node, free }) =>
        node.labels?.[REGION] === regionOf(pod) &&
        size.every((amount, k) => amount <= free[k]) &&
        (node.capacityType !== 'spot' || workload.spot) &&
        !siblings.some((other) =>
          siblings.length < zones ? other.location === node.location : other === node,
        ) &&
        admits(node, workload),
    );
    const bin = fitting.find(({ isUsed }) => isUsed) ?? fitting.at(0);
    if (!bin || (workload.topologySpreadConstraints && regionOf(pod) === home.labels?.[REGION])) continue;
    Object.assign(bin, { isUsed: true, free: bin.free.map((amount, k) => amount - size[k]) });
    taken.set(workload, [...siblings, bin.node]);
    slots[pod.slot] ??= { moves: [] };
    slots[pod.slot].moves.push({
      workload: `default/${workload.name}`,
      replica: pod.name,
      from: home.name,
      to: bin.node.name,
      mode: workload.mode ?? 'surge',
    });
  }
  return { slots: slots.filter(Boolean) };
}
