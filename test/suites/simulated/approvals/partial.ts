/** An evacuation that cannot empty its node still takes off it every pod that can leave. */
import assert from 'node:assert/strict';
import type { Story } from '../marks/site.ts';
import { type Apps, PINNED, story, THREE } from '../rules/scene.ts';
import { ask } from './person.ts';
import { teamStory } from './team.ts';

const MOVABLE: Apps = {
  web: ['a', 500],
  api: ['a', 500],
  cart: ['a', 500],
  x: ['b', 3000, PINNED],
  y: ['c', 3000, PINNED],
};
const HELD: Record<string, Apps> = {
  'a pinned pod': { ...MOVABLE, held: ['a', 100, PINNED] },
  'a pod that fits nowhere': { ...MOVABLE, held: ['a', 6000] },
};
const ONE_BY_ONE = { budgets: { replicasPerSlot: 1 } };

export const PARTIAL_EVACUATIONS: readonly Story[] = Object.entries(HELD).flatMap(([name, apps]) => [
  ...[{}, ONE_BY_ONE].map((limits) =>
    teamStory(
      `the agent evacuates the neighbours of ${name}${limits === ONE_BY_ONE ? ', one by one' : ''}`,
      { apps, isIdle: true, policy: { surplusFor: '10h' } },
      async (team) => {
        await team.request({ evacuate: { nodes: ['a'] }, ...limits });
        assert.equal(await team.approve(40), '');
        const { state, reason } = await ask('GET', team.path);
        assert.match(`${state} ${reason}`, /^failed Not drained, so not safe to shut down: a;.*shop\/held/);
        assert.deepEqual([team.site.appsOn('a'), team.site.cordoned], [['held'], 'a']);
      },
    ),
  ),
  story(`apply evacuates the neighbours of ${name}`, THREE, apps, async (scene) => {
    await scene.plan('--evacuate a');
    assert.equal(await scene.apply(), 1);
    assert.deepEqual([scene.site.appsOn('a'), scene.site.cordoned], [['held'], 'a']);
    assert.ok(scene.site.count(/a stays: .*shop\/held/));
  }),
]);
