import { type PlanState, withoutPlans } from '../../store/deployment-plans.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import { sleep } from '../http/wait.ts';

const TICK_MS = 250;
const QUERY_EVERY_MS = 500;

/** The requests of one tenant that wait for plans in one state. */
interface Group {
  /** Until when a request waits for each deployment. */
  waiting: Map<string, number>;
  queriedAt: number;
  /** The deployments for which the last query found a reason to look again. */
  due: Set<string>;
}

/**
 * Lets one query serve all waiting requests. They share only its result, because on Cloudflare a request must not
 * await another's promise.
 */
export class PlanWaits {
  readonly #groups = new Map<string, Group>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Returns when the deployment may have such a plan, or at the deadline. @param deadline by `Date.now` */
  async wait(
    store: TenantStore,
    deployment: string,
    state: PlanState | undefined,
    deadline: number,
  ): Promise<void> {
    const key = `${state} ${store.tenant}`;
    const group = this.#groups.get(key) ?? { waiting: new Map(), queriedAt: 0, due: new Set() };
    this.#groups.set(key, group);
    group.waiting.set(deployment, Math.max(deadline, group.waiting.get(deployment) ?? 0));
    const seen = group.due;
    while (Date.now() < deadline && (group.due === seen || !group.due.has(deployment))) {
      await sleep(Math.min(TICK_MS, deadline - Date.now()));
      if (Math.abs(Date.now() - group.queriedAt) >= QUERY_EVERY_MS) await this.#query(store, state, group);
    }
  }

  async #query(store: TenantStore, state: PlanState | undefined, group: Group): Promise<void> {
    group.queriedAt = Date.now();
    for (const [id, until] of group.waiting) if (until < group.queriedAt) group.waiting.delete(id);
    const asked = new Set(group.waiting.keys());
    const idle = await withoutPlans(store, [...asked], state, this.#now());
    group.due = asked.difference(new Set(idle));
  }
}
