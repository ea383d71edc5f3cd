/** Reads the state of a modelled cluster from its pods and nodes. */

import { gunzipSync } from 'node:zlib';
import type { ConfigMap, Pod } from 'kubernetes-types/core/v1';
import { partsIn } from '../../../../client/execute/journal/parts.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { appOf, isUnschedulable } from '../cluster.ts';
import { allowedZones, fits } from '../ordinary/placement.ts';
import type { Scene } from '../rules/scene.ts';
import { MILLICORES } from './draw.ts';
import { CALLS } from './network.ts';

/** The nodes of each workload's pods. */
export type Placement = Readonly<Record<string, readonly string[]>>;

export interface State {
  readonly placed: Placement;
  /** The share of each of `CALLS` that crosses zones. */
  readonly crossing: readonly number[];
  readonly hasRun: boolean;
  readonly nodes: string;
  readonly inUse: string;
  readonly cordoned: string;
  /** The working nodes with a terminating pod. */
  readonly stopping: readonly string[];
  readonly copies: number;
  /** The Deployments that Restow has scaled up. */
  readonly surged: readonly string[];
  /** Whether the pods of failed nodes fit only if a cordoned node stays. */
  readonly needsCordoned: boolean;
}

export function isReplacement({ metadata }: Pod): boolean {
  return metadata?.annotations?.['restow.dev/move'] !== undefined;
}

export function isCopy({ site }: Scene, pod: Pod): boolean {
  return (
    site.cluster.apps.get(appOf(pod))?.kind === 'Deployment' &&
    !pod.metadata?.labels?.['pod-template-hash'] &&
    pod.metadata?.ownerReferences !== undefined
  );
}

export function placementOf(scene: Scene): Placement {
  const hostsOf = (name: string): string[] =>
    scene.site
      .podsOf(name)
      .flatMap((pod) => (isCopy(scene, pod) ? [] : (pod.spec?.nodeName ?? [])))
      .sort();
  const apps = scene.site.cluster.apps.values().filter(({ kind }) => kind !== 'DaemonSet');
  return Object.fromEntries(apps.map(({ name }) => [name, hostsOf(name)]));
}

export function requestedOn({ site }: Scene, node: string): number {
  return site.appsOn(node).reduce((sum, name) => sum + (site.cluster.apps.get(name)?.cpu ?? 0), 0);
}

export function crossingOf(scene: Scene): number[] {
  const placed = placementOf(scene);
  const zonesOf = (name: string) =>
    (placed[name] ?? []).map((node) => scene.site.cluster.machines.get(node)?.zone);
  return CALLS.map(([from, to]) => {
    const pairs = zonesOf(from).flatMap((a) => zonesOf(to).map((b) => a !== b));
    return pairs.filter(Boolean).length / (pairs.length || 1);
  });
}

/** Tries every assignment. */
function allFit([size, ...rest]: readonly number[], free: readonly number[]): boolean {
  return (
    size === undefined ||
    free.some(
      (left, i) => left >= size && free.indexOf(left) === i && allFit(rest, free.with(i, left - size)),
    )
  );
}

function needsCordoned(scene: Scene): boolean {
  const { site } = scene;
  const { cluster } = site;
  const sizes = cluster.pods
    .filter(({ spec }) => !spec?.nodeName || cluster.down.has(spec.nodeName))
    .flatMap((pod) => cluster.apps.get(appOf(pod)) ?? [])
    .flatMap(({ kind, cpu }) => (kind === 'Pod' ? [] : cpu))
    .sort((a, b) => b - a);
  const usable = [...site.nodes()].filter((name) => !cluster.down.has(name));
  const fitOn = (names: string[]) =>
    allFit(
      sizes,
      names.map((name) => MILLICORES - requestedOn(scene, name)),
    );
  return (
    cluster.down.size > 0 && fitOn(usable) && !fitOn(usable.filter((name) => !site.cordoned.includes(name)))
  );
}

