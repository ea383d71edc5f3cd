import type { AtMost, DomainRule } from '../../../model/problem/side-rules.ts';
import type { Problem } from '../../../model/problem.ts';
import type { Replicas } from './replicas.ts';

/**
 * Rules of the form "at most n in a domain", checked without slots: a replica counts both where it starts and where
 * it ends. That is stricter than the rule, and in return the moves keep it in any order.
 */
export class Separation {
  /** Replicas looked at. */
  evaluations = 0;
  readonly #problem: Problem;
  readonly #replicas: Replicas;
  readonly #node: Int32Array;
  readonly #rulesOf: (AtMost[] | undefined)[];

  /** @param node where each replica ends; read as it changes */
  constructor(problem: Problem, replicas: Replicas, node: Int32Array, except: ReadonlySet<DomainRule>) {
    this.#problem = problem;
    this.#replicas = replicas;
    this.#node = node;
    this.#rulesOf = new Array(problem.workloads).fill(undefined);
    for (const rule of problem.domainRules) {
      if (rule.form !== 'at-most' || except.has(rule)) continue;
      for (const w of rule.subjects) this.#rulesOf[w] = this.#rulesOf[w]?.concat(rule) ?? [rule];
    }
  }

  allows(replica: number, target: number): boolean {
    const rules = this.#rulesOf[this.#problem.groupWorkload[this.#replicas.group[replica]]];
    if (!rules) return true;
    const now = this.#node[replica];
    this.#node[replica] = target;
    let holds = true;
    for (let i = 0; holds && i < rules.length; i++)
      holds = this.#holdsIn(rules[i], rules[i].domainOf[target]);
    this.#node[replica] = now;
    return holds;
  }

  /** Whether the moves keep the rule whatever their slots are. */
  holdsInAnyOrder(rule: AtMost): boolean {
    const { groupStart } = this.#problem;
    const { first, home } = this.#replicas;
    for (const w of rule.subjects)
      for (let i = first[groupStart[w]]; i < first[groupStart[w + 1]]; i++)
        if (this.#node[i] !== home[i] && !this.#holdsIn(rule, rule.domainOf[this.#node[i]])) return false;
    return true;
  }

  #holdsIn(rule: AtMost, domain: number): boolean {
    if (domain < 0) return true;
    const { groupStart, groupCount, replicas, recreate } = this.#problem;
    const each = rule.when === 'during' ? 2 : 1;
    // Counts down from the most there could be, so that a loose rule is settled by its first few groups.
    let most = 0;
    for (const w of rule.counted) most += each * replicas[w];
    for (const w of rule.counted) {
      for (let group = groupStart[w]; group < groupStart[w + 1]; group++) {
        most -=
          each * groupCount[group] - this.#copies(group, rule.domainOf, domain, each > 1 && !recreate[w]);
        if (most <= rule.most) return true;
      }
    }
    return false;
  }

  /** @param overlaps whether a move within the domain has two copies there */
  #copies(group: number, domainOf: Int32Array, domain: number, overlaps: boolean): number {
    const { first } = this.#replicas;
    const home = this.#problem.groupNode[group];
    let copies = domainOf[home] === domain ? this.#problem.groupCount[group] : 0;
    this.evaluations += 1 + first[group + 1] - first[group];
    if (copies > 0 && !overlaps) return copies;
    for (let i = first[group]; i < first[group + 1]; i++)
      if (this.#node[i] !== home && domainOf[this.#node[i]] === domain) copies += 1;
    return copies;
  }
}
