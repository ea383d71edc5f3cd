/** Every setting of the agent, with every trigger of a plan. The service stores the jobs, and solves none. */
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { agentConfig, Config } from '../../../../client/agent/config.ts';
import { TriggerLimits } from '../../../../client/agent/trigger-limits.ts';
import { Service } from '../../../../client/claims/service.ts';
import { migrate } from '../../../../server/database.ts';
import { asD1 } from '../../../../server/sqlite-d1.ts';
import { createApp } from '../../../../src/app.ts';
import { TRIGGERS } from '../../../../src/jobs/deployment-request.ts';
import { roleOf } from '../../../../src/model/options/roles.ts';
import { Options } from '../../../../src/model/options.ts';
import { SOURCES } from '../../../../src/webhooks/sources.ts';
import { SAMPLE_SETTINGS } from '../../planning/sample-settings.ts';
import { harness } from '../commands/harness.ts';

const { file } = harness();
const url = 'http://localhost';
const snapshot = {
  nodes: ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 8 } })),
  workloads: Object.entries({ web: 'a', api: 'b' }).map(([name, node]) => ({
    name,
    namespace: 'shop',
    requests: { cpu: 1 },
    replicas: { [node]: 1 },
  })),
};
const sqlite = new DatabaseSync(':memory:');
migrate(sqlite);
let now = 0;
const idle = async () => undefined;
const app = createApp({
  ...{
    db: asD1(sqlite),
    keys: 'off',
    solverVersion: 'test',
    now: () => now,
    newId: () => crypto.randomUUID(),
  },
  ...{ wakeJobs: idle, wakeEvents: idle, log: idle },
} as never);
beforeAll(() => void vi.stubGlobal('fetch', app.request));
afterAll(() => void vi.unstubAllGlobals());

