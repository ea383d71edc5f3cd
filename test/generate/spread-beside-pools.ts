import { type Request, service, ZONE } from './zoned-regions.ts';

/** Two spread replicas on expensive nodes. Their zones offer cheap ones, and a third zone offers only expensive ones. */
export function spreadBesidePools(): Request {
  const inZone = (zone: string, pricePerHour: number) => ({
    pricePerHour,
    allocatable: { cpu: 4, memory: '4Gi' },
    labels: { [ZONE]: zone },
  });
  const web = service('web', { cpu: 1000, memory: 100 }, [], { apart: false, spread: true });
  return {
    snapshot: {
      nodes: ['a', 'b'].map((zone) => ({ name: `${zone}-1`, ...inZone(zone, 5) })),
      workloads: [{ ...web, replicas: { 'a-1': 1, 'b-1': 1 } }],
    },
    options: {
      openable: Object.entries({ a: 1, b: 1, far: 9 }).map(([name, price]) => ({
        name,
        count: 1,
        ...inZone(name, price),
      })),
    },
  };
}
