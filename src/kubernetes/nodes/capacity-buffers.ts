/** Room that an autoscaler keeps free for a CapacityBuffer. If a plan took it, the autoscaler would start a node. */

import type { Pod } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { mismatchOf } from '../../model/scheduling/node-selection.ts';
import type { PlannedPlaces } from '../../model/warnings/future-places.ts';
import type { AddOns } from '../input/add-ons.ts';
import { NO_AMOUNTS, ONE } from '../input/amounts.ts';
import type { Dump } from '../input/dump.ts';
import type { ClusterNode } from '../objects/node.ts';
import { claimed } from '../objects/node-pool.ts';
import { type ClusterPod, readPod } from '../objects/pod.ts';
import { Warnings } from '../warnings.ts';
import type { FuturePlaces } from './future-places.ts';
import type { Overhead } from './overhead.ts';

export interface Sources {
  readonly dump: Dump;
  readonly addOns: AddOns;
  readonly nodes: readonly ClusterNode[];
  /** The pods that are bound to a node. */
  readonly pods: readonly ClusterPod[];
  /** Names of the nodes that host a replica. */
  readonly occupied: ReadonlySet<string>;
  readonly planned?: PlannedPlaces | undefined;
  /** Whether a check or a run reads the cluster. */
  readonly isObserved?: boolean | undefined;
  /** Adds the devices that the pod of a template claims to its requests. */
  readonly counted: (pod: ClusterPod) => ClusterPod;
}

export type Objects = Pick<Sources, 'dump' | 'addOns'>;

/** By what the plan's moves do to a node. The plan's own places rank below zero, in the plan's order. */
const RANK = { untouched: 0, filled: 1, empty: 2 };

/**
 * Ranks nodes for the places of one subject, lowest first. A check or run of a plan keeps the plan's choice, which its
 * moves leave room for. Next come the nodes that they do not touch. Pods that had no place get none from the
 * room that the moves free, so those nodes rank as infinite.
 */
export function plannedRank({ planned, occupied }: Sources, subject: string): (node: string) => number {
  if (!planned) return () => RANK.untouched;
  const own = planned.held.find(([each]) => each === subject)?.[1] ?? [];
  const [filled, emptied] = [new Set(planned.filled), new Set(planned.emptied)];
  return (node) => {
    if (own.includes(node)) return own.indexOf(node) - own.length;
    if (planned.unplaced.includes(subject) && emptied.has(node)) return Infinity;
    if (emptied.has(node) || !occupied.has(node)) return RANK.empty;
    return filled.has(node) ? RANK.filled : RANK.untouched;
  };
}

/** Adds each buffer's pods to the overhead of few nodes: first those in use, and of those the roomiest. */
export function holdBuffers(
  sources: Sources,
  overhead: Overhead,
  warnings: Warnings,
  future: FuturePlaces,
): void {
  const { nodes, occupied, counted } = sources;
  const buffers = activeBuffers(sources);
  if (buffers.length === 0) return;
  const hosted = Map.groupBy([...sources.pods], ({ nodeName }) => nodeName);
  for (const { title, pod: stated, count } of buffers) {
    if (stated === undefined) warnings.add('buffer-unknown', title);
    if (stated === undefined) continue;
    const pod = counted(stated);
    const rank = plannedRank(sources, title);
    const places = nodes
      .filter(({ name }) => rank(name) < Infinity)
      .map((node) => ({ name: node.name, room: roomFor(pod, node, hosted.get(node.name) ?? []) }))
      .sort(
        (a, b) =>
          rank(a.name) - rank(b.name) ||
          Number(occupied.has(b.name)) - Number(occupied.has(a.name)) ||
          b.room - a.room,
      );
    let left = count;
    for (const { name: node, room } of places) {
      const taken = Array.from({ length: Math.min(left, room) }, () => pod);
      if (taken.length === 0) continue;
      left -= taken.length;
      hosted.set(node, [...(hosted.get(node) ?? []), ...taken]);
      for (const each of taken) overhead.add(node, each, NO_AMOUNTS);
      future.hold('capacity-buffer', title, node);
    }
    if (left > 0) future.lack(title);
  }
}

export function activeBuffers(
  objects: Objects,
): { title: string; pod: ClusterPod | undefined; count: number }[] {
  return objects.addOns
    .all('CapacityBuffer')
    .filter(isActive)
    .map((buffer) => {
      const { namespace = 'default', name } = recordAt(buffer, 'metadata');
      const title = `CapacityBuffer ${namespace}/${name}`.slice(0, 300);
      return { title, ...chunksOf(buffer, String(namespace), objects) };
    });
}

function isActive(buffer: JsonRecord): boolean {
  const { provisioningStrategy = 'active-capacity' } = recordAt(buffer, 'spec');
  return (
    String(provisioningStrategy).endsWith('active-capacity') &&
    !recordsIn(recordAt(buffer, 'status')['conditions']).some(
      ({ type, status }) => type === 'ReadyForProvisioning' && status === 'False',
    )
  );
}

/** The pod that a buffer holds room for, if its template is known, and how many of it. */
function chunksOf(
  buffer: JsonRecord,
  namespace: string,
  { dump, addOns }: Objects,
): { pod: ClusterPod | undefined; count: number } {
  const spec = recordAt(buffer, 'spec');
  const { kind, name } = recordAt(spec, 'scalableRef');
  const scaled = (['Deployment', 'ReplicaSet', 'StatefulSet', 'Job'] as const).find((each) => each === kind);
  const target = recordAt(
    scaled
      ? dump.find(scaled, namespace, String(name))?.claimed.raw
      : addOns.find('Rollout', namespace, name),
    'spec',
  );
  const holder = addOns.find('PodTemplate', namespace, recordAt(spec, 'podTemplateRef')['name']) ?? target;
  const share = Math.ceil((Number(spec['percentage'] ?? 0) * Number(target['replicas'] ?? 1)) / 100);
  const count = Number(
    recordAt(buffer, 'status')['replicas'] ?? Math.max(Number(spec['replicas'] ?? 0), share),
  );
  return { pod: podOfTemplate(holder, namespace), count: count || 0 };
}

/** The pod that an object's `template` describes, without its host ports. */
export function podOfTemplate(holder: JsonRecord, namespace: string): ClusterPod | undefined {
  const labels = recordAt(holder, 'template', 'metadata', 'labels');
  const template = { metadata: { labels }, spec: recordAt(holder, 'template', 'spec') };
  if (!('containers' in template.spec)) return undefined;
  const object = {
    kind: 'Pod',
    namespace,
    name: '',
    key: '',
    uid: undefined,
    claimed: claimed<Pod>(template, ''),
  } as const;
  return { ...(readPod(object, new Warnings()) as ClusterPod), hostPorts: [] };
}

/** More than any kubelet admits. */
const MAX_PODS = 1_000n;

/** How many copies of a pod fit beside the hosted ones. */
export function roomFor(
  { demands, requests }: ClusterPod,
  node: ClusterNode,
  hosted: readonly ClusterPod[],
): number {
  if (!node.ready || node.unschedulable || mismatchOf(demands, node)) return 0;
  const counts = [...requests]
    .filter(([, amount]) => amount > 0n)
    .map(([resource, amount]) => {
      const used = hosted.reduce((sum, pod) => sum + (pod.requests.get(resource) ?? 0n), 0n);
      return ((node.allocatable.get(resource) ?? 0n) - used) / amount;
    });
  const slots = (node.allocatable.get('pods') ?? 0n) / ONE - BigInt(hosted.length);
  return Math.max(0, Math.min(...[...counts, slots, MAX_PODS].map(Number)));
}
