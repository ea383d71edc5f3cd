import type { DomainRule } from '../../model/problem/side-rules.ts';
import type { Draft } from './draft.ts';
import { addTaken, type Route } from './moves.ts';
import { Sum } from './sum.ts';

/** The routes that enter a domain, leave it or stay within it. */
interface DomainRoutes {
  readonly inward: Route[];
  readonly outward: Route[];
  readonly within: Route[];
}

/**
 * The copies of a rule's counted workloads per topology domain and slot, as sums of move columns. U, L and E are
 * defined in `model/problem/forms.ts`. Slots count from 1.
 */
export class DomainCounts {
  readonly #draft: Draft;
  readonly #atStart: Int32Array;
  readonly #routes: readonly DomainRoutes[];
  /** The routes of the rule's subjects that end in each domain, [domain]. */
  readonly arrivals: readonly Route[][];
  /** The total replicas of the counted workloads. */
  readonly total: number;
  /** Whether every counted workload is also a subject, whose arrivals the rule checks. */
  readonly judgesAll: boolean;

  constructor(
    draft: Draft,
    {
      domainOf,
      domains,
      counted,
      subjects,
    }: Pick<DomainRule, 'domainOf' | 'domains' | 'counted' | 'subjects'>,
  ) {
    const { problem, moves, program } = draft;
    this.#draft = draft;
    this.#atStart = new Int32Array(domains);
    this.#routes = Array.from({ length: domains }, () => ({ inward: [], outward: [], within: [] }));
    this.arrivals = Array.from({ length: domains }, () => []);
    const isCounted = new Set(counted);
    const isSubject = new Set(subjects);
    this.judgesAll = counted.every((workload) => isSubject.has(workload));
    this.total = counted.reduce((sum, workload) => sum + problem.replicas[workload], 0);
    for (const workload of new Set([...counted, ...subjects])) {
      const counts = isCounted.has(workload);
      for (let group = problem.groupStart[workload]; group < problem.groupStart[workload + 1]; group++) {
        const from = domainOf[problem.groupNode[group]];
        if (counts && from >= 0) this.#atStart[from] += problem.groupCount[group];
        program.effort(moves.leaving[group].length);
        for (const route of moves.leaving[group]) {
          const to = domainOf[route.target];
          if (to >= 0 && isSubject.has(workload)) this.arrivals[to].push(route);
          if (counts) this.#count(route, from, to);
        }
      }
    }
  }

  #count(route: Route, from: number, to: number): void {
    if (from === to) {
      if (to >= 0) this.#routes[to].within.push(route);
      return;
    }
    if (to >= 0) this.#routes[to].inward.push(route);
    if (from >= 0) this.#routes[from].outward.push(route);
  }

  atStart(domain: number): number {
    return this.#atStart[domain];
  }

  /** E: the replicas in the domain after the slot. */
  after(domain: number, slot: number): Sum {
    const { inward, outward } = this.#routes[domain];
    const sum = new Sum().addConstant(this.#atStart[domain]);
    return addTaken(addTaken(sum, inward, 1, slot, 1), outward, 1, slot, -1);
  }

  /** U: the most copies that can be in the domain at once during the slot. */
  most(domain: number, slot: number): Sum {
    const { inward, within } = this.#routes[domain];
    const twice = within.filter((route) => !this.#recreates(route));
    const sum = addTaken(this.after(domain, slot - 1), inward, slot, slot, 1);
    return addTaken(sum, twice, slot, slot, 1);
  }

  /** L: the fewest copies that can be in the domain during the slot. */
  fewest(domain: number, slot: number): Sum {
    const { outward, within } = this.#routes[domain];
    const gone = within.filter((route) => this.#recreates(route));
    return addTaken(addTaken(this.after(domain, slot - 1), outward, slot, slot, -1), gone, slot, slot, -1);
  }

  /** An upper bound on U, for use as a big-M. */
  ceiling(domain: number, slot: number): number {
    const most = this.#draft.program.most(this.most(domain, slot));
    return Math.min(most, 2 * this.total);
  }

  /** A 0/1 column that is 1 when one of the routes is taken in the slot. */
  indicator(routes: readonly Route[], slot: number): number {
    const { program } = this.#draft;
    const column = program.column(1);
    const taken = addTaken(new Sum(), routes, slot, slot, 1);
    program.indicate(taken, this.#movers(routes), column);
    return column;
  }

  /** The number of replicas that can take one of the routes. */
  #movers(routes: readonly Route[]): number {
    const { groupCount } = this.#draft.problem;
    return [...new Set(routes.map(({ group }) => group))].reduce((sum, group) => sum + groupCount[group], 0);
  }

  #recreates({ group }: Route): boolean {
    const { recreate, groupWorkload } = this.#draft.problem;
    return recreate[groupWorkload[group]] === 1;
  }
}
