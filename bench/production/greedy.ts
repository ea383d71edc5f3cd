/**
 * The rival. It visits each machine once, lowest use per price first, and empties it if its pods, largest first, each
 * fit on the fullest machine that stays.
 */
import type { Move } from '../../src/model/plan.ts';
import { sum } from '../../src/solver/core/sum.ts';
import type { Machine, Service, Trace } from './trace.ts';

interface App {
  readonly service: Service;
  /** [resource] */
  readonly needs: readonly number[];
  readonly avoids: Set<App>;
  /** Whether it must stay on two machines, as under `keepSpread`. */
  readonly isSpread: boolean;
  readonly counts: Map<Host, number>;
}

interface Pod {
  readonly app: App;
  readonly replica: string;
  readonly from: string;
}

interface Host {
  readonly machine: Machine;
  /** [resource] */
  readonly size: readonly number[];
  readonly used: number[];
  readonly pods: Set<Pod>;
}

type Weigh = (amounts: readonly number[]) => number;

/** The moves, all of which fit in one slot. */
export function greedyDrain(trace: Trace): Move[] {
  const hosts = hostsOf(trace);
  // A resource weighs more the scarcer it is.
  const weights = hosts[0].size.map((_, k) => {
    const total = sum(hosts.map(({ size }) => size[k]));
    return (sum(hosts.map(({ used }) => used[k])) / total) ** 2 / total;
  });
  const weigh: Weigh = (amounts) => amounts.reduce((total, amount, k) => total + amount * weights[k], 0);
  const usePerPrice = ({ used, machine }: Host): number => weigh(used) / Number(machine.pricePerHour);
  const open = new Set(hosts);
  for (const host of hosts.toSorted((a, b) => usePerPrice(a) - usePerPrice(b))) {
    open.delete(host);
    if (!empty(host, open, weigh)) open.add(host);
  }
  return hosts.flatMap(({ machine: { name: to }, pods }) =>
    [...pods]
      .filter(({ from }) => from !== to)
      .map(
        ({ app, replica, from }): Move => ({
          workload: `default/${app.service.name}`,
          replica,
          from,
          to,
          mode: 'surge',
        }),
      ),
  );
}

function hostsOf({ machines, services }: Trace): Host[] {
  const resources = [...new Set(machines.flatMap(({ size }) => Object.keys(size)))];
  const hosts = new Map<string, Host>();
  for (const machine of machines) {
    const size = resources.map((name) => machine.size[name] ?? 0);
    hosts.set(machine.name, { machine, size, used: size.map(() => 0), pods: new Set() });
  }
  const apps = new Map<string, App>();
  for (const service of services) {
    const needs = resources.map((name) => Math.max(service.requests[name] ?? 0, service.peak?.[name] ?? 0));
    const app: App = {
      service,
      needs,
      avoids: new Set(),
      isSpread: new Set(service.hosts).size > 1,
      counts: new Map(),
    };
    apps.set(service.name, app);
    for (const [i, from] of service.hosts.toSorted().entries())
      book({ app, replica: `${service.name}-${i}`, from }, hosts.get(from) as Host, 1);
  }
  for (const app of apps.values())
    for (const other of app.service.avoids.flat().flatMap((name) => apps.get(name) ?? [])) {
      app.avoids.add(other);
      other.avoids.add(app);
    }
  return [...hosts.values()];
}

/** Moves all pods of the host, or none. */
function empty(host: Host, open: ReadonlySet<Host>, weigh: Weigh): boolean {
  const moved = new Map<Pod, Host>();
  for (const pod of [...host.pods].sort((a, b) => weigh(b.app.needs) - weigh(a.app.needs))) {
    book(pod, host, -1);
    let [fullest, least] = [host, Infinity];
    for (const target of open) {
      const free = weigh(target.size) - weigh(target.used);
      if (free < least && accepts(target, pod.app)) [fullest, least] = [target, free];
    }
    book(pod, fullest, 1);
    if (fullest === host) break;
    moved.set(pod, fullest);
  }
  if (host.pods.size === 0) return true;
  for (const [pod, target] of moved) {
    book(pod, target, -1);
    book(pod, host, 1);
  }
  return false;
}

function accepts(host: Host, { service, needs, avoids, isSpread, counts }: App): boolean {
  return (
    needs.every((need, k) => need === 0 || host.used[k] + need <= host.size[k]) &&
    service.role === host.machine.role &&
    (counts.get(host) ?? 0) < (service.mostPerMachine ?? Infinity) &&
    !(isSpread && counts.size === 1 && counts.has(host)) &&
    host.pods.values().every(({ app }) => !avoids.has(app))
  );
}

function book(pod: Pod, host: Host, by: 1 | -1): void {
  const { needs, counts } = pod.app;
  for (const [k, need] of needs.entries()) host.used[k] += by * need;
  counts.set(host, (counts.get(host) ?? 0) + by);
  if (counts.get(host) === 0) counts.delete(host);
  if (by > 0) host.pods.add(pod);
  else host.pods.delete(pod);
}
