/** Up to version 0.16, facts were entries of `warnings`, with their nodes in `workloads` and a label in `cause`. */

import type { Balancer, Facts, NamedNodes, NodeNeed } from '../snapshot/facts.ts';
import type { Snapshot } from '../snapshot.ts';

type Warning = NonNullable<Snapshot['warnings']>[number];

const NEEDS: ReadonlyMap<string, NodeNeed['kind']> = new Map([
  ['ingress-nodes', 'ingress'],
  ['storage-nodes', 'storage'],
  ['autoscaler-node', 'autoscaler'],
  ['tainted-pool', 'tainted-pool'],
  ['region-worker', 'region-worker'],
]);

/** The codes of the entries that listed nodes. People never saw them. */
const ON_NODES: ReadonlySet<string> = new Set([
  ...NEEDS.keys(),
  ...['entry-nodes', 'chosen-entry-nodes', 'local-service', 'daemon-nodes', 'full-groups', 'broken-nodes'],
  ...['guessed-nodes', 'flat-rate-nodes', 'cloud-nodes'],
]);

/** The codes of the entries whose sentences now follow from the facts. */
const WORDED = ['missed-targets', 'other-targets', 'faults-ignored', 'resizes-ignored', 'empty-dir-policy'];

const OF_FUTURE_PODS = ['capacity-buffer', 'cron-job', 'device-claims', 'scaled-to-zero'];

/** Whether a fact takes the warning's place in a snapshot. */
export function isEncodedFact({ code }: Warning): boolean {
  return ON_NODES.has(code) || WORDED.includes(code);
}

/** The facts in the warnings of a snapshot, or of the plan that repeats them. */
export function factsIn(warnings: readonly Warning[]): Facts {
  const byCause = Map.groupBy(warnings, ({ code, cause = code }) => (ON_NODES.has(code) ? code : cause));
  const all = (cause: string): Warning[] => (byCause.get(cause) ?? []).filter(({ omitted }) => !omitted);
  const sets = (code: string): NamedNodes[] =>
    all(code).map(({ subject, workloads: nodes = [] }) => ({ subject, nodes }));
  const nodesOf = (code: string): string[] => sets(code).flatMap(({ nodes }) => nodes);
  const [missed] = all('missed-targets');
  const [floorMicroseconds = 0, leastGainMicroseconds = 0] =
    missed?.subject.split(' ').map((text) => Math.max(0, Number(text) || 0)) ?? [];
  return {
    needs: [...NEEDS].flatMap(([code, kind]) => all(code).map((warning) => needOf(kind, warning))),
    balancers: all('entry-nodes').map((entry) => balancerOf(entry, all('local-service'))),
    replaceableNodes: nodesOf('chosen-entry-nodes'),
    daemons: sets('daemon-nodes'),
    broken: sets('broken-nodes'),
    fullGroupNodes: nodesOf('full-groups'),
    flatRateNodes: nodesOf('flat-rate-nodes'),
    guessedNodes: nodesOf('guessed-nodes'),
    cloudNodes: nodesOf('cloud-nodes'),
    emptyDirWorkloads: all('empty-dir').map(({ subject }) => subject),
    keepsEmptyDirs: byCause.has('empty-dir-policy'),
    futurePods: OF_FUTURE_PODS.flatMap(all).flatMap(placesOf),
    unplacedOwners: all('no-future-room').map(({ subject }) => subject),
    ignoresFaults: byCause.has('faults-ignored'),
    ignoresResizes: byCause.has('resizes-ignored'),
    readsUsage: byCause.has('usage'),
    targets: missed && {
      missed: missed.workloads ?? [],
      others: all('other-targets').at(0)?.workloads,
      floorMicroseconds,
      leastGainMicroseconds,
    },
    partialDump: byCause.has('partial-dump'),
    rightSized: byCause.has('right-sized'),
    whatIf: byCause.has('what-if'),
  };
}

function needOf(kind: NodeNeed['kind'], { subject, workloads: nodes = [], cause: label }: Warning): NodeNeed {
  if (kind !== 'ingress') return { kind, subject, nodes };
  const exact = subject === 'EgressIP' ? 'egress' : subject.startsWith('Service ') ? 'service' : kind;
  return { kind: exact, subject, nodes, label: exact === kind ? undefined : label };
}

/** A number in `cause` joined a load balancer with its local Services. A plus after it meant that new nodes join. */
function balancerOf({ subject, workloads: nodes = [], cause }: Warning, local: readonly Warning[]): Balancer {
  const localServices = local
    .filter((each) => each.cause === cause)
    .map((each) => ({ subject: each.subject, workloads: each.workloads ?? [] }));
  return {
    subject,
    nodes,
    takesNewNodes: cause?.endsWith('+'),
    ...(localServices.length > 0 && { localServices }),
  };
}

/** The nodes stood in the message, as a list that followed the subject. */
function placesOf({ subject, message }: Warning): NamedNodes[] {
  const list = /^ \((.+?)(?: and \d+ more)?\):/.exec(message.slice(subject.length));
  return list ? [{ subject, nodes: list[1].split(', ') }] : [];
}
