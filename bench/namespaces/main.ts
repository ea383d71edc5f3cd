/** `npm run bench -- namespaces [-- SEED]`: measurement accuracy, and cost plans and the four policies on real packets. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { random } from '../../src/workloads/random.ts';
import { enterSandbox } from '../../test/suites/packets/sandbox.ts';
import { createHosts, quantile } from '../../test/suites/packets/testbed.ts';
import { PARAMETERS } from '../case-study/parameters.ts';
import { type Call, requestTypes } from '../case-study/requests.ts';
import { queueOf, respond } from '../case-study/response.ts';
import type { Placement } from '../case-study/scheduler.ts';
import { measureDelays, shapeAndMeasure } from './accuracy.ts';
import { Application, edgesOf, planPlacement, priceOf } from './application.ts';
import { type Point, plot } from './plot.ts';

const NODES = 9;
const REQUESTS = 200;
const PLACEMENTS = 3;
const TARGET_MS = 60;
const POLICIES = ['call-graph-aware', 'latency-aware', 'bandwidth-aware', 'hybrid'];
/** The flags of each plan. `spread` is the start, and `without calls` is planned from a snapshot that has none. */
const SCHEMES: Record<string, string[] | 'offered' | undefined> = {
  spread: undefined,
  'without calls': [],
  default: [],
  offered: 'offered',
  keepLatency: ['--keep-latency'],
  ...Object.fromEntries(POLICIES.map((name) => [name, ['--strategy', name]])),
};
const MIX = { 'read-home-timeline': 0.5, 'read-user-timeline': 0.5 };

enterSandbox();
const seed = Number(process.argv[2] ?? 1);
const generator = random(seed);
const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
const types = requestTypes(PARAMETERS);
const reads = [types['read-home-timeline'], types['read-user-timeline']];
const drawCalls = (call: Call): Call => ({
  ...call,
  stages: call.stages.map((stage) => stage.filter(({ share }) => generator.chance(share)).map(drawCalls)),
});
const requests = Array.from({ length: REQUESTS }, (_, i) => drawCalls(reads[i % reads.length]));
const services = [...new Set(reads.flatMap(edgesOf).flatMap(({ from, to }) => [from, to]))];
const spreads = Array.from({ length: PLACEMENTS }, (): Placement => {
  const free = [...Array(NODES).keys()];
  return new Map(services.map((service) => [service, free.splice(free.indexOf(generator.pick(free)), 1)]));
});

const all = createHosts(NODES + 1);
const hosts = all.slice(0, NODES);
const originalRules = hosts.map((host) => host.rules());
const probes = await Promise.all(all.map((host) => host.probe(all)));
const application = new Application(hosts);
await application.place(spreads[0]);
console.log(
  `Healthy links: mean ${mean(await application.load(requests)).toFixed(1)} ms; target ${TARGET_MS} ms`,
);

// Bandwidth comes first: wirefilter copies packets in user space, and would be the bottleneck.
const shaped = await shapeAndMeasure(hosts, all[NODES], () => Math.round(generator.uniform(20, 200)));
const linkDelays = hosts.map(() => Math.round(generator.uniform(2, 10)));
await Promise.all(hosts.map((host, i) => host.delay(linkDelays[i])));
const network = { ...shaped, ...(await measureDelays(hosts, probes.slice(0, NODES))) };
console.log(`Load average: ${loadavg()[0]}`);

const delays = Float64Array.from(
  hosts.flatMap((a) =>
    hosts.map((b) =>
      a === b
        ? 0
        : Number(
            network.latency?.pairs.find(({ from, to }) => from === a.name && to === b.name)?.microseconds,
          ) / 2000,
    ),
  ),
);
const queues = hosts.map(() => queueOf(0, 0, PARAMETERS));
const points: Point[] = [];
console.log('| Placement | Bill | Mean | p99 | Simulated mean | Simulated p99 | Target met |');
for (const [scheme, flags] of Object.entries(SCHEMES)) {
  const bills: number[] = [];
  const times: Record<'measured' | 'simulated', number[][]> = { measured: [], simulated: [] };
  for (const spread of spreads) {
    const placement = flags
      ? await planPlacement(flags, hosts, spread, scheme === 'without calls' ? [] : requests, network)
      : spread;
    bills.push([...new Set([...placement.values()].flat())].reduce((sum, node) => sum + priceOf(node), 0));
    await application.place(placement);
    times.measured.push(await application.load(requests));
    times.simulated.push([
      ...respond(random(seed), 10_000, MIX, types, { placement, delays, queues }, PARAMETERS),
    ]);
  }
  const row = Object.entries(times).flatMap(([source, runs]) => [
    { scheme, source, statistic: 'mean', milliseconds: mean(runs.flat()) },
    { scheme, source, statistic: 'p99', milliseconds: quantile(runs.flat(), 0.99) },
  ]);
  points.push(...row);
  const met = times.measured.filter((run) => mean(run) <= TARGET_MS).length;
  console.log(
    `| ${scheme} | ${mean(bills).toFixed(3)} | ${row.map(({ milliseconds }) => milliseconds.toFixed(0)).join(' | ')} | ${met} of ${PLACEMENTS} |`,
  );
}
const plotFolder = join(import.meta.dirname, '../../.tmp');
mkdirSync(plotFolder, { recursive: true });
writeFileSync(join(plotFolder, 'network.svg'), await plot(points));
await Promise.all(hosts.map((host) => host.network('clear').output()));
console.log(
  `Restored by clear: ${hosts.filter((host, i) => host.rules() === originalRules[i]).length} of ${NODES}; load average ${loadavg()[0]}`,
);
process.exit(0);
