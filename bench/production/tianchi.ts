/** Set B of Alibaba's 2018 scheduling contest, in its initial placement. */
import { sum } from '../../src/solver/core/sum.ts';
import { rowsOf } from './files.ts';
import {
  amountsOf,
  dnsName,
  inUse,
  machineOf,
  type Sample,
  type Service,
  serviceOf,
  type Trace,
} from './trace.ts';

/** `split` has one anti-affinity term for each pair of services, and not one for each service. */
type Variant = 'split' | 'no-rules' | 'peaks';

export function tianchi(sample: Sample, variant?: Variant): Trace {
  const services = new Map(
    rowsOf('production/tianchi-apps.csv').map((row) => [row[0], serviceIn(row, variant)]),
  );
  const machines = sample(rowsOf('production/tianchi-machines.csv')).map(([name, cores, memory, disk, p]) =>
    machineOf(name, Number(cores), Number(memory), {
      'ephemeral-storage': Number(disk),
      'example.com/p': Number(p),
    }),
  );
  const names = new Set(machines.map(({ name }) => name));
  for (const [, app, machine] of rowsOf('production/tianchi-instances.csv'))
    if (names.has(dnsName(machine))) services.get(app)?.hosts.push(dnsName(machine));
  for (const [a, b, most] of variant === 'no-rules' ? [] : rowsOf('production/tianchi-interference.csv')) {
    const [one, other] = [services.get(a), services.get(b)];
    if (one?.hosts.length && other?.hosts.length) addRule(one, other, Number(most), variant);
  }
  return inUse(machines, [...services.values()]);
}

/** Requests are the means of a day's usage. */
function serviceIn([name, cpu, memory, disk, p]: readonly string[], variant?: Variant): Service {
  const [cores, gibibytes] = [cpu, memory].map((curve) => curve.split('|').map(Number));
  const more = {
    'ephemeral-storage': Math.round(Number(disk)),
    ...(Number(p) > 0 && { 'example.com/p': Number(p) }),
  };
  return {
    ...serviceOf(name, sum(cores) / cores.length, sum(gibibytes) / gibibytes.length, more),
    ...(variant === 'peaks' && { peak: amountsOf(Math.max(...cores), Math.max(...gibibytes)) }),
  };
}

/** At most so many replicas of the other may run beside one. Between two services, Kubernetes can only say "none". */
function addRule(one: Service, other: Service, most: number, variant?: Variant): void {
  if (most > 0) {
    if (one === other && one.hosts.length > most + 1) one.mostPerMachine = most + 1;
  } else if (variant !== 'split') one.avoids = [[...one.avoids.flat(), other.name]];
  // Anti-affinity is symmetric, so the service with fewer terms takes it.
  else if (other.avoids.length < one.avoids.length) other.avoids.push([one.name]);
  else one.avoids.push([other.name]);
}
