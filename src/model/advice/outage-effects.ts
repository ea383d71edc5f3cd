/** What the loss of each zone, region and cloud does to a cluster, before and after a plan. It needs no reserve. */
import { type IndexedSnapshot, indexSnapshot } from '../check/indexed-snapshot.ts';
import { inheritedViolations } from '../check/inherited.ts';
import { choosesNode } from '../check/node-affinity.ts';
import { beyondHelp, type Outage, outagesAt } from '../check/outages.ts';
import type { Scenarios } from '../check/reserve-scenarios.ts';
import type { Binding } from '../check/simulated-scheduler.ts';
import { ownerKey } from '../replicas/owners.ts';
import { schedulerTerms } from '../scheduling/borders.ts';
import { untolerated } from '../scheduling/node-selection.ts';
import type { PlaceLevel } from '../snapshot/reserve.ts';
import { type Snapshot, workloadKey } from '../snapshot.ts';
import { once } from '../values/memoized.ts';
import { bothSides, type Planned, type Side } from './resilience.ts';

/** The places of one level. */
export interface LevelEffects {
  /** Those with nodes that are paid for today. */
  readonly places: readonly string[];
  /** Those whose loss leaves pods without room. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** Those of `after` whose pods only wait for an autoscaler elsewhere. */
  readonly autoscaled: readonly string[];
}

/** An outage, and the workloads that need no room in it. */
interface Tested {
  readonly outage: Outage;
  readonly stuck: ReadonlySet<number>;
}

export class OutageEffects {
  readonly #given: Snapshot;
  readonly #sides: Record<'before' | 'after', Side & { cluster(): Scenarios }>;

