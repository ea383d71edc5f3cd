/** Fixed cases of `apply --service` beside an outage of the server, and beside a claim that expires. */
import assert from 'node:assert/strict';
import { commit } from '../../../../client/commands/commit.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { Cloud, REMOVE } from '../acts/cloud.ts';
import { ask } from '../approvals/person.ts';
import type { Story } from '../marks/site.ts';
import { APPS, NODES, type Operator, SERVED, servedStory } from './operator.ts';

/** Pauses after the first slot, lets the claim expire, and uploads. */
async function pauseForLong(operator: Operator): Promise<void> {
  await operator.applyApproved('--slots', '1');
  await operator.site.wait(65);
  await operator.upload();
}

export const SERVED_CLAIMS: readonly Story[] = [
  servedStory(
    "a person's pins and prices outlast the command's uploads",
    {
      nodes: { ...NODES, f: [2], g: [2] },
      apps: { ...APPS, vault: ['f'], mail: ['g'] },
      edit({ nodes, workloads }) {
        Object.assign(workloads.find(({ name }) => name === 'vault') ?? {}, { movable: false });
        Object.assign(nodes.find(({ name }) => name === 'g') ?? {}, {
          removable: false,
          pricePerHour: 7,
          priceSource: undefined,
        });
      },
    },
    async (operator) => {
      assert.equal(await operator.applyApproved(), 0);
      const { slots } = await operator.approve();
      assert.deepEqual(slots, []);
      await operator.applyApproved();
      const { nodes } = await ask<Snapshot>('GET', '/snapshot');
      assert.partialDeepStrictEqual(nodes, [{ name: 'g', removable: false, pricePerHour: '7' }]);
      assert.deepEqual([(await operator.propose()).slots, operator.at('vault')], [[], 'f']);
    },
  ),
  servedStory('the command reports its end after a short outage of the server', {}, async (operator) => {
    let since: number | undefined;
    operator.fails = (url) => {
      if (url.endsWith('/end')) since ??= Date.now();
      return since !== undefined && Date.now() < since + 20_000;
    };
    assert.equal(await operator.applyApproved(), 0);
    await operator.site.wait(3);
    assert.equal(operator.site.cordoned, 'abc');
    await operator.assertState(/^applied/);
  }),
  servedStory(
    'moves go on during a long outage, and the same command reports them later',
    {},
    async (operator) => {
      const { site } = operator;
      operator.fails = () => site.hasRun;
      assert.equal(await operator.applyApproved(), 1);
      await site.wait(90);
      assert.deepEqual([site.inUse, site.cordoned], ['de', 'abc']);
      operator.fails = () => false;
      await operator.upload();
      assert.equal(await operator.applyApproved(), 0);
      assert.deepEqual([site.hasRun, site.cordoned], [false, 'abc']);
      await operator.assertState(/^applied/);
    },
  ),
  servedStory('the command repeats an upload that got no answer', {}, async (operator) => {
    let uploads = 0;
    operator.fails = (_, method) => method === 'PUT' && uploads++ === 0;
    assert.equal(await operator.applyApproved(), 0);
    await operator.approve();
  }),
  servedStory('a commit after an hour and an upload removes the nodes', {}, async (operator) => {
    const cloud = new Cloud(operator.site);
    await operator.applyApproved('--commit', '--emptied', REMOVE);
    await operator.site.wait(65);
    await operator.upload();
    assert.equal(await operator.run(commit, ...SERVED, '--yes'), 0);
    assert.deepEqual(cloud.destroyed.toSorted(), ['a', 'b', 'c']);
    await operator.assertState(/^applied/);
  }),
  servedStory('a run resumes after an hour and an upload', {}, async (operator) => {
    await pauseForLong(operator);
    assert.equal(await operator.run(resume, ...SERVED, '--yes'), 0);
    assert.equal(operator.site.cordoned, 'abc');
    await operator.assertState(/^applied/);
  }),
  ...Object.entries({
    'a rejection': (operator: Operator) => ask('POST', `${operator.path}/reject`),
    'the claim of another plan': async (operator: Operator) => {
      await operator.approve();
      assert.equal((await ask('POST', `${operator.path}/claims`, { seconds: 60 })).status, 201);
    },
  }).map(([name, end]) =>
    servedStory(`${name} ends a run whose claim has expired`, {}, async (operator) => {
      const { site } = operator;
      await pauseForLong(operator);
      await end(operator);
      assert.equal(await operator.run(resume, ...SERVED, '--yes'), 1);
      assert.deepEqual([site.hasRun, site.inUse.length], [false, 4]);
    }),
  ),
  servedStory('a plan that was rolled back without the server is not applied again', {}, async (operator) => {
    const { site } = operator;
    await operator.applyApproved('--slots', '2');
    await operator.run(rollback);
    await site.wait(65);
    assert.equal(await operator.applyApproved(), 0);
    assert.equal(site.inUse, 'abcde');
    await operator.assertState(/^lapsed/);
  }),
];
