import type { Node } from 'kubernetes-types/core/v1';
import type { Plan } from '../../src/model/plan.ts';
import type { PlanRequest } from '../../src/model/read-question.ts';
import { type LostRegion, lostRegions } from '../../src/planning/lost-regions.ts';
import { someOf } from '../../src/planning/report/wording.ts';
import type { Solve } from '../../src/planning/solve-request.ts';
import type { Kube } from '../cluster/kube.ts';
import { awaitsRemoval, isTerminating } from '../execute/nodes/emptied-label.ts';
import { listServices } from '../execute/observe/services.ts';
import type { Reason } from './reasons.ts';

const NOT_A_TARGET = 'node.kubernetes.io/exclude-from-external-load-balancers';

/**
 * Leaves each region a worker for its load balancers, in the plans of one cycle. A node is kept only once a plan would
 * empty its region, so that other plans may remove any node.
 */
export class RegionGuard {
  readonly #kube: Kube;
  readonly #unfit: ReadonlySet<string>;
  readonly #kept: LostRegion[] = [];
  #hasBalancer: boolean | undefined;

  constructor(kube: Kube, nodes: readonly Node[]) {
    this.#kube = kube;
    const unfit = nodes.filter(
      (node) => isTerminating(node) || awaitsRemoval(node) || NOT_A_TARGET in (node.metadata?.labels ?? {}),
    );
    this.#unfit = new Set(unfit.map(({ metadata }) => metadata?.name ?? ''));
  }

  async solve({ snapshot, options }: PlanRequest, solve: Solve): Promise<Plan> {
    for (;;) {
      const nodes = [...new Set([...(options.keep?.nodes ?? []), ...this.#kept.map(({ worker }) => worker)])];
      const plan = await solve({
        snapshot,
        options: this.#kept.length > 0 ? { ...options, keep: { nodes } } : options,
      });
      // New nodes do not count, because a service's plan or a repair may open them elsewhere.
      const lost = lostRegions(snapshot.nodes, plan, this.#unfit).filter(
        ({ worker }) => !nodes.includes(worker),
      );
      if (lost.length === 0) return plan;
      this.#hasBalancer ??= await mayHaveBalancer(this.#kube);
      if (!this.#hasBalancer) return plan;
      this.#kept.push(...lost);
    }
  }

  /** Adds the kept workers to the reason for an idle cycle. */
  explained(reason: Reason): Reason {
    if (this.#kept.length === 0) return reason;
    const kept = someOf(this.#kept.map(({ worker, region }) => `${worker} in ${region}`));
    return { ...reason, detail: `${reason.detail}. Load balancers may need ${kept}` };
  }
}

async function mayHaveBalancer(kube: Kube): Promise<boolean> {
  const services = await listServices(kube);
  return services === 'unknown' || services.some(({ spec }) => spec?.type === 'LoadBalancer');
}
