/** Dumps of small clusters in the large clouds, and price sheets for their machines. */
import { random } from '../../generate/random.ts';
import { budget, deployment, list, node, statefulSet } from '../../unit/kubernetes/objects.ts';

const ZONE = 'topology.kubernetes.io/zone';

interface Machine {
  readonly type: string;
  readonly cores: number;
  /** USD an hour. */
  readonly price: number;
}

const PLATFORMS = [
  {
    name: 'eks',
    provider: 'aws://',
    region: 'us-east-1',
    zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'],
    poolLabel: 'eks.amazonaws.com/nodegroup',
    machines: [
      { type: 'm5.xlarge', cores: 4, price: 0.192 },
      { type: 'm5.8xlarge', cores: 32, price: 1.536 },
    ],
  },
  {
    name: 'gke',
    provider: 'gce://',
    region: 'europe-west3',
    zones: ['europe-west3-a', 'europe-west3-b', 'europe-west3-c'],
    poolLabel: 'cloud.google.com/gke-nodepool',
    machines: [
      { type: 'e2-standard-4', cores: 4, price: 0.173 },
      { type: 'n2-standard-8', cores: 8, price: 0.5 },
    ],
  },
  {
    name: 'aks',
    provider: 'azure://',
    region: 'westeurope',
    zones: ['westeurope-1', 'westeurope-2', 'westeurope-3'],
    poolLabel: 'kubernetes.azure.com/agentpool',
    machines: [
      { type: 'Standard_D4s_v5', cores: 4, price: 0.23 },
      { type: 'Standard_D8s_v5', cores: 8, price: 0.46 },
    ],
  },
];
/** Each platform gets these numbers of zones in turn. */
const ZONE_COUNTS = [3, 2, 1];

export function drawDump(seed: number): { name: string; dump: object; machines: readonly Machine[] } {
  const draw = random(seed + 48_000_001);
  const { name, provider, region, zones, poolLabel, machines } = PLATFORMS[seed % PLATFORMS.length];
  const zoneCount = ZONE_COUNTS[Math.floor(seed / PLATFORMS.length) % ZONE_COUNTS.length];
  const hosts = Array.from({ length: draw.int(5, 7) }, (_, index) => ({
    name: `node-${index}`,
    zone: zones[index % zoneCount],
    ...machines[Number(draw.chance(0.3))],
  }));
  const objects = hosts.map((host) =>
    node(
      host.name,
      { cpu: `${host.cores * 980}m`, memory: `${host.cores * 3700}Mi` },
      {
        labels: {
          [ZONE]: host.zone,
          [poolLabel]: `pool-${host.cores}`,
          'kubernetes.io/hostname': host.name,
          'topology.kubernetes.io/region': region,
          'node.kubernetes.io/instance-type': host.type,
        },
        spec: { providerID: `${provider}/${host.zone}/${host.name}` },
      },
    ),
  );
  for (const app of ['web', 'api', 'cart', 'search', 'mail', 'db']) {
    const on = draw.shuffled(hosts).slice(0, draw.int(1, 3));
    const names = on.map((host) => host.name);
    const selector = { matchLabels: { app } };
    const requests = { cpu: `${100 * draw.int(1, 6)}m`, memory: `${256 * draw.int(1, 8)}Mi` };
    const spread = {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: selector,
    };
    const spec = {
      containers: [{ name: 'main', resources: { requests } }],
      ...(draw.chance(0.2) && { topologySpreadConstraints: [spread] }),
      ...(draw.chance(0.15) && { volumes: [{ name: draw.pick(['tmp', 'data']), emptyDir: {} }] }),
    };
    const hasVolumes = app === 'db' && draw.chance(0.5);
    objects.push(
      ...(hasVolumes
        ? statefulSet(app, names, { spec, zones: on.map(({ zone }) => zone) })
        : deployment(app, names, { spec })),
    );
    if (on.length > 1 && draw.chance(0.4)) objects.push(budget(app, { maxUnavailable: 1, selector }, 'shop'));
  }
  return { name: `dump-${name}-${zoneCount}-${seed}`, dump: list(objects), machines };
}

/** Each layout has its header, and writes the row of a type from its hourly price in USD. */
const LAYOUTS: Record<string, [header: string, row: (type: string, price: number) => string]> = {
  hourly: ['Instance type,Price per hour (USD)', (type, price) => `${type},${price.toFixed(4)}`],
  'no-period': ['Instance type,Price', (type, price) => `${type},${price.toFixed(4)}`],
  monthly: ['Instance type,Price per month (USD)', (type, price) => `${type},${(730 * price).toFixed(2)}`],
  semicolons: [
    'Instance type;Price per hour (EUR)',
    (type, price) => `${type};${price.toFixed(4).replace('.', ',')}`,
  ],
  yen: ['Instance type,Price (JPY)', (type, price) => `${type},${(150 * price).toFixed(1)}`],
  unit: ['Instance Type,Price,Unit', (type, price) => `${type},${price.toFixed(4)},Hrs`],
  symbols: ['Name,On-Demand hourly rate', (type, price) => `${type},$${price.toFixed(4)}`],
};

export function drawPriceSheet(seed: number, machines: readonly Machine[]): { name: string; text: string } {
  const layouts = Object.entries(LAYOUTS);
  const [layout, [header, row]] = layouts[seed % layouts.length];
  const discount = random(seed + 49_000_001).uniform(0.7, 1);
  const rows = machines.map(({ type, price }) => row(type, price * discount));
  return { name: `sheet-${layout}-${seed}`, text: `${[header, ...rows].join('\n')}\n` };
}
