import type { Pod } from 'kubernetes-types/core/v1';
import { expect, test } from 'vitest';
import { Steadiness } from '../../../client/between/pod-stability.ts';

/** @param changed of the pod's status or metadata */
function pod(uid: string, isReady: boolean, changed: { metadata?: object; status?: object } = {}): Pod {
  return {
    metadata: { uid, name: uid, namespace: 'shop', ...changed.metadata },
    spec: { nodeName: 'n1', containers: [] },
    status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }], ...changed.status },
  } as Pod;
}
const restarted = {
  status: {
    containerStatuses: [
      {
        name: 'main',
        restartCount: 1,
        lastState: { terminated: { reason: 'OOMKilled', exitCode: 137 } },
      },
    ],
  },
};
const sentAway = (reason: string) => ({
  metadata: { deletionTimestamp: 'now' },
  status: { conditions: [{ type: 'DisruptionTarget', status: 'True', reason }] },
});

test.each([
  ['stops being Ready', pod('a', false), 'shop/a on n1 is no longer Ready'],
  [
    'restarts, Ready again before anybody looks',
    pod('a', true, restarted),
    'container main (OOMKilled, exit code 137)',
  ],
  ['is evicted by its node', pod('a', false, { status: { phase: 'Failed', reason: 'Evicted' } }), 'Evicted'],
  ['is preempted', pod('a', true, sentAway('PreemptionByScheduler')), 'PreemptionByScheduler'],
])('a pod that %s is trouble', (_, later, why) => {
  const steadiness = new Steadiness();
  expect(steadiness.look(pod('a', true))).toBeUndefined();
  expect(steadiness.look(later)).toContain(why);
});

test('what others do on purpose is none, and what comes meanwhile has time', () => {
  const steadiness = new Steadiness();
  expect(steadiness.look(pod('a', true))).toBeUndefined();
  expect(steadiness.look(pod('a', true, sentAway('EvictionByEvictionAPI')))).toBeUndefined();
  expect(steadiness.look(pod('b', false))).toBeUndefined();
  expect(steadiness.unready).toBe('shop/b is not Ready');
  expect(steadiness.look(pod('b', true))).toBeUndefined();
  expect(steadiness.unready).toBeUndefined();
});

test('restarts of before do not count', () => {
  const steadiness = new Steadiness();
  expect(steadiness.look(pod('a', true, restarted))).toBeUndefined();
  expect(steadiness.look(pod('a', true, restarted))).toBeUndefined();
});
