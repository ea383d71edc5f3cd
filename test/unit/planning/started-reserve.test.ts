import { describe, expect, it } from 'vitest';
import { check, plan } from '../../../client/library.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Node, Snapshot, Workload } from '../../../src/model/snapshot.ts';

const nodesOf = (names: string): Node[] =>
  names
    .split(' ')
    .map((name) => ({ name, location: `eu-west-1${name[0]}`, pricePerHour: 0.2, allocatable: { cpu: 4 } }));
const running = (name: string, cpu: number, hosts: string): Workload => ({
  name,
  requests: { cpu },
  replicas: hosts.split(' ').map((node) => ({ node })),
});
const waiting = (cpu: number, pending = 1): Workload => ({
  name: 'batch',
  requests: { cpu },
  replicas: {},
  pending,
});

/** Six nodes of 4 CPUs in three zones, on which 8 CPUs run. */
const cluster = (...more: Workload[]): Snapshot => ({
  nodes: nodesOf('a1 a2 b1 b2 c1 c2'),
  workloads: [running('web', 1, 'a1 a2 b1 b2 c1 c2'), running('api', 1, 'a1 b1'), ...more],
});
/** No bound counts the pending pod, so the default limit would go on searching. */
const SHORT = { workLimit: 10_000 };
const ZONE_LOSS = { ...SHORT, reserve: { zoneLoss: true } } satisfies Options;
const paidNodes = ({ bill }: Plan): number => Math.round(Number(bill.after) / 0.2);
const causes = ({ warnings }: Plan): string[] => warnings.map(({ code, cause }) => cause ?? code);

describe('the reserve beside a pending pod', () => {
  it.each([
    ['a zone', ZONE_LOSS, 3, 5],
    ['a node', { ...SHORT, reserve: { nodeLoss: true } }, 3, 4],
  ])('keeps room for the loss of %s once the pod runs', async (_, options, without, beside) => {
    expect(paidNodes(await plan(cluster(), options))).toBe(without);
    const made = await plan(cluster(waiting(3)), options);
    expect(paidNodes(made)).toBe(beside);
    expect(made.room?.places).toHaveLength(1);
    expect(causes(made)).not.toContain('rejected-by-check');
  });

  it('counts the pods of a failed node once', async () => {
    const { nodes, workloads } = cluster(running('db', 3, 'c3'));
    const failed = nodesOf('c3').map((node) => ({ ...node, ready: false }));
    const made = await plan({ nodes: [...nodes, ...failed], workloads }, ZONE_LOSS);
    expect(paidNodes(made)).toBe(5 + failed.length);
    expect(causes(made)).not.toContain('short-outage');
  });

  it('keeps the nodes that help if the pods use up the room, and says so', async () => {
    const made = await plan(cluster(waiting(3, 3)), ZONE_LOSS);
    expect(made.slots).toEqual([]);
    expect(made.warnings.find(({ cause }) => cause === 'short-outage')?.message).toMatch(
      /^Once the pending pods run, losing/,
    );
  });

  it('needs no room for a pod that fits nowhere', async () => {
    expect(paidNodes(await plan(cluster(waiting(5)), ZONE_LOSS))).toBe(3);
  });

  it('saves nothing from that room beside a drain', async () => {
    const made = await plan(cluster(waiting(3)), { ...ZONE_LOSS, drain: { nodes: ['c2'] } });
    expect([made.unmet, paidNodes(made), causes(made)]).toEqual([[], 5, []]);
  });

  it('lets a drain take the room, with a warning', async () => {
    const made = await plan(cluster(waiting(3)), { ...ZONE_LOSS, drain: { nodes: ['b2', 'c2'] } });
    expect(made.unmet).toEqual([]);
    expect(made.room?.places).toHaveLength(1);
    expect(paidNodes(made)).toBe(4);
    expect(made.options.reserve?.zoneLoss).toBeUndefined();
    expect(causes(made)).toContain('fatal-zone-loss');
  });

  it("keeps all other nodes if a drain takes the room for a node's loss", async () => {
    const drain = { nodes: ['a2', 'b2', 'c2'] };
    const made = await plan(cluster(waiting(3)), { ...SHORT, reserve: { nodeLoss: true }, drain });
    expect([made.unmet, made.room?.places.length]).toEqual([[], 1]);
    expect(causes(made)).toContain('fatal-node-loss');
  });

  it('counts the measured memory of a workload that only waits', async () => {
    const { nodes, workloads } = cluster({ ...waiting(0.1, 2), peak: { memory: '10Gi' } });
    const sized = nodes.map((node) => ({ ...node, allocatable: { cpu: 8, memory: '16Gi' } }));
    const made = await plan({ nodes: sized, workloads }, { ...SHORT, reserve: { nodeLoss: true } });
    expect(made.room?.places).toHaveLength(2);
    expect(made.slots).not.toEqual([]);
  });

  it('rejects a plan whose place takes the reserve, unless release 0.18 made it', async () => {
    const snapshot = cluster(waiting(3));
    const { slots, options } = await plan(cluster(), ZONE_LOSS);
    const emptied = slots.flatMap((slot) => slot.emptied)[0];
    const claim = {
      slots: slots.map(({ moves }) => ({ moves })),
      options: { ...options, keepRoom: true },
      reserve: { nodes: [] },
      room: {
        places: [{ workload: 'default/batch', node: emptied }],
        nodes: [{ node: emptied, pricePerHour: '0.2' }],
        unplaced: [],
      },
    };
    const { violations } = await check(snapshot, claim);
    expect(violations[0]).toMatchObject({
      rule: 'reserve',
      message: expect.stringContaining('once the pending pods run'),
    });
    const stored = await check(snapshot, { ...claim, solverVersion: '0.18.0+bf46ed0ee673' });
    expect(stored.violations).toEqual([]);
  });
});
