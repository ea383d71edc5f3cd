import { expect, test } from 'vitest';
import type { Plan } from '../../../../../src/model/plan.ts';
import { deployment, list, pod } from '../../../kubernetes/objects.ts';
import { csiNode, KEYED, SECRETS } from '../../../kubernetes/ordinary-eks.ts';
import { harness, NO_RESERVE, priced } from '../harness.ts';

const { file, plan, restow } = harness([...NO_RESERVE, '--steps', 'none', '--work-limit', '20000']);

/** Only the cheapest node lacks the driver. */
const dump = (...drivers: string[]) =>
  file(
    list(
      [priced('a', 5), priced('b', 2), priced('bare', 1)],
      [csiNode('a', SECRETS), csiNode('b', ...drivers), csiNode('bare')],
      deployment('web', ['a'], { spec: KEYED }),
      [pod('on-b', 'b'), pod('on-bare', 'bare')],
    ),
  );
const targets = ({ slots }: Plan): string[] => slots.flatMap(({ moves }) => moves.map(({ to }) => to));

test('a pod with an inline CSI volume moves only to a node that has its driver', async () => {
  expect(targets(await plan(dump(SECRETS)))).toEqual(['b']);
  expect(targets(await plan(dump(SECRETS), '--evacuate', 'a'))).toEqual(['b']);
  expect(targets(await plan(dump()))).toEqual([]);
});

test('--add finds room for such pods only on the nodes that have their driver', async () => {
  // The driver's two nodes have 6.5 free cores, and the third has three more.
  const added = (pods: number) => file(deployment('new', Array(pods).fill(''), { spec: KEYED })[0]);
  expect((await restow('plan', dump(SECRETS), '--add', added(13))).text).toMatch(
    /^It fits .* room for 13 pods on [ab], [ab] /,
  );
  expect((await restow('plan', dump(SECRETS), '--add', added(16))).text).toMatch(
    /^It does not fit: no room for 3 of 16 pods/,
  );
});
