import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { afterAll, expect, test } from 'vitest';
import { Kube } from '../../../../client/cluster/kube.ts';
import { Mirror } from '../../../../client/cluster/mirror.ts';
import type { BatchContext } from '../../../../client/execute/context/context.ts';
import { reconcileGroups } from '../../../../client/execute/control-loop.ts';
import type { Group } from '../../../../client/execute/groups/group.ts';
import { Interrupted, type Lease } from '../../../../client/execute/journal/lease.ts';
import { MOVE } from '../../../../src/kubernetes/input/annotations.ts';
import { OWNED_COPY } from '../../kubernetes/objects.ts';

const folder = mkdtempSync(join(tmpdir(), 'restow-settle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const CHEAP = { metadata: { name: 'cheap' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
const PATIENCE = { ready: 60_000, eviction: 60_000 };

function groupOf(name: string): Group {
  return {
    method: 'adopt',
    title: `shop/${name}`,
    namespace: 'shop',
    deployment: undefined,
    revision: undefined,
    controller: { kind: 'ReplicaSet', name: `${name}-1`, uid: `${name}-set` },
    hash: '1',
    podMoves: [{ id: `run/${name}`, name: `${name}-old`, uid: `${name}-old`, from: 'dear', to: 'cheap' }],
  };
}

/** A group's replacement pod, steered to its node and not Ready. */
function copyOf(name: string, version: number, more: object, waiting?: string): Pod {
  const state = waiting === undefined ? {} : { waiting: { reason: waiting } };
  return {
    metadata: {
      uid: `${name}-new`,
      name: `${name}-new`,
      resourceVersion: String(version),
      annotations: { [MOVE]: `run/${name}` },
      ...OWNED_COPY,
      ...more,
    },
    spec: { nodeName: 'cheap', containers: [] },
    status: { containerStatuses: [{ name: 'main', state, restartCount: 0 }] },
  } as unknown as Pod;
}

function handsWith(pods: readonly Pod[], assert: () => void): BatchContext {
  const kubeconfig = join(folder, 'kubeconfig');
  // The address is unreachable. The test only checks whether a request is made.
  const config = {
    clusters: [{ name: 'a', cluster: { server: 'http://127.0.0.1:9' } }],
    users: [{ name: 'a', user: {} }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  return {
    kube: new Kube({ kubeconfig }),
    lease: { assert } as Lease,
    run: 'run',
    pods: new Mirror('/api/v1/pods', pods, '1'),
    deployments: new Mirror<Deployment>('/apis/apps/v1/deployments', [], '1'),
    nodes: new Mirror<Node>('/api/v1/nodes', [CHEAP], '1'),
    attachments: [],
    sentAway: new Set(),
    steered: new Map(),
    say: () => undefined,
  };
}

test('a replacement that cannot start stops all groups, so that none recreates an undone pod', async () => {
  const copies = [copyOf('ill', 1, {}, 'ImagePullBackOff'), copyOf('well', 1, {})];
  const batch = handsWith(copies, () => undefined);
  const settled = reconcileGroups(batch, [groupOf('well'), groupOf('ill')], 'arrive', PATIENCE);
  await expect(settled).rejects.toThrow('ImagePullBackOff');
  batch.pods.put(copyOf('well', 2, { deletionTimestamp: 'now' }));
  await sleep(50);
  expect(batch.kube.calls).toBe(0);
});

test('an interrupt also ends a loop that is only waiting', async () => {
  let isInterrupted = false;
  const batch = handsWith([copyOf('well', 1, {})], () => {
    if (isInterrupted) throw new Interrupted('interrupted');
  });
  const settled = reconcileGroups(batch, [groupOf('well')], 'arrive', PATIENCE);
  isInterrupted = true;
  await expect(settled).rejects.toThrow(Interrupted);
});
