import { expect, test } from 'vitest';
import { ownSeries } from '../../../src/network/own-series.ts';

const CLUSTER = {
  nodes: new Set(['n1', 'n2', '10.0.0.1']),
  pods: new Set(['shop/web-7d-a', 'shop/db-0', 'shop/logs-x1']),
};
const series = (pod: string, node: string, labels = {}) => ({
  namespace: 'shop',
  pod,
  node,
  job: 'kubelet',
  ...labels,
});
const ours = (labels = {}) => [series('web-7d-a', 'n1', labels), series('db-0', 'n2', labels)];
const theirs = (labels = {}) => [series('web-5f-z', 'z1', labels), series('db-0', 'z1', labels)];

test.each([
  ['one cluster', ours(), []],
  [
    'any name of a label',
    [...ours({ environment: 'prod' }), ...theirs({ environment: 'load' })],
    ['environment!="load"'],
  ],
  ['a hub without a label of its own', [...ours(), ...theirs({ cluster: 'load' })], ['cluster!="load"']],
  ['a spoke beside such a hub', [...ours({ cluster: 'prod' }), ...theirs()], ['cluster!=""']],
  [
    'a label that the nodes carry',
    [series('web-7d-a', 'n1', { cluster: 'web' }), series('db-0', 'n2', { cluster: 'db' })],
    [],
  ],
  [
    'nodes of the same names',
    [...ours({ site: 'a' }), series('web-5f-z', 'n1', { site: 'b' })],
    ['site!="b"'],
  ],
  [
    'a node that has joined since',
    [...ours({ pool: 'old' }), series('logs-y2', 'n3'), series('web-7d-b', 'n3')],
    [],
  ],
  ['a pod that has started since', [...ours(), series('web-9c-q', 'n1')], []],
  ['a quote in a value', [...ours(), ...theirs({ site: 'a"} or b' })], ['site!="a\\"} or b"']],
])('the series of a store with %s', (_, all, matchers) => {
  expect(ownSeries(all, CLUSTER)).toMatchObject({ matchers, mixedNodes: [] });
});

test.each([
  ['a second copy of a pod', theirs()],
  ['another revision of a workload', [series('web-5f-z', 'z1')]],
])('another cluster without a label shows by %s', (_, others) => {
  expect(ownSeries([...ours(), ...others], CLUSTER)?.mixedNodes).toEqual(['z1']);
});

test("a node's address names it too, and a store without the cluster has no own series", () => {
  const byAddress = {
    namespace: 'shop',
    pod: 'mail-1',
    job: 'kubelet',
    instance: '10.0.0.1:10250',
    site: 'a',
  };
  const other = series('mail-2', 'z1', { site: 'b' });
  expect(ownSeries([byAddress, other], CLUSTER)?.matchers).toEqual(['site!="b"']);
  expect(ownSeries([other], CLUSTER)).toBeUndefined();
});
