import { expect, test } from 'vitest';
import { deploymentShown } from '../../src/api/deployments/format.ts';
import { metadataOf } from '../../src/api/jobs/format.ts';
import { stateNow } from '../../src/store/deployment-plans.ts';

// The type check is part of this test: these rows have only the columns of the first release.
test('released functions take the rows of their release', () => {
  const row = { tenant: 'local', id: 'id', createdAt: 0 };
  const deployment = { ...row, name: 'shop', snapshot: 'new', options: null, claims: 1 };
  const planned = { ...row, deployment: 'id', changedAt: 0, version: 2, snapshot: 'old', job: 'job' };
  const claimed = {
    reason: null,
    approvedFor: 'old',
    summary: null,
    claim: 1,
    claimant: 'key',
    claimedUntil: 5,
  };
  expect(stateNow({ ...planned, ...claimed, state: 'claimed' }, deployment, 9)).toBe('lapsed');

  const counts = { nodes: 3, workloads: 2, replicas: 4 };
  const snapshot = { ...row, ...counts, deployment: 'id', confirmedAt: 0, staleAt: null, digest: 'digest' };
  expect(deploymentShown({ deployment, snapshot })).toMatchObject({ name: 'shop', snapshot: counts });

  const steps = {
    step: 0,
    attempts: 0,
    leaseUntil: 0,
    wakeAt: 0,
    sent: 0,
    carefulUntil: 0,
    solverVersion: '',
  };
  const unset = {
    reason: null,
    planId: null,
    deployment: null,
    retryOf: null,
    startedAt: null,
    endedAt: null,
  };
  expect(metadataOf({ ...row, ...steps, ...unset, state: 'queued', progress: '{"work":0}' })).toMatchObject({
    state: 'queued',
    work: 0,
  });
});
