import { describe, expect, test } from 'vitest';
import { isLimiting, ROLES, roleOf } from '../../../../src/model/options/roles.ts';
import { Options } from '../../../../src/model/options.ts';
import { automatic } from './automatic.ts';
import { AGENT } from './client.ts';
import { LIMIT_CASES } from './limit-cases.ts';

const GUARDED = Object.keys(ROLES).filter((name) => name in Options.shape && roleOf(name).guard);
const OTHER = { workLimit: 19_000 };

describe.each(GUARDED)('the stored %s', (name) => {
  const { snapshot, stored, looser } = LIMIT_CASES[name];

  test('holds back a plan that breaks it unless the agent has asked for it, and outlasts another option on every route', async () => {
    const { ask, planned, decided, upload, finishJobs } = await automatic(snapshot, stored);
    expect(await decided(looser)).toMatchObject({ state: 'proposed', loosened: [roleOf(name).guard] });
    expect(await decided(looser, AGENT)).toMatchObject({ state: 'approved', loosened: undefined });

    const { plan, job } = await planned({});
    const rules = ({ options: { workLimit: _, from: __, ...options } }: typeof plan) => options;
    const requested = await decided(OTHER);
    const question = await ask('POST', '/reports', { options: OTHER, steps: ['none'] });
    const retry = await ask('POST', `//v1/jobs/${job}/retry`, { options: OTHER });
    await finishJobs();
    const retried = await ask('GET', `//v1/jobs/${retry.id}`);
    for (const each of [requested, question, retried]) expect(rules(each.plan)).toEqual(rules(plan));
    expect(requested.loosened).toBeUndefined();
    await upload({ snapshot, options: OTHER });
    const limits = Object.entries(stored).filter(([option]) => isLimiting(roleOf(option)));
    expect(await ask('GET', '/options')).toEqual({ ...Object.fromEntries(limits), ...OTHER });
  });

  test('does not hold back a plan that leaves the change unused', async () => {
    // Only the replica on a further node can move, and the node beside it has room.
    const apart = {
      location: 'annex',
      allocatable: { cpu: 99, seats: 9 },
      taints: [{ key: 'annex', effect: 'NoSchedule' }],
    };
    const guest = { requests: { seats: 1 }, priority: 100, tolerations: [{ operator: 'Exists' }] };
    const { decided } = await automatic(
      {
        ...snapshot,
        nodes: [
          ...snapshot.nodes,
          { name: 'y', pricePerHour: 1, ...apart },
          { name: 'z', pricePerHour: 9, ...apart },
        ],
        workloads: [
          ...snapshot.workloads.map((each) => ({ ...each, movable: false })),
          { name: 'host', replicas: { y: 1 }, movable: false, ...guest },
          { name: 'guest', replicas: { z: 1 }, ...guest },
        ],
      },
      { ...stored, ...(name === 'include' && { include: { workloads: ['guest'] } }) },
    );
    const change = name === 'include' ? { include: {} } : looser;
    expect(await decided(change)).toMatchObject({ state: 'approved', loosened: undefined });
  });
});