  /** @param given the snapshot in force, with its index */
  constructor(given: Snapshot, indexed: IndexedSnapshot, plan: Planned) {
    this.#given = given;
    this.#sides = bothSides(
      given,
      () => indexed,
      plan,
      (side) => ({ ...side, cluster: once(() => side.scenarios()) }),
    );
  }

  /** Undefined if the cluster is in one place of the level, before and after the plan. */
  at(level: PlaceLevel): LevelEffects | undefined {
    const { before, after } = this.#sides;
    const outages = outagesAt(before.indexed, level);
    if (outages.length < 2) return undefined;
    const today = outages.filter((outage) => exists(outage, before.cluster()));
    const tested = this.#testedAfter(level);
    if (today.length < 2 && tested.length < 2) return undefined;
    const fatal = tested.filter(
      ({ outage, stuck }) => !after.cluster().survives(outage, stuck, after.within),
    );
    return {
      places: today.map(({ place }) => place),
      before: today
        .filter(
          (outage) =>
            today.length < 2 || !before.cluster().survives(outage, beyondHelp(outage, before.cluster())),
        )
        .map(({ place }) => place),
      after: fatal.map(({ outage }) => outage.place),
      autoscaled: fatal.filter((one) => this.#waitsForAutoscaler(one)).map(({ outage }) => outage.place),
    };
  }

  /** The owners that one outage leaves without a replica after the plan, however much room there is. Sorted. */
  down(level: PlaceLevel): string[] {
    const { indexed, cluster } = this.#sides.after;
    const owners = indexed.workloads.map(({ key }) => ownerKey(key));
    const down = this.#testedAfter(level).flatMap(({ outage }) => {
      const up = new Set(
        cluster()
          .withAmpleRoom(outage)
          .bound.map(({ workload }) => owners[workload]),
      );
      for (const [w, placed] of cluster().placed.entries())
        if (placed.some(({ node }) => !outage.nodes.has(node))) up.add(owners[w]);
      return owners.filter((owner, w) => cluster().placed[w].length > 0 && !up.has(owner));
    });
    return [...new Set(down)].sort();
  }

  /** How many latency limits hold after the plan, and are missed in some outage, since the scheduler ignores them. */
  brokenLimits(level: PlaceLevel): number {
    const { indexed, cluster } = this.#sides.after;
    if (indexed.calls.length + indexed.paths.length === 0) return 0;
    const during = this.#testedAfter(level).flatMap(({ outage, stuck }) =>
      this.#missedLimits(outage.nodes, cluster().afterLoss(outage, stuck).bound),
    );
    return new Set(during).difference(new Set(this.#missedLimits(new Set(), []))).size;
  }

  #missedLimits(lost: ReadonlySet<number>, restarted: readonly Binding[]): string[] {
    const { indexed, cluster } = this.#sides.after;
    const added = Map.groupBy(restarted, ({ workload }) => workload);
    const workloads = this.#given.workloads.map((workload) => {
      const w = indexed.findWorkload(workloadKey(workload));
      if (w === undefined) return workload;
      const counts = new Map(
        cluster().placed[w].flatMap(({ node, count }) => (lost.has(node) ? [] : [[node, count]])),
      );
      for (const { node } of added.get(w) ?? []) counts.set(node, (counts.get(node) ?? 0) + 1);
      return {
        ...workload,
        replicas: Object.fromEntries(
          Array.from(counts, ([node, count]) => [indexed.nodes[node].name, count]),
        ),
      };
    });
    return inheritedViolations(indexSnapshot({ ...this.#given, workloads })).flatMap(({ rule, subject }) =>
      rule === 'latency' || rule === 'path-latency' ? `${rule} ${subject}` : [],
    );
  }

  /** Today's cluster decides which workloads no room would help, so that a plan cannot excuse a pod by removing its last option. */
  #testedAfter(level: PlaceLevel): Tested[] {
    const { before, after } = this.#sides;
    const today = new Map(outagesAt(before.indexed, level).map((outage) => [outage.place, outage]));
    const isAlone = [...today.values()].filter((outage) => exists(outage, before.cluster())).length < 2;
    return outagesAt(after.indexed, level)
      .filter((outage) => exists(outage, after.cluster()))
      .map((outage) => {
        if (isAlone) return { outage, stuck: beyondHelp(outage, after.cluster()) };
        const stuck = [...beyondHelp(today.get(outage.place) ?? outage, before.cluster())];
        return {
          outage,
          stuck: new Set(
            stuck.flatMap((w) => after.indexed.findWorkload(before.indexed.workloads[w].key) ?? []),
          ),
        };
      });
  }

  /** Whether each lost pod may run on a node outside the place whose group an autoscaler can enlarge. */
  #waitsForAutoscaler({ outage, stuck }: Tested): boolean {
    const { defaults, alternatives } = this.#given;
    // A conversion has no default reserve if every node is autoscaled.
    if (defaults && !defaults.reserve && !alternatives) return true;
    const { indexed, cluster } = this.#sides.after;
    const growing = indexed.nodes.filter(({ isAutoscaled }, node) => isAutoscaled && !outage.nodes.has(node));
    if (growing.length === 0) return false;
    const fixed = new Set([...outage.nodes].flatMap((node) => cluster().workloadsOn(node)))
      .values()
      .filter((w) => {
        const facts = { ...indexed.workloads[w], nodeTerms: schedulerTerms(indexed.workloads[w].nodeTerms) };
        return !growing.some(
          (node) => choosesNode(facts, node) && !untolerated(node.taints, facts.tolerations),
        );
      });
    return cluster().survives(
      outage,
      stuck.union(new Set(indexed.workloads.keys()).difference(new Set(fixed))),
    );
  }
}

function exists({ nodes }: Outage, cluster: Scenarios): boolean {
  return nodes.values().some((node) => cluster.has(node));
}

/** The places whose loss the cluster survives today, and after the plan not even with an autoscaler. */
export function madeFatal({
  before,
  after,
  autoscaled,
}: Pick<LevelEffects, 'before' | 'after' | 'autoscaled'>): string[] {
  return after.filter((place) => !before.includes(place) && !autoscaled.includes(place));
}
