/** A converted cluster knows its DaemonSets. Those that calls or paths name become externals. */
import { callEnds } from '../model/network/externals.ts';
import { type Call, refKey, type Snapshot } from '../model/snapshot.ts';

/** `callEnds`, and the DaemonSets that may become externals. */
export function possibleEnds(snapshot: Snapshot): Set<string> {
  return callEnds(snapshot).union(new Set(snapshot.alternatives?.daemons?.map(({ name }) => refKey(name))));
}

/** Applying this twice changes nothing. */
export function withCalledDaemons(snapshot: Snapshot): Snapshot {
  const { calls, paths = [], externals = [], alternatives, nodes: all } = snapshot;
  if (!alternatives?.daemons || (!calls && paths.length === 0)) return snapshot;
  const refs = [
    ...(calls ?? []).flatMap(({ from, to }) => [from, to]),
    ...paths.flatMap(({ workloads }) => workloads),
  ];
  const named = new Set(refs.map((ref) => refKey(ref))).difference(
    callEnds({ ...snapshot, externals: externals.filter(({ locations }) => locations) }),
  );
  const daemons = new Map(
    alternatives.daemons.flatMap((each) => (named.has(refKey(each.name)) ? [[refKey(each.name), each]] : [])),
  );
  if (daemons.size === 0) return snapshot;
  const routed = (call: Call): Call =>
    daemons.get(refKey(call.to))?.isLocal ? { ...call, reach: call.reach ?? 'nearest' } : call;
  return {
    ...snapshot,
    ...(calls && { calls: calls.map(routed) }),
    externals: [
      ...externals.filter(({ name }) => !daemons.has(refKey(name))),
      ...Array.from(daemons, ([name, { nodes = all.map((node) => node.name) }]) => ({ name, nodes })),
    ],
  };
}
