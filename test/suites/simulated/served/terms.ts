/** Fixed cases in which the cluster or the deployment changes between an approval and `apply --service`. */
import assert from 'node:assert/strict';
import { apply } from '../../../../client/commands/apply.ts';
import { ask } from '../approvals/person.ts';
import type { Story } from '../marks/site.ts';
import { ZONES } from '../ordinary/placement.ts';
import { DATABASE, PINNED } from '../rules/scene.ts';
import { SERVICE } from '../targets/service.ts';
import { APPS, NODES, OPTIONS, SERVED, servedStory } from './operator.ts';

const refusing = (what: string, options: object, why: RegExp): Story =>
  servedStory(`the command refuses a plan after the deployment ${what}`, {}, async (operator) => {
    const { site } = operator;
    await ask('PUT', '/options', { ...OPTIONS, ...options });
    assert.equal(await operator.applyApproved(), 1);
    assert.deepEqual([site.inUse, site.count(why)], ['abcde', 1]);
    await ask('PUT', '/options', OPTIONS);
    assert.equal(await operator.applyApproved(), 0);
    await operator.assertState(/^applied/);
  });

export const SERVED_TERMS: readonly Story[] = [
  refusing('excludes a workload', { exclude: { workloads: ['shop/web'] } }, /shop\/web may not move/),
  refusing('keeps a node', { keep: { nodes: ['b'] } }, /b may not be removed/),
  servedStory('the command keeps a limit on moves that was set after the approval', {}, async (operator) => {
    await ask('PUT', '/options', { ...OPTIONS, maxMoves: 2 });
    assert.equal(await operator.applyApproved(), 1);
    operator.assertSaid(/The limit on moves allows 2 of the plan's 3 moves/);
    assert.equal(operator.site.inUse.length, 3);
    await operator.assertState(/^failed/);
  }),
  servedStory('the command keeps a headroom that was set after the approval', {}, async (operator) => {
    await ask('PUT', '/options', { ...OPTIONS, headroom: { cpu: '75%' } });
    await operator.applyApproved();
    for (const node of 'de') assert.ok(operator.site.appsOn(node).length <= 2, node);
  }),
  servedStory(
    'the command restarts no database that has come since the approval',
    {
      nodes: { ...NODES, f: [1] },
      apps: { ...APPS, z: ['f', 500, PINNED] },
      options: { ...OPTIONS, restarts: 'replicated' },
    },
    async (operator) => {
      await operator.start('pg', 'ade', 500, DATABASE);
      await operator.applyApproved();
      assert.deepEqual([operator.at('pg'), operator.site.inUse], ['ade', 'adef']);
    },
  ),
  servedStory('the command repairs a plan whose target has filled', {}, async (operator, { slots }) => {
    await ask('PUT', '/agent-limits', { repairs: true });
    await operator.start('big', slots[2].moves[0].to, 7000, PINNED);
    await operator.upload();
    assert.equal(await operator.applyApproved('--strict'), 1);
    assert.equal(await operator.applyApproved('--dry-run=server'), 0);
    assert.equal(await operator.applyApproved(), 0);
    await operator.assertState(/^applied/);
  }),
  servedStory(
    "the command's repairs keep a compliance rule of the deployment",
    {},
    async (operator, { slots }) => {
      const [{ to }] = slots.flatMap(({ moves }) => moves).filter(({ workload }) => workload === 'shop/web');
      await ask('PUT', '/agent-limits', { repairs: true });
      const other = to === 'd' ? 'e' : 'd';
      operator.site.edit(other, { metadata: { labels: { 'topology.kubernetes.io/zone': 'abroad' } } });
      await operator.upload();
      const compliance = [{ workloads: ['shop/web'], locations: [ZONES[0]] }];
      assert.equal((await ask('PUT', '/targets', { targets: [], compliance })).status, 204);
      await operator.start('big', to, 7000, PINNED);
      await operator.applyApproved();
      assert.notEqual(operator.at('web'), other);
      assert.equal(operator.at('api'), other);
    },
  ),
  servedStory("the command fails a plan whose repair misses the policy's minimum", {}, async (operator) => {
    await ask('DELETE', '');
    await operator.upload(OPTIONS);
    await ask('PUT', '/approval-policy', { automatic: true, minimumSaving: '10' });
    await operator.propose();
    await operator.start('vault', 'a', 100, PINNED);
    assert.equal(await operator.applyApproved(), 1);
    assert.equal(operator.site.inUse, 'abcde');
    await operator.assertState(/^failed it would save 7 per hour/);
  }),
  servedStory('options that change during the prompt release the claim', {}, async (operator) => {
    const { site } = operator;
    site.confirm = async () => (await ask('PUT', '/options', { ...OPTIONS, maxMoves: 1 })).status < 300;
    assert.equal(await operator.run(apply, ...SERVED, '--deployment', SERVICE.deployment), 1);
    assert.deepEqual([site.inUse, site.count(/have changed during the check/)], ['abcde', 1]);
    await operator.assertState(/^approved/);
  }),
];
