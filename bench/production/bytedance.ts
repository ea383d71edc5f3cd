/** ByteDance's cluster M3, in its real placement. */
import { textOf } from './files.ts';
import { dnsName, machineOf, type Service, serviceOf, type Trace } from './trace.ts';

interface Published {
  ServiceList: { Service: string; RequestCPU: number; RequestMem: number; ContainerList: string[] }[];
  MachineList: { TotalCPU: number; TotalMem: number; InitialDeployingContainers: string[] }[];
  TrafficList: { Service1: string; Service2: string; Traffic: number }[];
}

/** The published amounts are normalized. These factors are ours. */
const SCALE = { cores: 12_500, gibibytes: 50_000, bytesPerSecond: 1e9 };

export function bytedance(): Trace {
  const published: Published = JSON.parse(textOf('production/bytedance-m3.json'));
  const owners = new Map<string, Service>();
  const services = published.ServiceList.map((each) => {
    const service = serviceOf(each.Service, each.RequestCPU * SCALE.cores, each.RequestMem * SCALE.gibibytes);
    for (const container of each.ContainerList) owners.set(container, service);
    return service;
  });
  const machines = published.MachineList.map((each, i) => {
    for (const container of each.InitialDeployingContainers) owners.get(container)?.hosts.push(`m-${i}`);
    return machineOf(`m-${i}`, each.TotalCPU * SCALE.cores, each.TotalMem * SCALE.gibibytes);
  });
  const calls = published.TrafficList.map((each) => ({
    from: dnsName(each.Service1),
    to: dnsName(each.Service2),
    stress: Math.ceil(each.Traffic * SCALE.bytesPerSecond),
  }));
  return { machines, services, calls };
}

/** Deals the machines into locations, between which traffic has a price. A caller uses the nearest callee. */
export function inLocations(
  { machines, services, calls = [] }: Trace,
  count: number,
  pricePerGB: string,
): Trace {
  const locations = Array.from({ length: count }, (_, i) => `z-${i}`);
  return {
    machines: machines.map((machine, i) => ({ ...machine, location: locations[i % count] })),
    services,
    calls: calls.map((call) => ({ ...call, reach: 'nearest' })),
    trafficPrices: locations.flatMap((from) =>
      locations.filter((to) => to !== from).map((to) => ({ from, to, pricePerGB })),
    ),
  };
}
