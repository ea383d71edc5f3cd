/** The person who owns the deployment in a drawn run of `apply --service`. */
import assert from 'node:assert/strict';
import type { Coverage } from '../../../../src/approval/coverage.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { approvalFacts, moveMember } from '../approvals/approver.ts';
import { ask } from '../approvals/person.ts';
import type { Scene } from '../rules/scene.ts';
import type { Drawn, Served } from '../runs/drawn.ts';
import type { History } from '../runs/history.ts';
import { Operator } from './operator.ts';

export class Owner {
  /** Set while the command cannot reach the server. The person always can. */
  isServerDown = false;
  readonly #operator: Operator;
  readonly #drawn: Drawn;
  readonly #served: Served;
  readonly #history: History;
  readonly #network: object;

  constructor({ site }: Scene, drawn: Drawn, served: Served, history: History, network: object) {
    this.#operator = new Operator(site);
    this.#drawn = drawn;
    this.#served = served;
    this.#history = history;
    this.#network = network;
    this.#operator.startService();
    this.#operator.fails = (_, __, isCommand) => isCommand && this.isServerDown;
  }

  /** Uploads the cluster, and approves a plan for the drawn goal. Then the options and the cluster change. */
  async approve(): Promise<Plan> {
    const [operator, { goal, drained, settings }] = [this.#operator, this.#drawn];
    const goals = {
      evacuate: { evacuate: { nodes: drained } },
      rebalance: { rebalance: true },
      'make-room': { makeRoom: true },
      hybrid: { strategy: 'hybrid' },
    };
    await operator.upload(undefined, undefined, { ...settings, network: this.#network });
    const plan = await operator.approve(goal && goals[goal]);
    const { coverage } = await ask<{ coverage: Coverage }>('GET', `${operator.path}/review`);
    this.#history.note('approved', approvalFacts(operator.path, plan, coverage));
    this.#history.note('claimed', { plan: operator.path });
    const { changes, hasNewMember } = this.#served;
    const { status, detail } = await ask('PUT', '/options', { ...settings, ...changes });
    assert.equal(status, 204, detail);
    if (hasNewMember) moveMember(operator, this.#history, plan);
    return plan;
  }

  /** A scheduled job may upload the cluster while a run waits for its person. */
  async beforeSequel(): Promise<void> {
    await this.#operator.site.wait(30, () => !this.isServerDown);
    if (this.#served.uploadsMeanwhile) await this.#operator.upload();
  }

  async noteState(): Promise<void> {
    const { state, reason = '' } = await ask('GET', this.#operator.path);
    this.#history.note('recorded', { state, reason });
  }
}