/** The working nodes that Restow has emptied and keeps cordoned, although a Pending pod fits there. */
export function withheldNodes({ site }: Scene): string[] {
  const { hosts, pods, apps, down } = site.cluster;
  const pending = pods.filter(isUnschedulable).flatMap((pod) => apps.get(appOf(pod)) ?? []);
  const closed = site.nodes(
    ({ metadata, spec }) =>
      metadata?.labels?.['restow.dev/emptied'] && spec?.unschedulable && !spec.taints?.length,
  );
  return hosts
    .filter(({ name }) => closed.includes(name) && !down.has(name))
    .filter((host) =>
      pending.some((app) => app.hasClaim !== true && fits({ app }, host, allowedZones({ app }, hosts))),
    )
    .map(({ name }) => name);
}

export interface UnderWay {
  readonly nodes: readonly string[];
  readonly apps: readonly string[];
}

function journalOf({ site }: Scene): ConfigMap['data'] {
  return site.store.all<ConfigMap>('configmaps').find(({ metadata }) => metadata?.name === 'restow-run')
    ?.data;
}

function runSpecOf(scene: Scene): { slots: Plan['slots']; approval?: { drain: string[] } } {
  const stored = journalOf(scene)?.['commission'] ?? '';
  const parts = partsIn(stored);
  const textOf = (name: string): string | undefined =>
    scene.site.store.named<ConfigMap>({ kind: 'ConfigMap', metadata: { namespace: 'restow-system', name } })
      ?.data?.['part'];
  const text = parts
    ? Array.from({ length: parts.count }, (_, i) => textOf(`${parts.name}-${i}`)).join('')
    : stored;
  return JSON.parse(`${gunzipSync(Buffer.from(text, 'base64'))}`);
}

export function journalSlots(scene: Scene): Plan['slots'] {
  return runSpecOf(scene).slots;
}

/** The moves of the current slot that are not done. */
export function openMoves(scene: Scene): Plan['slots'][number]['moves'] {
  const { slot, moved } = JSON.parse(journalOf(scene)?.['progress'] ?? '{}');
  return slot === undefined ? [] : (journalSlots(scene)[slot]?.moves.slice(moved) ?? []);
}

export function isInLastSlot(scene: Scene): boolean {
  const { stage, slot } = JSON.parse(journalOf(scene)?.['progress'] ?? '{}');
  return stage !== undefined && slot === journalSlots(scene).length - 1;
}

/** The source nodes of the slot that the journal shows as begun, and their workloads. */
export function slotUnderWay(scene: Scene): UnderWay {
  const { site } = scene;
  const { stage, moved, slot } = JSON.parse(journalOf(scene)?.['progress'] ?? '{}');
  const moves = stage || moved ? (journalSlots(scene)[slot]?.moves ?? []) : [];
  const apps = moves.flatMap(({ workload, from }) => [workload.split(/[/#]/)[1], ...site.appsOn(from)]);
  return { nodes: [...new Set(moves.map(({ from }) => from))], apps: [...new Set(apps)] };
}

/** The agent makes its own plan, which may empty other nodes than the command's. */
export function nodesToEmpty(scene: Scene): readonly string[] {
  return runSpecOf(scene).approval?.drain ?? [];
}

export function stoppingOn({ site: { cluster } }: Scene): string[] {
  return cluster.stopping
    .flatMap(({ pod }) => pod.spec?.nodeName ?? [])
    .filter((node) => !cluster.down.has(node));
}

export function stateOf(scene: Scene): State {
  const { hasRun, inUse, cordoned, cluster } = scene.site;
  return {
    placed: placementOf(scene),
    crossing: crossingOf(scene),
    hasRun,
    nodes: scene.site.nodes(),
    inUse,
    cordoned,
    stopping: stoppingOn(scene),
    copies: cluster.pods.filter((pod) => isCopy(scene, pod)).length,
    surged: cluster.store
      .all('deployments')
      .flatMap(({ metadata }) => (metadata?.annotations?.['restow.dev/surge'] && metadata.name) || []),
    needsCordoned: needsCordoned(scene),
  };
}
