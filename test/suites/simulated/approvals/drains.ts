/** An approved drain waits unclaimed, beside other approvals and while its cluster changes. */
import assert from 'node:assert/strict';
import { nameOf } from '../cluster.ts';
import type { Story } from '../marks/site.ts';
import { KARPENTER_POOL } from '../ordinary/objects.ts';
import { alert, ask } from './person.ts';
import { approveByPolicy, freeze, NIGHT, PARTLY_POOLED, TWO_DEAR } from './setups.ts';
import { type Team, teamStory, WEB } from './team.ts';

const BEFORE_WINDOW = { ...TWO_DEAR, policy: { ...NIGHT.policy, surplusFor: '10h' }, isIdle: true };

/** A policy approves the plan. */
async function requestApproved(team: Team, options: object): Promise<void> {
  await approveByPolicy();
  await ask('POST', '/plans', { options });
  await team.site.wait(2);
}

const evacuate = (nodes: string) => ({ evacuate: { nodes: [...nodes] } });

export const APPROVED_DRAINS: readonly Story[] = [
  ...Object.entries({
    'a later saving': [{}],
    'a later drain': [evacuate('a')],
    'six later savings': Array(6).fill({}),
  }).map(([name, later]) =>
    teamStory(`a drain that waits for its window outlasts ${name}`, BEFORE_WINDOW, async (team) => {
      for (const options of [evacuate('d'), ...later]) await requestApproved(team, options);
      await team.assertPlans('approved', ...later.map(() => 'approved'));
      await team.churn();
      await team.site.wait(60);
      await team.assertPlans('applied', ...later.map(() => 'lapsed'));
    }),
  ),
  teamStory(
    "a person's drain runs although it is behind 21 plans of the policy",
    BEFORE_WINDOW,
    async (team) => {
      await team.request(evacuate('d'));
      await team.approve(1);
      await approveByPolicy();
      for (let i = 0; i < 21; i++) await ask('POST', '/plans', { options: {} });
      await team.site.wait(70);
      assert.equal((await ask('GET', team.path)).state, 'applied');
    },
  ),
  teamStory('a node that was drained by hand is not drained again', BEFORE_WINDOW, async (team) => {
    await requestApproved(team, evacuate('a'));
    team.site.cordon('a', true);
    for (const name of team.site.appsOn('a')) team.dropWorkload(name);
    await team.site.wait(6);
    team.site.cordon('a', false);
    await team.start('new', 'a', 500);
    await team.site.wait(70);
    await team.assertPlans('lapsed');
    assert.equal(team.at('new'), 'a');
  }),
  teamStory('a wider drain replaces its predecessor', BEFORE_WINDOW, async (team) => {
    for (const nodes of ['d', 'ad']) await requestApproved(team, evacuate(nodes));
    await team.site.wait(70);
    await team.assertPlans('lapsed', 'applied');
  }),
  teamStory('a wider drain that is incomplete replaces none', BEFORE_WINDOW, async (team) => {
    await requestApproved(team, evacuate('a'));
    await team.request({ ...evacuate('ad'), maxMoves: 1 });
    await team.approve(70);
    await team.assertPlans('applied', 'lapsed');
  }),
  teamStory(
    'a drain gathers a workload that has no second node left',
    { ...PARTLY_POOLED, nodes: { a: [5], b: [1] }, apps: { web: ['ab'] } },
    async (team) => {
      await team.request(evacuate('a'));
      await team.approve();
      await team.assertEnd('bb', /^applied/);
    },
  ),
  teamStory('a drain outlasts one of its nodes', BEFORE_WINDOW, async (team) => {
    await requestApproved(team, evacuate('ad'));
    team.dropNode('a');
    await team.site.wait(70);
    await team.assertPlans('applied');
    assert.deepEqual(team.site.appsOn('d'), []);
  }),
  teamStory(
    'rebalancing overtakes a drain in a freeze',
    { ...PARTLY_POOLED, apps: { ...WEB, api: ['dd'] } },
    async (team) => {
      freeze(team);
      await requestApproved(team, evacuate('a'));
      await team.request({ rebalance: true });
      await team.approve();
      await team.assertPlans('lapsed', 'applied');
    },
  ),
  teamStory('a budget that an unready node uses up fails an approved drain', PARTLY_POOLED, async (team) => {
    team.addNode('e', [
      1,
      0,
      { 'karpenter.sh/nodepool': KARPENTER_POOL, 'karpenter.sh/initialized': 'true' },
    ]);
    for (const node of team.site.cluster.nodes.filter((each) => nameOf(each) === 'e'))
      team.site.store.put({
        ...node,
        status: { ...node.status, conditions: [{ type: 'Ready', status: 'Unknown' }] },
      });
    freeze(team, { nodes: '1' });
    await team.request(evacuate('a'));
    await team.approve();
    await team.assertEnd('a', /^failed .*1 node leaving or unready/);
  }),
  ...[300, 303].map((seconds) =>
    teamStory(
      `a drain that waits for its window outlasts ${seconds} s of a proxy's 404`,
      { ...PARTLY_POOLED, policy: BEFORE_WINDOW.policy },
      async (team) => {
        await team.request(evacuate('d'));
        await team.approve(2);
        const { fetch } = globalThis;
        Object.assign(globalThis, { fetch: async () => new Response('404 page not found', { status: 404 }) });
        // The agent's limits change, so it tries to send them.
        freeze(team);
        await team.site.wait(seconds / 60);
        Object.assign(globalThis, { fetch });
        await team.site.wait(10);
        await team.assertPlans('approved');
        assert.equal(team.site.count(/Upgrade the server/), 0);
        await team.site.wait(60);
        await team.assertPlans('applied');
      },
    ),
  ),
  teamStory('a freeze without an end fails an approved drain', PARTLY_POOLED, async (team) => {
    await team.request({ evacuate: { nodes: ['a'] } });
    freeze(team, {});
    await team.approve();
    await team.assertEnd('a', /^failed .*NodePool with a budget of 0/s);
  }),
  teamStory(
    "a drain overtakes a person's plan in a freeze, and a saving does not",
    PARTLY_POOLED,
    async (team) => {
      freeze(team);
      await team.request({ exclude: { nodes: ['d'] } });
      await team.approve(2);
      await approveByPolicy();
      await alert();
      await team.site.wait(5);
      await team.assertPlans('approved', 'approved');
      await ask('POST', '/plans', { options: { evacuate: { nodes: ['d'] } } });
      await team.site.wait(10);
      await team.assertPlans('lapsed', 'lapsed', 'applied');
    },
  ),
];
