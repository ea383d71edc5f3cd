/** A request names no node pools, so they are told apart by where the replicas on their nodes may run. */
import type { Problem } from '../problem.ts';
import { memoized } from '../values/memoized.ts';

/** A node in use. */
export interface Host {
  readonly node: number;
  readonly groups: readonly number[];
}

export interface HostPool {
  /** 1 where most replicas of each of its hosts may arrive, [node]. */
  readonly arrivable: Uint8Array;
  readonly hosts: readonly Host[];
}

/** Groups the nodes in use by the nodes that most of their replicas may use. */
export function hostPoolsOf(problem: Problem): HostPool[] {
  const { arrivalClass, groupNode, groupCount } = problem;
  const distinct = new Map<string, Uint8Array>();
  const rowOf = memoized((kind: number): Uint8Array => {
    const row = arrivableFor(problem, kind);
    const key = row.join('');
    if (!distinct.has(key)) distinct.set(key, row);
    return distinct.get(key) as Uint8Array;
  });
  const commonestOn = ({ groups }: Host): Uint8Array =>
    heaviest([...Map.groupBy(groups, (group) => rowOf(arrivalClass[group]))], ([, alike]) =>
      alike.reduce((count, group) => count + groupCount[group], 0),
    )[0];
  const hosts = Array.from(
    Map.groupBy(groupNode.keys(), (group) => groupNode[group]),
    ([node, groups]) => ({ node, groups }),
  );
  return Array.from(Map.groupBy(hosts, commonestOn), ([arrivable, own]) => ({ arrivable, hosts: own }));
}

/** 1 where replicas of the arrival class may arrive, [node]. */
export function arrivableFor({ arrivable, nodes }: Problem, kind: number): Uint8Array {
  return arrivable.subarray(kind * nodes, (kind + 1) * nodes);
}

/** The first of those that weigh most. */
export function heaviest<Member>(members: readonly Member[], weightOf: (member: Member) => number): Member {
  const weighed = members.map((member) => ({ member, weight: weightOf(member) }));
  return weighed.reduce((a, b) => (b.weight > a.weight ? b : a)).member;
}
