/** Where the scheduler may put a workload's pods at its next rollout, once a plan is applied and its nodes are removed. */
import { isComplianceLabel } from '../../scheduling/compliance.ts';
import { type HoldStrength, holdIn } from '../../scheduling/holds.ts';
import { FULL_WEIGHT, matchesAnyTerm, untolerated } from '../../scheduling/node-selection.ts';
import { memoized } from '../../values/memoized.ts';
import { byLocation } from '../communication.ts';
import type { Placed } from '../facts.ts';
import type { IndexedSnapshot } from '../indexed-snapshot.ts';
import { choosesNode } from '../node-affinity.ts';
import type { Counts } from '../routing.ts';
import { reachesVolumes } from '../volume-node-affinity.ts';
import type { Rollout } from './releases.ts';

export class Drift {
  readonly indexed: IndexedSnapshot;
  readonly #placed: readonly Placed[];
  readonly #nodes: readonly number[];
  readonly #renewsHolds: (workload: number) => boolean;
  /** Many workloads have the same rules, so they share their nodes and locations. */
  readonly #selected = new Map<string, readonly number[]>();
  readonly #locationsOf = memoized(
    (nodes: readonly number[]): Counts =>
      byLocation(
        this.indexed.network,
        nodes.map((node) => ({ node, count: 1 })),
      ),
  );

  /**
   * @param nodes those that take pods after the plan
   * @param renewsHolds whether an earlier hold of the workload is ignored, because the plan replaces it
   */
  constructor(
    indexed: IndexedSnapshot,
    placed: readonly Placed[],
    nodes: readonly number[],
    renewsHolds: (workload: number) => boolean,
  ) {
    this.indexed = indexed;
    this.#placed = placed;
    this.#nodes = nodes;
    this.#renewsHolds = renewsHolds;
  }

  /** Replicas by location. */
  readonly planned = memoized(
    (workload: number): Counts => byLocation(this.indexed.network, this.#placed[workload]),
  );

  /** The nodes by location that the workload's required rules allow. It is `planned` itself if they allow no other location. */
  readonly possible = memoized(
    (workload: number): Counts => this.#beyondPlan(workload, this.#allowed(workload, 'preferred')),
  );

  /** The same if the scheduler also follows a node affinity of full weight, as it does while there is room. */
  readonly likely = memoized((workload: number): Counts => {
    const { nodes, workloads } = this.indexed;
    const terms = workloads[workload].preferredNodes.flatMap(({ weight, preference }) =>
      weight >= FULL_WEIGHT ? preference : [],
    );
    const allowed = this.#allowed(workload);
    const preferred = terms.length > 0 ? allowed.filter((node) => matchesAnyTerm(terms, nodes[node])) : [];
    return this.#beyondPlan(workload, preferred.length > 0 ? preferred : allowed);
  });

  /** @param isHeld whether new pods stay in the planned locations while those have room */
  rolloutOf(workload: number, isHeld: boolean): Rollout {
    const others = this.#allowed(workload, 'preferred');
    const locations = (isHeld ? this.planned : this.likely)(workload);
    return { workload, nodes: this.#within(others)([...locations.keys()].sort().join()), others };
  }

  readonly #within = memoized((nodes: readonly number[]) =>
    memoized((locations: string) => {
      const { network, nodes: facts } = this.indexed;
      const wanted = new Set(locations.split(',').map(Number));
      return nodes.filter(
        (node) => wanted.has(network.of[node]) && facts[node].ready && !facts[node].unschedulable,
      );
    }),
  );

  /** Whether each of the workload's locations keeps a replica through a rollout within these locations. */
  staysEverywhere(workload: number, within: Counts): boolean {
    const { workloads, pods, network } = this.indexed;
    if (!workloads[workload].rescheduled) return true;
    if (within !== this.planned(workload)) return false;
    const placed = this.#placed[workload];
    const isSpread = pods.spread[workload].some(({ constraint, map, counted }) => {
      const pairs = new Set(placed.map(({ node }) => `${map.of[node]} ${network.of[node]}`));
      const domains = new Set(
        this.#allowed(workload).flatMap((node) => (within.has(network.of[node]) ? map.of[node] : [])),
      );
      return (
        constraint.maxSkew === 1 &&
        counted.has(workload) &&
        pairs.size === domains.size &&
        domains.size >= within.size
      );
    });
    return within.size === 1 || workloads[workload].hasOwnVolumes || isSpread;
  }

  /** Whether the scheduler may use a node that a compliance rule forbids. Those rules bind only Restow. */
  mayBreakCompliance(workload: number): boolean {
    const { nodes, workloads } = this.indexed;
    return workloads[workload].nodeSelector.some(
      ([key]) =>
        isComplianceLabel(key) &&
        this.#allowed(workload, 'preferred').some((node) => !nodes[node].labels.has(key)),
    );
  }

  #beyondPlan(workload: number, nodes: readonly number[]): Counts {
    const [planned, allowed] = [this.planned(workload), this.#locationsOf(nodes)];
    return allowed.keys().every((location) => planned.has(location)) ? planned : allowed;
  }

  /** @param ignored the kind of hold that does not count */
  #allowed(workload: number, ignored?: HoldStrength): readonly number[] {
    const { nodes, workloads, pods } = this.indexed;
    const facts = workloads[workload];
    if (!facts.rescheduled) return [];
    const hold = holdIn(facts.nodeTerms);
    const rules = {
      nodeSelector: facts.nodeSelector.filter(([key]) => !isComplianceLabel(key)),
      nodeTerms: hold && (hold === ignored || this.#renewsHolds(workload)) ? undefined : facts.nodeTerms,
    };
    const volumes = facts.hasOwnVolumes
      ? Array.from(this.indexed.replicas(workload).values(), (each) => each.volumes)
      : [facts.volumes];
    const resources = facts.requests.map(({ resource }) => resource);
    const key = JSON.stringify([
      rules,
      facts.tolerations,
      resources,
      volumes.map((own) => own.map(({ nodeAffinity }) => nodeAffinity)),
    ]);
    const ruled = { ...facts, ...rules };
    const selected =
      this.#selected.get(key) ??
      this.#nodes.filter(
        (node) =>
          choosesNode(ruled, nodes[node]) &&
          !untolerated(nodes[node].taints, facts.tolerations) &&
          resources.every((k) => this.indexed.allocatable[node * this.indexed.resources.length + k] !== 0n) &&
          volumes.some((own) => reachesVolumes(own, nodes[node])),
      );
    this.#selected.set(key, selected);
    const near = pods.affinity[workload];
    if (!near) return selected;
    const hosts = [...near.counted].flatMap((other) => this.#placed[other]);
    const domains = near.maps.map(({ of }) => new Set(hosts.map(({ node }) => of[node])));
    return selected.filter((node) => near.maps.every(({ of }, i) => domains[i].has(of[node])));
  }
}
