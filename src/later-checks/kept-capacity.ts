/**
 * Where a scenario lacks capacity anyway, its pods fit only just, so any new pod changes which of them stay Pending. It may
 * also start on a node that the run has added. So a run compares the missing capacity with that of the cluster without it.
 */
import { type IndexedSnapshot, indexSnapshot } from '../model/check/indexed-snapshot.ts';
import { beyondHelp, outagesAt, workloadsOf } from '../model/check/outages.ts';
import { replay } from '../model/check/replay.ts';
import { type NamedLoss, Scenarios } from '../model/check/reserve-scenarios.ts';
import { suitsNode } from '../model/check/short-room.ts';
import type { NewPod } from '../model/check/simulated-scheduler.ts';
import { inForce } from '../model/options/in-force.ts';
import type { ResolvedOptions } from '../model/options.ts';
import type { PlanClaim } from '../model/plan.ts';
import { outageLevels } from '../model/snapshot/reserve.ts';
import type { Snapshot } from '../model/snapshot.ts';

const SCALE_UP = 'scale-up';

/** A cluster, and the options with which its reserve is tested. */
export interface Tested {
  readonly cluster: Snapshot;
  readonly resolved: ResolvedOptions;
}

/**
 * Tells whether a scenario would lack capacity without the run too, and lacks no more of any resource with it.
 * @param start the cluster with the run's finished moves reversed
 * @param added the run's new nodes
 * @returns a test of the subject of a violation
 */
export function keepsCapacityIn(
  now: Tested,
  slots: PlanClaim['slots'],
  start: Tested,
  added: ReadonlySet<string>,
): (subject: string) => boolean {
  const after = new Side(now, slots);
  const before = new Side(start, [], added);
  const removed = before.names.difference(after.names);
  return (subject) => {
    const stranded = after.strandedIn(subject);
    if (stranded.length === 0) return false;
    const lack = after.lackIn(subject, stranded);
    // The loss of a new node stands for that of a node which the run removes.
    const isNew = added.has(subject.replace('node-loss ', ''));
    const subjects = isNew ? Array.from(removed, (name) => `node-loss ${name}`) : [subject];
    return subjects.some((other) => {
      const allowed = before.lackIn(other, stranded);
      return (
        allowed.values().some((units) => units > 0n) &&
        lack.entries().every(([resource, units]) => units <= (allowed.get(resource) ?? 0n))
      );
    });
  };
}

/** The cluster with the run, or without it. */
class Side {
  /** The nodes that take pods. */
  readonly names: ReadonlySet<string>;
  readonly #indexed: IndexedSnapshot;
  readonly #scenarios: Scenarios;
  readonly #losses: ReadonlyMap<string, NamedLoss>;
  readonly #growth: readonly NewPod[];

  /** @param absent nodes that do not exist on this side. Their pods would run on the others. */
  constructor({ cluster, resolved }: Tested, slots: PlanClaim['slots'], absent?: ReadonlySet<string>) {
    const indexed = indexSnapshot(inForce(cluster, resolved), resolved);
    const names = indexed.nodes.map(({ name }) => name);
    const options = absent ? { ...resolved, drain: undefined } : resolved;
    const scenarios = new Scenarios(indexed, options, replay(indexed, { slots }), new Set(absent && names));
    this.#indexed = indexed;
    this.#scenarios = scenarios;
    this.#growth = scenarios.growth(resolved.reserve?.scaleUp ?? 0);
    this.names = new Set(scenarios.targets.map((node) => names[node])).difference(absent ?? new Set());
    this.#losses = new Map<string, NamedLoss>([
      ...outageLevels(resolved.reserve)
        .flatMap((level) => outagesAt(indexed, level))
        .map((outage) => [outage.subject, outage] as const),
      ...names.map((name, node) => [`node-loss ${name}`, scenarios.lossOf(node)] as const),
    ]);
  }

  /** The keys of the workloads that lack room in a scenario. */
  strandedIn(subject: string): string[] {
    const scenarios = this.#scenarios;
    const loss = this.#losses.get(subject);
    const growth = subject === SCALE_UP ? this.#growth : [];
    const { pending } = loss
      ? scenarios.afterLoss(loss, beyondHelp(loss, scenarios))
      : scenarios.afterGrowth(growth);
    return Array.from(workloadsOf(pending), (workload) => this.#indexed.workloads[workload].key);
  }

  /** By resource: how much the nodes lack that these workloads may use, for all pods on them and those that need them. */
  lackIn(subject: string, keys: readonly string[]): Map<string, bigint> {
    const indexed = this.#indexed;
    const scenarios = this.#scenarios;
    const loss = this.#losses.get(subject);
    const stranded = keys.flatMap((key) => indexed.findWorkload(key) ?? []);
    const suitable = [...indexed.nodes.keys()].filter((node) =>
      stranded.some((w) => suitsNode(indexed, w, node)),
    );
    const remaining = suitable.filter((node) => !loss?.nodes.has(node));
    const hosts = remaining.filter((node) => this.names.has(indexed.nodes[node].name));
    const own = { ...loss, nodes: new Set(suitable).intersection(loss?.nodes ?? new Set()) };
    const arriving = [
      ...(loss ? scenarios.successors(own, beyondHelp(loss, scenarios)) : []),
      ...(subject === SCALE_UP ? this.#growth : []),
      ...scenarios.successors({ nodes: new Set(remaining).difference(new Set(hosts)) }),
    ];
    const needed = indexed.resources.map(() => 0n);
    for (const { workload } of arriving)
      for (const { resource, units } of indexed.workloads[workload].requests) needed[resource] += units;
    return new Map(
      indexed.resources.map((name, k) => {
        const lack = hosts.reduce((left, node) => left - (scenarios.freeOn(node, k) ?? needed[k]), needed[k]);
        return [name, lack > 0n ? lack : 0n];
      }),
    );
  }
}
