/** `npm run bench -- holds cost|releases KIND:NODES:SEED…`. bench/methods.md has the method. */
import { oneOf, readFlags } from '../client/terminal/flags.ts';
import { nodesToRemove } from '../src/model/plan/removable.ts';
import type { Plan } from '../src/model/plan.ts';
import type { Snapshot, Workload } from '../src/model/snapshot.ts';
import { sum } from '../src/solver/core/sum.ts';
import { mulberry32 } from '../test/generate/random.ts';
import { publicApps, withLimits } from './call-offers/public-apps.ts';
import { measure, median, printRow } from './fleets/measure.ts';

const PRICE = '0.000002';
const { values, positionals } = readFlags(process.argv.slice(2), { 'node-loss': { type: 'boolean' } });
const [part, ...names] = positionals;

function inputOf(name: string): Snapshot {
  const [kind, nodes, seed] = name.split(':');
  return withZones(withLimits(publicApps(Number(nodes), kind === 'hubs', mulberry32(7919 * Number(seed)))));
}

const [ZONES, BETWEEN_ZONES] = [3, 700];
const regionOf = (zone = ''): string => zone.replace(/-\d$/, '');

/** Deals the nodes of each region to its zones. */
function withZones({ nodes: all, latency, ...rest }: Snapshot): Snapshot {
  const nodes = [...Map.groupBy(all, ({ location }) => location)].flatMap(([region, own]) =>
    own.map((node, i) => ({ ...node, location: `${region}-${1 + (i % ZONES)}` })),
  );
  const zones = [...new Set(nodes.map(({ location }) => location))];
  const roundTrip = (a: string, b: string): number =>
    latency?.pairs.find(({ from, to }) => from === regionOf(a) && to === regionOf(b))?.microseconds ??
    BETWEEN_ZONES;
  const pairs = zones.flatMap((from) =>
    zones.filter((to) => to !== from).map((to) => ({ from, to, microseconds: roundTrip(from, to) })),
  );
  return { ...rest, nodes, latency: { pairs } };
}

function savingOf({ nodes }: Snapshot, plan: Plan): number {
  const removed = nodesToRemove(plan);
  const priceOf = (some: Snapshot['nodes']): number =>
    sum(some.map(({ pricePerHour }) => Number(pricePerHour)));
  return (100 * priceOf(nodes.filter(({ name }) => removed.includes(name)))) / priceOf(nodes);
}

/** The movable workloads for which no remaining node of their own regions has room for one more pod. */
function withoutRoom({ nodes, workloads }: Snapshot, plan: Plan): number {
  const placed = new Map(plan.placement.map((each) => [each.workload, each.nodes]));
  const countOn = (node: string, { name }: Workload): number => placed.get(`default/${name}`)?.[node] ?? 0;
  const amounts = (given: Workload['requests']): number[] =>
    ['cpu', 'memory'].map((name) => Number.parseInt(`${given[name]}`, 10));
  const removed = nodesToRemove(plan);
  const kept = nodes
    .filter(({ name }) => !removed.includes(name))
    .map(({ name, location, allocatable }) => ({
      ...{ name, location: regionOf(location) },
      free: amounts(allocatable).map(
        (all, k) => all - sum(workloads.map((each) => countOn(name, each) * amounts(each.requests)[k])),
      ),
    }));
  return workloads.filter((workload) => {
    const own = kept.filter(({ name }) => countOn(name, workload) > 0).map(({ location }) => location);
    const fits = kept.some(
      ({ location, free }) =>
        own.includes(location) && amounts(workload.requests).every((amount, k) => amount <= free[k]),
    );
    return workload.movable !== false && !fits;
  }).length;
}

const heldIn = ({ holds }: Plan, strength: string): string[] =>
  holds?.workloads.flatMap((each) => (each.strength === strength ? each.workload : [])) ?? [];

async function cost(): Promise<void> {
  const options = {
    communicationPrice: PRICE,
    reserve: { rollouts: true, nodeLoss: values['node-loss'] },
  };
  await measure(inputOf('regions:9:1'), { ...options, holdLocations: true, workLimit: 200_000 });
  printRow('Input', 'Workloads', 'Without local room', 'Saving, %', 'CPU ratio', 'Limits', 'Unprotected');
  const [losses, ratios]: number[][] = [[], []];
  for (const name of names) {
    const snapshot = inputOf(name);
    const runs = [
      await measure(snapshot, options),
      await measure(snapshot, { ...options, holdLocations: true }),
    ];
    const savings = runs.map(({ plan }) => savingOf(snapshot, plan));
    const [ratio, { calls, holds }] = [runs[1].seconds / runs[0].seconds, runs[1].plan];
    losses.push(savings[0] - savings[1]);
    ratios.push(ratio);
    printRow(
      name,
      snapshot.workloads.length,
      runs.map(({ plan }) => withoutRoom(snapshot, plan)).join(' → '),
      savings.map((each) => each.toFixed(1)).join(' → '),
      ratio,
      calls.limited,
      holds?.unprotected.length ?? 0,
    );
  }
  console.log(
    `Medians: ${median(losses).toFixed(1)} points of saving, ${median(ratios).toFixed(2)} times the CPU`,
  );
}

async function releases(): Promise<void> {
  // These modules bundle the client when they load.
  const { Bed } = await import('../test/suites/cluster/bed.ts');
  const { holdAndRelease, quickRollouts } = await import('../test/suites/cluster/busy/holds.ts');
  const { Driver } = await import('../test/suites/cluster/busy/scenario.ts');
  const bed = new Bed();
  printRow(
    'Input',
    'Saving, %',
    'Required',
    'Preferred',
    'Limits',
    'Named',
    'Broken',
    'Broken, not named',
    'Stalled: required',
    'Stalled: other',
    'Pending after a loss',
  );
  try {
    for (const name of names) {
      const drawn = inputOf(name);
      const snapshot = {
        ...drawn,
        nodes: drawn.nodes.map((node) => ({ ...node, pricePerHour: `${node.pricePerHour}` })),
      };
      const flags = ['--communication-price', PRICE, '--nodes-per-slot', '100%'];
      const { plan, broken, stalled, stranded } = await bed.play(
        snapshot,
        (cluster) => holdAndRelease(new Driver(cluster), cluster.kubeconfig, snapshot, ...flags),
        quickRollouts,
      );
      const named = new Set(
        [...(plan.holds?.unprotected ?? []), ...(plan.network?.missed ?? [])].map(({ workloads }) =>
          workloads.join(' -> '),
        ),
      );
      const required = heldIn(plan, 'required');
      const blocked = stalled.filter((each) => required.includes(`default/${each}`)).length;
      printRow(
        name,
        savingOf(snapshot, plan).toFixed(1),
        required.length,
        heldIn(plan, 'preferred').length,
        plan.calls.limited,
        named.size,
        broken.map(({ length }) => length).join(', '),
        new Set(broken.flat()).difference(named).size,
        blocked,
        stalled.length - blocked,
        stranded,
      );
    }
  } finally {
    await bed.stop();
  }
}

const run = { cost, releases }[oneOf('part', part, ['cost', 'releases'] as const)];
await run();
