/** Limits on the final placement that topology rules imply, for use in bounds. */
import type { DomainRule } from '../../model/problem/side-rules.ts';
import { mayArrive, type Problem } from '../../model/problem.ts';

/** In the final placement of every plan, all replicas of a workload are in domains, with at most `most` in each. */
export interface EndLimit {
  readonly domainOf: Int32Array;
  readonly most: number;
}

/** The limits that anti-affinity and spread rules imply, [workload]. */
export function endLimits(problem: Problem): readonly (readonly EndLimit[])[] {
  const { groupStart, groupNode, groupCount, replicas } = problem;
  const limits = new Array<EndLimit[]>(problem.workloads).fill([]);
  const staysInside = insideTest(problem);
  for (const rule of problem.domainRules) {
    const { domainOf } = rule;
    for (const [w, limit] of limitsOf(rule, replicas)) {
      // A domain where nothing arrives may keep more than the rule allows.
      const atStart = new Map<number, number>();
      let most = limit;
      for (let group = groupStart[w]; group < groupStart[w + 1]; group++) {
        const count = (atStart.get(domainOf[groupNode[group]]) ?? 0) + groupCount[group];
        atStart.set(domainOf[groupNode[group]], count);
        most = Math.max(most, count);
      }
      if (most < replicas[w] && staysInside(w, domainOf)) limits[w] = [...limits[w], { domainOf, most }];
    }
  }
  return limits;
}

function limitsOf(rule: DomainRule, replicas: Int32Array): [workload: number, most: number][] {
  if (rule.form === 'at-most') {
    const counted = new Set(rule.counted);
    return rule.subjects.filter((w) => counted.has(w)).map((w) => [w, rule.most]);
  }
  if (rule.form !== 'even') return [];
  const total = rule.counted.reduce((sum, w) => sum + replicas[w], 0);
  const most = rule.isLow ? rule.most : Math.floor((total + (rule.domains - 1) * rule.most) / rule.domains);
  return rule.counted.map((w) => [w, most]);
}

/**
 * Returns a test of whether all replicas of a workload start in some domain of a topology, and can arrive nowhere
 * else.
 */
function insideTest(problem: Problem): (workload: number, domainOf: Int32Array) => boolean {
  const { groupStart, groupNode, groupMovable, arrivalClass } = problem;
  const known = new Map<Int32Array, Map<number, boolean>>();
  return (w, domainOf) => {
    const classes = known.get(domainOf) ?? new Map<number, boolean>();
    known.set(domainOf, classes);
    for (let group = groupStart[w]; group < groupStart[w + 1]; group++) {
      const isInside =
        classes.get(arrivalClass[group]) ??
        domainOf.every((d, node) => d >= 0 || !mayArrive(problem, group, node));
      classes.set(arrivalClass[group], isInside);
      if (domainOf[groupNode[group]] < 0 || (groupMovable[group] && !isInside)) return false;
    }
    return true;
  };
}
