import { routesOf } from '../network/call-delay.ts';
import { locationOf } from '../network/latency-table.ts';
import { resourceUnits } from '../quantity.ts';
import { countsOf } from '../snapshot/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';
import { once } from '../values/memoized.ts';

/** Whether a call may send traffic between two locations today, in either direction. */
export function linksInUse(snapshot: Snapshot): (one: string, other: string) => boolean {
  const links = once((): Set<string> => {
    const locations = new Map(snapshot.nodes.map((node) => [node.name, locationOf(node)]));
    const hosts = new Map(
      snapshot.workloads.map((each) => [
        workloadKey(each),
        new Set(Array.from(countsOf(each).keys(), (node) => locations.get(node))),
      ]),
    );
    const routeOf = routesOf(snapshot);
    const found = new Set<string>();
    for (const call of snapshot.calls ?? []) {
      if (resourceUnits('stress', call.stress ?? 0) === 0n) continue;
      const callees = hosts.get(refKey(call.to)) ?? new Set();
      const callers = hosts.get(refKey(call.from)) ?? new Set();
      for (const caller of routeOf(call) === 'all' ? callers : callers.difference(callees))
        for (const callee of callees) found.add(`${caller} ${callee}`).add(`${callee} ${caller}`);
    }
    return found;
  });
  return (one, other) => links().has(`${one} ${other}`);
}
