/** Commands meet a node that starts to look broken, although it still runs pods. */

import assert from 'node:assert/strict';
import { drain } from '../../../client/commands/drain.ts';
import { rollback } from '../../../client/commands/rollback.ts';
import { nameOf } from '../cluster.ts';
import type { Site, Story } from './site.ts';

const FIVE = { prices: { a: 5, b: 4, c: 3, d: 1, e: 1 } };

export function reportFault({ cluster, store }: Site, ...names: string[]): void {
  for (const node of cluster.nodes.filter((each) => names.includes(nameOf(each)))) {
    const conditions = [...(node.status?.conditions ?? []), { type: 'KernelDeadlock', status: 'True' }];
    store.put({ ...node, status: { ...node.status, conditions } });
  }
}

export const BROKEN_NODES: readonly Story[] = [
  ...[false, true].map(
    (isUnpinned): Story => ({
      name: `a rollback ${isUnpinned ? 'with --unpin returns a pod' : 'returns no pod'} to a node that looks broken`,
      ...FIVE,
      async play(site) {
        const before = site.appsOn('a');
        await site.plan();
        await site.apply('--slots', '1');
        reportFault(site, 'a');
        assert.equal(await site.run(rollback, ...(isUnpinned ? ['--unpin', 'node-broken'] : [])), 0);
        assert.equal(site.appsOn('a').length, isUnpinned ? before.length : 0);
        assert.equal(site.count(/a \(KernelDeadlock=True\) looks broken/), Number(!isUnpinned));
      },
    }),
  ),
  {
    name: 'a drain with --evict-rest moves a pod to a node that looks broken rather than evict it',
    ...FIVE,
    async play(site) {
      reportFault(site, 'd', 'e');
      for (const name of 'bc') site.cordon(name);
      assert.equal(await site.run(drain, 'a', '--yes', '--evict-rest'), 0);
      assert.equal(site.count(/may break the rule node-broken/), 1);
      assert.equal(site.count(/Disruption: 1 move in 1 slot, no downtime/), 1);
      assert.equal(site.appsOn('a').length, 0);
    },
  },
  {
    name: 'apply does not count an empty node in its saving, nor warn that it does',
    prices: { ...FIVE.prices, f: 2 },
    empty: ['f'],
    async play(site) {
      await site.plan();
      site.lines.length = 0;
      assert.equal(await site.apply('--dry-run'), 0);
      assert.deepEqual([site.count(/Already empty, so not counted/), site.count(/billedWhenEmpty/)], [1, 0]);
    },
  },
];
