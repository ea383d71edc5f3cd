/**
 * The verdict on the loss of each zone, region and cloud, before and after a plan. The plan's warnings and its report
 * read it, and reviews and chats read the report. It needs no reserve.
 */
import type { Placed } from '../check/facts.ts';
import type { IndexedSnapshot } from '../check/indexed-snapshot.ts';
import { choosesNode } from '../check/node-affinity.ts';
import { beyondHelp, type Outage, outagesAt } from '../check/outages.ts';
import type { Scenarios } from '../check/reserve-scenarios.ts';
import { ownerKey } from '../replicas/owners.ts';
import { schedulerTerms } from '../scheduling/borders.ts';
import { untolerated } from '../scheduling/node-selection.ts';
import type { PlaceLevel } from '../snapshot/reserve.ts';
import type { Snapshot } from '../snapshot.ts';
import { memoized, once } from '../values/memoized.ts';
import { limitsBrokenIn } from './outage-limits.ts';
import { bothSides, type Planned, type Side } from './resilience.ts';
import { type ShortWorkload, shortWorkloads } from './short-workloads.ts';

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
  readonly #drained: ReadonlySet<string>;
  readonly #sides: Record<'before' | 'after', Side & { cluster(): Scenarios }>;

  /** @param given the snapshot in force, with its index */
  constructor(given: Snapshot, indexed: IndexedSnapshot, plan: Planned) {
    this.#given = given;
    this.#drained = new Set(plan.options.drain?.nodes);
    this.#sides = bothSides(
      given,
      () => indexed,
      plan,
      (side) => ({ ...side, cluster: once(() => (side.withDrainOpen ?? side.scenarios)()) }),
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
      ({ outage, stuck }) => tested.length < 2 || !after.cluster().survives(outage, stuck, after.within),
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

  /** The places whose loss leaves pods without room today, and more of them after the plan. */
  shorter(level: PlaceLevel, found: LevelEffects): string[] {
    const { before, after } = this.#sides;
    const short = new Set(found.before)
      .intersection(new Set(found.after))
      .difference(new Set(found.autoscaled));
    if (found.places.length < 2 || short.size === 0) return [];
    const today = new Map(outagesAt(before.indexed, level).map((outage) => [outage.place, outage]));
    return this.#testedAfter(level).flatMap(({ outage, stuck }) => {
      const earlier = short.has(outage.place) && today.get(outage.place);
      if (!earlier) return [];
      const { pending } = before.cluster().afterLoss(earlier, beyondHelp(earlier, before.cluster()));
      return after.cluster().afterLoss(outage, stuck, after.within).pending.length > pending.length
        ? outage.place
        : [];
    });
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

  /** The workloads that one outage leaves short after the plan, however much room there is. */
  short(level: PlaceLevel): ShortWorkload[] {
    const { indexed, cluster } = this.#sides.after;
    const outages = this.#testedAfter(level).map(({ outage }) => outage);
    return outages.length < 2 ? [] : shortWorkloads(indexed, cluster(), outages);
  }

  /** The workloads that run in several places of the level today, and in one after the plan. */
  gathered(level: PlaceLevel): string[] {
    const { before, after } = this.#sides;
    const spans = ({ pods }: IndexedSnapshot, placed: Placed): number => {
      const { of } = pods.domains.ofLevel(level);
      return new Set(placed.map(({ node }) => of[node])).size;
    };
    return before.indexed.workloads.flatMap(({ key, counts, isExternal }) => {
      const placed = after.cluster().placed[after.indexed.findWorkload(key) ?? -1] ?? [];
      return !isExternal && spans(before.indexed, counts) > 1 && spans(after.indexed, placed) === 1
        ? key
        : [];
    });
  }

  /** The latency limits that hold after the plan, and are missed in some outage. Sorted. */
  brokenLimits(level: PlaceLevel): string[] {
    const { indexed, cluster } = this.#sides.after;
    const brokenBy = limitsBrokenIn(this.#given, indexed, cluster());
    if (!brokenBy) return [];
    const broken = this.#testedAfter(level).flatMap(({ outage, stuck }) =>
      brokenBy(outage.nodes, cluster().afterLoss(outage, stuck).bound),
    );
    return [...new Set(broken)].sort();
  }

  readonly #testedAfter = memoized((level: PlaceLevel): Tested[] => this.#outagesAfter(level));

  /** Today's cluster decides which workloads no room would help, so that a plan cannot excuse a pod by removing its last option. */
  #outagesAfter(level: PlaceLevel): Tested[] {
    const { before, after } = this.#sides;
    const today = new Map(outagesAt(before.indexed, level).map((outage) => [outage.place, outage]));
    const isAlone = [...today.values()].filter((outage) => exists(outage, before.cluster())).length < 2;
    return outagesAt(after.indexed, level)
      .filter((outage) => this.#remains(outage))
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

  /** A place whose nodes are all drained and empty is gone, even if they are still paid for. */
  #remains({ nodes }: Outage): boolean {
    const { indexed, cluster } = this.#sides.after;
    const isLeft = (node: number): boolean =>
      !this.#drained.has(indexed.nodes[node].name) || cluster().workloadsOn(node).length > 0;
    return nodes.values().some((node) => cluster().has(node) && isLeft(node));
  }

  /** Whether each lost pod may run on a node outside the place whose group an autoscaler can enlarge. */
  #waitsForAutoscaler({ outage, stuck }: Tested): boolean {
    const { defaults, alternatives } = this.#given;
    const { indexed, cluster } = this.#sides.after;
    const others = indexed.nodes.filter(
      ({ name }, node) =>
        !outage.nodes.has(node) && !this.#drained.has(name) && indexed.placesAt(outage.level)[node],
    );
    // A conversion has no default reserve if every node is autoscaled.
    if (defaults && !defaults.reserve && !alternatives) return others.length > 0;
    const growing = others.filter(({ isAutoscaled }) => isAutoscaled);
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
