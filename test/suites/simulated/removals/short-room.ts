/** Draws a cluster that lacks the room for a zone, and replaces its nodes by cheaper ones while new pods start. */
import assert from 'node:assert/strict';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { random } from '../../../generate/random.ts';
import { Cloud, LISTED } from '../acts/cloud.ts';
import type { Story } from '../marks/site.ts';
import { NODE_POOL } from '../ordinary/objects.ts';
import { TYPES, ZONES } from '../ordinary/placement.ts';
import { Scene } from '../rules/scene.ts';

const MACHINE = TYPES.find(({ name }) => name === LISTED['node.kubernetes.io/instance-type']) ?? TYPES[0];

export function drawShortRoom(seed: number): Story {
  return {
    name: `new pods do not stop a run that replaces nodes while the room is short, draw ${seed}`,
    prices: {},
    async play(site) {
      const draws = random(seed);
      const scene = new Scene(site);
      const cloud = new Cloud(site);
      const names = [...'abcdef'];
      site.store.put(NODE_POOL);
      for (const [i, name] of names.entries())
        site.cluster.launch({ name, type: MACHINE, pool: 'default', zone: ZONES[i % 3] }, 0);
      site.cluster.playEvents();
      const apps = names.flatMap((_, i) => [`small${i}`, `large${i}`]);
      for (const [i, name] of apps.entries()) {
        const hosts = i % 4 < 2 ? 'abc' : 'def';
        await scene.start(name, hosts, 50 * (i % 2 === 0 ? draws.int(6, 14) : draws.int(26, 32)));
      }
      const plan = await scene.plan('--reserve zone-loss,node-loss --catalog');
      assert.ok(plan.facts?.replacesShortRoom, 'the plan replaces nodes');
      const coresOutside = (): number[] =>
        ZONES.map((lost) =>
          site.cluster.hosts.reduce((sum, host) => sum + (host.zone === lost ? 0 : host.type.cores), 0),
        );
      const before = coresOutside();
      scene.save(plan);
      const grow = (): void => {
        const app = site.cluster.apps.get(draws.pick(apps));
        if (app) app.replicas += 1;
      };
      if (draws.chance(0.5)) grow();
      site.watch = () => {
        if (!site.count(/Slot 1 of/)) return;
        site.watch = () => undefined;
        grow();
      };
      assert.equal(await scene.apply('--open', 'karpenter', '--emptied', 'karpenter'), 0);
      await site.wait(5);
      const left = site.cluster.hosts.map(({ name }) => name);
      assert.deepEqual(
        nodesToRemove(plan).filter((name) => left.includes(name)),
        [],
        `destroyed: ${cloud.destroyed}`,
      );
      assert.ok(
        coresOutside().every((cores, zone) => cores >= before[zone]),
        'no outage is worse',
      );
    },
  };
}
