import type { Options } from '../../src/model/options.ts';
import type { Node, Snapshot, Workload } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

const ZONE = 'topology.kubernetes.io/zone';
const REGION = 'topology.kubernetes.io/region';

/** Each place with the region that its labels would state. */
const PLACES = [
  [
    { location: 'eu-west-1a', is: 'eu-west-1' },
    { location: 'eu-west-1b', is: 'eu-west-1' },
    { location: 'us-east-1a', is: 'us-east-1' },
  ],
  [
    { location: 'europe-west4-a', is: 'europe-west4' },
    { location: 'westeurope-1', is: 'westeurope' },
    { location: 'basement', is: undefined },
  ],
  [
    { location: 'Hall-1', region: 'North', is: 'North' },
    { location: 'Hall-2', region: 'North', is: 'North' },
    { location: 'fra-a', is: undefined },
  ],
];

type Request = { snapshot: Snapshot; options: Options };

/** A small request with rules about zones and regions: as a person writes it, and with its places spelled out as labels. */
export function locatedTwins(seed: number): { written: Request; labelled: Request } {
  const draw = random(seed);
  const places = draw.pick(PLACES);
  const located = <Member extends object>(member: Member, place = draw.pick(places)) => {
    const { is, ...fields } = place;
    const labels = { [ZONE]: place.location, ...(is && { [REGION]: is }) };
    const labelled = { ...member, ...fields, labels };
    return { labelled, written: draw.chance(0.2) ? labelled : { ...member, ...fields } };
  };
  const machine = () => ({ pricePerHour: draw.int(1, 4) / 10, allocatable: { cpu: draw.int(4, 6) } });
  const nodes = Array.from({ length: draw.int(3, 5) }, (_, n) =>
    located<Node>({ name: `n${n}`, ...machine() }, places[n]),
  );
  const pools = Array.from({ length: draw.int(0, 2) }, (_, p) =>
    located({ name: `pool${p}`, count: 2, ...machine() }),
  );
  const selector = (): Record<string, string> => {
    const { location, is } = draw.pick(places);
    return is && draw.chance(0.4) ? { [REGION]: is } : { [ZONE]: location };
  };
  const rules = (name: string): Partial<Workload> => {
    const term = {
      topologyKey: draw.pick([ZONE, ZONE, REGION]),
      labelSelector: { matchLabels: { app: draw.pick([name, name, 'w0']) } },
    };
    const required = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    const [[key, value]] = Object.entries(selector());
    const matchExpressions = [{ key, operator: draw.pick(['In', 'NotIn'] as const), values: [value] }];
    const terms = { nodeSelectorTerms: [{ matchExpressions }] };
    const whenUnsatisfiable = draw.pick(['DoNotSchedule', 'DoNotSchedule', 'ScheduleAnyway'] as const);
    return draw.pick<Partial<Workload>>([
      {},
      { nodeSelector: selector() },
      { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } },
      { affinity: { podAntiAffinity: required } },
      { affinity: { podAffinity: required } },
      { topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable }] },
    ]);
  };
  const workloads = Array.from({ length: draw.int(2, 4) }, (_, w): Workload => {
    const hosts = draw.shuffled(nodes).slice(0, draw.int(w === 0 ? 1 : 0, 3));
    return {
      name: `w${w}`,
      labels: { app: `w${w}` },
      requests: { cpu: 1 },
      replicas: Object.fromEntries(hosts.map(({ written }) => [written.name, 1])),
      pending: hosts.length === 0 || draw.chance(0.25) ? draw.int(1, 3) : 0,
      ...rules(`w${w}`),
    };
  });
  const calls = draw.chance(0.3) ? { calls: [{ from: 'w0', to: 'w1', stress: '100k' }] } : {};
  const inUse = { [ZONE]: places[0].location };
  const goal = draw.pick<Options>([
    {},
    {},
    { makeRoom: true },
    { makeRoom: true },
    { repair: true },
    { rebalance: true },
    { drain: { nodes: [], selector: inUse } },
    { evacuate: { nodes: ['n1'] } },
    { reserve: { rollouts: true, nodeLoss: true } },
    { pools: [{ name: 'first', selector: inUse, minimum: 1 }] },
  ]);
  const request = (form: 'written' | 'labelled'): Request => ({
    snapshot: { nodes: nodes.map((node) => node[form]), workloads, ...calls },
    options: { ...goal, workLimit: 3_000, openable: pools.map((pool) => pool[form]) },
  });
  return { written: request('written'), labelled: request('labelled') };
}