async function ask(method: string, path: string, body?: unknown) {
  const response = await app.request(path, {
    method,
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text && JSON.parse(text);
}

/** A new deployment, whose agent moved shop/api 90 minutes ago. */
async function start({ policy = {}, planning = {} }, backOffs: object[] = []) {
  const service = { url, deployment: crypto.randomUUID() };
  const config = agentConfig(file({ service, planning, policy: { namespaces: ['*'], ...policy } }));
  const history = async () => ({ movedAt: { 'shop/api': Date.now() - 5_400_000 }, backOffs }) as never;
  const limits = new TriggerLimits({ history, movedToday: async () => 1 }, config);
  const [agent, root] = [new Service(service, undefined), `/v1/deployments/${service.deployment}`];
  await agent.send(snapshot);
  await agent.reportLimits(await limits.standing(snapshot));
  const optionsOf = async (plan?: string) => {
    const { job } = await ask('GET', `${root}/plans/${plan}`);
    return (await ask('GET', `/v1/jobs/${job}/input`)).options;
  };
  const observations = [{ name: 'shop', sumMicroseconds: 9000, count: 1 }];
  const setTarget = () => {
    // Past the cool-down of the last plan.
    now += 600_000;
    return ask('PUT', `${root}/targets`, { targets: [{ name: 'shop', maxMicroseconds: 1 }] });
  };
  const request = async (options = {}) => optionsOf((await ask('POST', `${root}/plans`, { options })).id);
  const triggers: Record<(typeof TRIGGERS)[number], (() => Promise<Options>)[]> = {
    request: [request],
    alert: [
      async () => {
        const hook = await ask('POST', '/v1/webhook-endpoints', {
          source: 'alertmanager',
          deployment: service.deployment,
        });
        const { planUrl } = await ask(
          'POST',
          `${hook.url}?secret=${hook.secret}`,
          SOURCES.alertmanager.example,
        );
        return optionsOf(planUrl.split('/').at(-1));
      },
    ],
    'missed-target': [
      async () => agent.observe(observations, await limits.of(snapshot)),
      () => ask('POST', `${root}/observations`, { observations }),
    ].map((observe) => async () => optionsOf((await setTarget().then(observe)).plan)),
  };
  const own = async () => optionsOf(await agent.requestPlan(config.planning?.options ?? {}, snapshot));
  return { agent, root, request, triggers, own };
}

const [PINS, RUN, PACE] = [
  'pins workloads in the upload',
  'binds the run',
  "decides when the agent's own plans start",
];
/** A value with the options that it must lead to, or how the setting acts instead. */
const POLICY: Record<keyof Config['policy'], [unknown, Options] | string> = {
  cooldown: ['2h', { exclude: { workloads: ['shop/api'] } }],
  movesPerDay: [2, { maxMoves: 1 }],
  minimumSaving: ['3%', { minimumSaving: { plan: '3%' } }],
  nodesPerSlot: [1, { budgets: { nodesPerSlot: 1 } }],
  reserve: [{ scaleUp: 300 }, { reserve: { scaleUp: 300 } }],
  rebalance: [true, { keepZoneBalance: true }],
  ...{ namespaces: PINS, restarts: PINS, allowRecreate: PINS, adopt: PINS, allowUnprotected: PINS },
  ...{ movesPerSlot: RUN, windows: RUN, soak: RUN, memberWait: RUN },
  ...{ maxUnreadyNodes: RUN, healthQuery: RUN, removalTimeout: RUN },
  ...{ interval: PACE, surplusFor: PACE, cooldownOverride: PACE, jobWait: PACE, makeRoom: PACE },
  movesPerReplica: 'applies only in automatic mode, which claims no plan',
  workLimit: "limits the agent's own searches",
};
const NO_LIMITS = ['goal', 'weight', 'strategy', 'search', 'purchase', 'permission', 'effort'];
const PLANNING = Object.keys(Options.shape).filter((name) => !NO_LIMITS.includes(roleOf(name).purpose));

describe('every trigger keeps', () => {
  async function expectKept(config: object, expected: Options) {
    const { root, triggers } = await start(config);
    await ask('PUT', `${root}/options`, { allowRecreate: true });
    for (const kind of TRIGGERS)
      for (const trigger of triggers[kind]) {
        const isExempt = kind === 'missed-target' && (expected.minimumSaving || expected.keepLatency);
        const options = expect(await trigger(), kind);
        (isExempt ? options.not : options).toMatchObject(expected);
      }
  }

  test('a policy whose settings are all accounted for', () => {
    expect(Object.keys(POLICY).sort()).toEqual(Object.keys(Config.shape.policy.shape).sort());
  });
  test.each(Object.entries(POLICY).filter(([, each]) => Array.isArray(each)))(
    'policy.%s',
    (name, [value, expected]) => expectKept({ policy: { [name]: value } }, expected as Options),
  );
  test.each([...PLANNING, 'typesPerGroup'])('planning.%s', (name) => {
    const planning = { [name]: SAMPLE_SETTINGS[name as keyof Options].value };
    return expectKept({ planning }, planning);
  });
});

test('stored options outrank the policy, but lift no protection', async () => {
  const planning = {
    include: { nodes: ['a', 'b'] },
    exclude: { workloads: ['shop/web'] },
    keep: { nodes: ['a'] },
    maxMoves: 1,
  };
  const { root, triggers, own } = await start({ planning, policy: { reserve: { nodeLoss: true } } });
  await ask('PUT', `${root}/options`, {
    include: { nodes: ['a', 'b', 'c'] },
    exclude: { workloads: [] },
    keep: { nodes: ['b'] },
    maxMoves: 9,
    reserve: 'none',
  });
  for (const trigger of [own, ...Object.values(triggers).flat()])
    expect(await trigger()).toMatchObject({
      exclude: { nodes: ['c'], workloads: ['shop/web'] },
      keep: { nodes: ['a', 'b'] },
      maxMoves: 1,
      reserve: 'none',
    });
});

test.each(['drain', 'evacuate'])(
  '%s needs no saving, and passes a cooldown and a back-off but no exclusion',
  async (goal) => {
    const planning = { keep: { nodes: ['b'] }, exclude: { nodes: ['a', 'gone'] }, maxDowntime: 1 };
    const { request } = await start({ planning, policy: { cooldown: '2h', allowRecreate: true } }, [
      { kind: 'node', name: 'b', until: Infinity },
    ]);
    expect((await request()).exclude).toEqual({ nodes: ['a', 'b'], workloads: ['shop/api'] });
    const { exclude, minimumSaving, allowRecreate } = await request({ [goal]: { nodes: ['b'] } });
    expect({ exclude, minimumSaving, allowRecreate }).toEqual({ exclude: { nodes: ['a'] } });
    await expect(request({ [goal]: { nodes: ['a'] } })).rejects.toThrow('is excluded');
  },
);

test('only the agent overrides its cooldown, and its limits end a day after it has gone', async () => {
  const { agent, request, own } = await start({ policy: { cooldown: '2h', cooldownOverride: '5%' } });
  expect((await own()).exclude?.workloads).toBeUndefined();
  now += 2 * 86_400_000;
  expect((await request()).exclude).toEqual({ workloads: ['shop/api'] });
  await agent.send(snapshot);
  expect(await request()).toEqual({});
});
