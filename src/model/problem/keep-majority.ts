import { majorityLimit, type ReplicatedGroup } from '../replicas/replicated-groups.ts';
import { workloadKey } from '../snapshot.ts';
import type { DomainFacts } from './domain-facts.ts';
import type { AtMost } from './forms.ts';

/** Rule keep-majority, for the nodes and for the zones of each replicated group that has a movable member. */
export function keepMajorityRules(facts: DomainFacts, replicated: readonly ReplicatedGroup[]): AtMost[] {
  const { groups, topologies, running } = facts;
  const indexOf = new Map(running.map(({ key }, w) => [key, w]));
  const kinds = [...new Set([topologies.ofNodes(), topologies.ofZones()])];
  return replicated.flatMap(({ workloads }) => {
    const counted = workloads.flatMap((each) => indexOf.get(workloadKey(each)) ?? []).sort((a, b) => a - b);
    const subjects = facts.movable(counted);
    return kinds.flatMap(({ domainOf, domains }): AtMost[] => {
      const today = new Map<number, number>();
      for (const w of counted)
        for (let group = groups.groupStart[w]; group < groups.groupStart[w + 1]; group++) {
          const domain = domainOf[groups.groupNode[group]];
          today.set(domain, (today.get(domain) ?? 0) + groups.groupCount[group]);
        }
      if (subjects.length === 0 || today.size < 2) return [];
      const most = majorityLimit([...today.values()]);
      return [
        { rule: 'keep-majority', form: 'at-most', when: 'after', most, domainOf, domains, counted, subjects },
      ];
    });
  });
}
