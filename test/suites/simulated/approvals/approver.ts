/** Approve mode in the random test of runs: a person decides late, on a plan from before the cluster and the settings changed. */

import type { ConfigMap } from 'kubernetes-types/core/v1';
import type { Coverage } from '../../../../src/approval/coverage.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { clock } from '../agent.ts';
import { appOf, MINUTE } from '../cluster.ts';
import type { Scene } from '../rules/scene.ts';
import type { Disturbances } from '../runs/disturbances.ts';
import { MILLICORES } from '../runs/draw.ts';
import type { Approves } from '../runs/drawn.ts';
import type { Entry, History } from '../runs/history.ts';
import { isInLastSlot, requestedOn } from '../runs/state.ts';
import { SERVICE, SimulatedService } from '../targets/service.ts';
import { ask, plans } from './person.ts';

export const APPROVE_MODE = { mode: 'approve', service: SERVICE };
const LOOK_S = 20;
/** The agent trusts the service's last answer for this long. */
const KNOWN_AFTER_S = 1;

export class Approver {
  readonly #scene: Scene;
  readonly #approves: Approves;
  readonly #history: History;
  readonly #disturbances: Disturbances;
  readonly #decided = new Set<string>();

  constructor(scene: Scene, approves: Approves, history: History, disturbances: Disturbances) {
    this.#scene = scene;
    this.#approves = approves;
    this.#history = history;
    this.#disturbances = disturbances;
    new SimulatedService(() => []);
  }

  /** Gets a first plan from an agent whose window is closed, and lets it age. */
  async propose(startAgent: (policy: object) => Promise<void>): Promise<void> {
    const { site } = this.#scene;
    const { isEarly, rejects, delayDays, hasNewMember } = this.#approves;
    await startAgent({ windows: ['12:00-13:00 UTC'] });
    await site.wait(0.5);
    const [first] = await plans();
    if (first && (isEarly || rejects === 'waiting')) await this.#approve(first.id);
    await site.wait(0.5);
    site.agent.kill();
    site.agent.isWorking = false;
    // Whole days keep the time of day, which the drawn window depends on.
    clock.now += delayDays * 24 * 60 * MINUTE;
    if (first && rejects === 'waiting') await this.#reject(first.id, 0);
    if (first && hasNewMember)
      moveMember(this.#scene, this.#history, (await ask('GET', `/plans/${first.id}`)).plan);
  }

  /** From now on, the person tries to approve each plan, the oldest first. */
  attend(): void {
    this.#disturbances.after(LOOK_S, async () => {
      this.attend();
      const all = await plans();
      const open = all.find(({ id, state }) => state === 'proposed' && !this.#decided.has(id));
      const busy = all.find(({ state }) => state === 'claimed' || state === 'approved');
      const { rejects } = this.#approves;
      const isDue = rejects === 'running' || (rejects === 'last slot' && isInLastSlot(this.#scene));
      if (busy?.state === 'claimed' && isDue) await this.#reject(busy.id, KNOWN_AFTER_S);
      if (open && !busy) await this.#approve(open.id);
    });
  }

  /** Records which plan the run under way applies, and the nodes that it has emptied. */
  observe(): void {
    const { site } = this.#scene;
    const ledger = site.store
      .all<ConfigMap>('configmaps')
      .find(({ metadata }) => metadata?.name === 'restow-agent');
    const { plan } = JSON.parse(ledger?.data?.['ledger'] ?? '{}').order ?? {};
    if (plan && plan !== this.#history.last('claimed')?.plan) this.#history.note('claimed', { plan });
    noteEmptied(this.#scene, this.#history);
  }

  async #approve(id: string): Promise<void> {
    const { coverage } = await ask<{ coverage: Coverage }>('GET', `/plans/${id}/review`);
    const { plan } = await ask('GET', `/plans/${id}`);
    const { status, detail = '' } = await ask('POST', `/plans/${id}/approve`);
    if (!detail.includes('Upload a new snapshot')) this.#decided.add(id);
    if (status === 200) this.#history.note('approved', approvalFacts(id, plan, coverage));
  }

  /** Once the agent can know of it, a rejection is a gate as a pause is. */
  async #reject(id: string, knownAfterS: number): Promise<void> {
    await ask('POST', `/plans/${id}/reject`);
    this.#history.note('rejected', { plan: id });
    this.#disturbances.after(knownAfterS, () => this.#disturbances.close('pause'));
  }
}

export function noteEmptied({ site }: Scene, history: History): void {
  const known = history.all('emptied').map(({ node }) => node);
  for (const node of site.labelled('true')) if (!known.includes(node)) history.note('emptied', { node });
}

export function approvalFacts(
  id: string,
  { slots }: Plan,
  { maxMoves }: Coverage,
): Omit<Entry<'approved'>, 'is' | 'at'> {
  const restarts = slots.flatMap(({ moves }) => moves.filter(({ mode }) => mode === 'recreate'));
  return {
    plan: id,
    empties: slots.flatMap(({ emptied }) => emptied),
    moves: slots.flatMap(({ moves }) => moves).length,
    maxMoves,
    restarts: restarts.map(({ workload }) => workload.split(/[/.#]/)[1]),
  };
}

/** Puts a pod that must restart to move on a node that the plan empties. */
export function moveMember(scene: Scene, history: History, plan: Plan): void {
  const { cluster, store } = scene.site;
  const empties = plan.slots.flatMap(({ emptied }) => emptied);
  const node = empties.find((name) => requestedOn(scene, name) + 1000 <= MILLICORES);
  const pod = cluster.pods.find(
    (each) =>
      cluster.apps.get(appOf(each))?.kind === 'StatefulSet' && !empties.includes(each.spec?.nodeName ?? ''),
  );
  if (!node || !pod) return;
  history.note('change', { change: 'restart', app: appOf(pod), node });
  store.put({ ...pod, spec: { ...pod.spec, nodeName: node } });
}
