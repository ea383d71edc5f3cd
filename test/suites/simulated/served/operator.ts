/** A person who uploads a cluster, approves its plans on the real service, and applies them with the command. */
import assert from 'node:assert/strict';
import { apply } from '../../../../client/commands/apply.ts';
import { snapshot as snapshotCommand } from '../../../../client/commands/snapshot.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { ask } from '../approvals/person.ts';
import type { Story } from '../marks/site.ts';
import { type Apps, type Nodes, PINNED, Scene, story } from '../rules/scene.ts';
import { SERVICE, SimulatedService } from '../targets/service.ts';

export const SERVED = ['--service', SERVICE.url];
export const OPTIONS = { reserve: 'none', budgets: { nodesPerSlot: 1 } };
/** A plan empties a, b and c, one in each slot. */
export const NODES: Nodes = { a: [5], b: [4], c: [3], d: [1], e: [1] };
export const APPS: Apps = {
  web: ['a'],
  api: ['b'],
  cart: ['c'],
  x: ['d', 500, PINNED],
  y: ['e', 500, PINNED],
};

export class Operator extends Scene {
  /** The path of the plan that the story is about. */
  path = '';
  /** The requests that get no answer. */
  fails: (url: string, method: string | undefined, isCommand: boolean) => boolean = () => false;

  startService(): void {
    new SimulatedService(() => []);
    const { fetch: answer } = globalThis;
    const fetch = (url: string, init: RequestInit): Promise<Response> =>
      this.fails(`${url}`, init.method, 'User-Agent' in (init.headers ?? {}))
        ? Promise.reject(new TypeError('connection refused'))
        : answer(url, init);
    Object.assign(globalThis, { fetch });
  }

  async upload(options?: object, edit?: (snapshot: Snapshot) => void, settings?: object): Promise<void> {
    const { lines } = this.site;
    const from = lines.length;
    await this.run(snapshotCommand, '-o', 'json');
    const { snapshot } = JSON.parse(lines.splice(from).at(-1) ?? '');
    edit?.(snapshot);
    const { status, detail } = await ask('PUT', '/snapshot', { snapshot, options, ...settings });
    assert.ok(status < 300, detail);
  }

  async propose(options?: object): Promise<Plan> {
    this.path = `/plans/${(await ask('POST', '/plans', { options })).id}`;
    return (await ask('GET', this.path)).plan;
  }

  async approve(options?: object): Promise<Plan> {
    const plan = await this.propose(options);
    const { status, detail } = await ask('POST', `${this.path}/approve`);
    assert.equal(status, 200, detail);
    await this.site.wait(0.1);
    return plan;
  }

  /** @returns the exit code */
  applyApproved(...flags: string[]): Promise<number> {
    return this.run(apply, ...SERVED, '--deployment', SERVICE.deployment, '--yes', ...flags);
  }

  /** @param outcome matches the plan's state, followed by its reason */
  async assertState(outcome: RegExp): Promise<void> {
    const { state, reason } = await ask('GET', this.path);
    assert.match(`${state} ${reason}`, outcome);
  }
}

interface Setup {
  readonly nodes?: Nodes;
  readonly apps?: Apps;
  readonly options?: object;
  readonly edit?: (snapshot: Snapshot) => void;
}

/** A story that begins with an approved plan. */
export function servedStory(
  name: string,
  { nodes = NODES, apps = APPS, options = OPTIONS, edit }: Setup,
  play: (operator: Operator, plan: Plan) => Promise<void>,
): Story {
  return story(name, nodes, apps, async ({ site }) => {
    const operator = new Operator(site);
    operator.startService();
    site.cluster.startMsOf = () => 20_000;
    await operator.upload(options, edit);
    await play(operator, await operator.approve());
  });
}
