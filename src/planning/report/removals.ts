/** Says who removes the nodes of a plan, and which daemons go with them. */

import { groupOfNode } from '../../kubernetes/nodes/group-templates.ts';
import { NODE_POOL } from '../../kubernetes/objects/node-pool.ts';
import { inForce, targetNodes } from '../../model/options/in-force.ts';
import { nodesToRemove } from '../../model/plan/removable.ts';
import type { Plan } from '../../model/plan.ts';
import { retentions } from '../../model/scheduling/retentions.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import { someOf } from '../../model/values/prose.ts';
import type { OwnWarning } from './format.ts';
import { warningFor } from './warning-text.ts';
import { sumOfPrices } from './wording.ts';

export function removerIn(snapshot: Snapshot): (node: Node) => 'karpenter' | 'cluster-autoscaler' | 'user' {
  const managed = new Set(snapshot.facts?.fullGroupNodes).union(new Set(snapshot.alternatives?.autoscaled));
  return ({ name, labels = {} }) => {
    if (!managed.has(name)) return 'user';
    return NODE_POOL in labels ? 'karpenter' : 'cluster-autoscaler';
  };
}

export function removalWarnings(snapshot: Snapshot, plan: Plan): OwnWarning[] {
  const removed = new Set(nodesToRemove(plan));
  return removed.size > 0
    ? [
        ...untestedDevices(snapshot, removed),
        ...lostDaemons(snapshot, plan, removed),
        ...byHand(snapshot, plan, removed),
      ]
    : [];
}

function untestedDevices({ facts }: Snapshot, removed: ReadonlySet<string>): OwnWarning[] {
  const gone = facts?.untestedDevices?.filter((name) => removed.has(name)) ?? [];
  if (gone.length === 0) return [];
  const subject = someOf(gone, 30);
  const message = `Restow cannot tell whether enough devices remain without ${subject}, because it cannot count all claims and devices. A rollout or an outage may leave pods Pending.`;
  return [{ code: 'untested-devices', subject, message }];
}

function lostDaemons(snapshot: Snapshot, plan: Plan, removed: ReadonlySet<string>): OwnWarning[] {
  const lost = (snapshot.facts?.daemons ?? []).filter(({ nodes: hosts }) =>
    hosts.every((name) => removed.has(name)),
  );
  if (lost.length === 0) return [];
  const { nodes } = inForce(snapshot, plan.options, targetNodes(plan));
  const groups = new Map(
    nodes.map(({ name, labels = {} }) => [name, groupOfNode({ labels: new Map(Object.entries(labels)) })]),
  );
  // A new node runs the daemons of its group.
  const renewed = new Set(plan.opened?.map(({ node }) => groups.get(node)).filter(Boolean));
  return lost
    .filter(({ nodes: hosts }) => !hosts.some((name) => renewed.has(groups.get(name))))
    .map(({ subject, nodes: hosts }) => ({
      code: 'last-daemon-pod',
      subject,
      message: `DaemonSet ${subject} loses its last pod with ${someOf(hosts, 30)}.`,
    }));
}

/** Beside an autoscaler, a reader expects every emptied node to go by itself. */
function byHand(snapshot: Snapshot, { options }: Plan, removed: ReadonlySet<string>): OwnWarning[] {
  const removerOf = removerIn(snapshot);
  const fixed = snapshot.nodes.filter((node) => removerOf(node) === 'user');
  const chosen = fixed.filter(({ name }) => !options.drain?.nodes.includes(name));
  const manual = chosen.filter(({ name }) => removed.has(name));
  if (manual.length === 0 || fixed.length === snapshot.nodes.length) return [];
  const total = sumOfPrices(snapshot.nodes.filter(({ name }) => removed.has(name)));
  const retained = retentions(snapshot);
  // The advice replaces any earlier `--keep`, and must leave the next plan no other fixed node to empty.
  const keep = new Set([...chosen.map(({ name }) => name), ...(options.keep?.nodes ?? [])]);
  return [
    warningFor(undefined, {
      code: 'manual-removal',
      subject: someOf(
        manual.map(({ name }) => name),
        30,
      ),
      keep: [...keep].filter((name) => !retained.has(name)).sort(),
      ...(total > 0n && {
        figures: { percent: Math.round(Number((1000n * sumOfPrices(manual)) / total) / 10) },
      }),
    }),
  ];
}
