import { setTimeout as sleep } from 'node:timers/promises';
import type { Node, Taint } from 'kubernetes-types/core/v1';
import { CORDONED, DO_NOT_DISRUPT, SCALE_DOWN_DISABLED } from '../../../src/kubernetes/pins/annotations.ts';
import { ApiError, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { annotate, annotationPath, setAnnotation } from '../act/annotate.ts';
import { ROOM } from '../names.ts';
import { getNode } from '../observe/nodes.ts';
import { isTerminating, managesCordon } from './emptied-label.ts';

/**
 * Annotations that keep autoscalers from removing an emptied node during the run, which would prevent a rollback.
 * Removing them afterwards is safe, because pods on a node that already has one never move.
 */
export const SCALE_DOWN_BLOCKERS = [SCALE_DOWN_DISABLED, DO_NOT_DISRUPT[0]] as const;

/**
 * Cordons nodes and annotates them with the run's id. A node that is already cordoned is left alone, so the run never
 * removes another's cordon.
 */
export async function cordon(kube: Kube, run: string, names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => cordonOne(kube, run, name, TRIES)));
}

const TRIES = 5;

async function cordonOne(kube: Kube, run: string, name: string, tries: number): Promise<void> {
  const path = objectPath('Node', '', name);
  const { metadata, spec } = (await getNode(kube, name)) ?? {};
  // A schedulable node with our annotation was uncordoned on purpose, and stays so.
  if (metadata === undefined || spec?.unschedulable || metadata.annotations?.[CORDONED] === run) return;
  try {
    await kube.patch(path, [
      { op: 'test', path: '/metadata/uid', value: metadata?.uid },
      ...annotate(metadata, CORDONED, run),
      ...SCALE_DOWN_BLOCKERS.map((annotation) => ({
        op: 'add' as const,
        path: annotationPath(annotation),
        value: 'true',
      })),
      { op: 'add', path: '/spec/unschedulable', value: true },
    ]);
  } catch (error) {
    // The node has changed since it was read.
    if (!(error instanceof ApiError) || !error.isOutdated || tries <= 1) throw error;
    await cordonOne(kube, run, name, tries - 1);
  }
}

/** Swaps the run's cordon for a taint. The run's annotation stays, so that whoever uncordons the node removes the taint. */
export async function taintInsteadOfCordon(
  kube: Kube,
  run: string,
  name: string,
  value: string,
): Promise<void> {
  await changeTaints(kube, run, name, (taints) => {
    if (taints.some(({ key }) => key === ROOM)) return undefined;
    return [
      { op: 'add', path: '/spec/taints', value: [...taints, { key: ROOM, value, effect: 'NoSchedule' }] },
      { op: 'add', path: '/spec/unschedulable', value: false },
    ];
  });
}

function removeRoomTaint(kube: Kube, run: string, name: string): Promise<void> {
  return changeTaints(kube, run, name, (taints) => {
    const others = taints.filter(({ key }) => key !== ROOM);
    return others.length < taints.length ? [{ op: 'add', path: '/spec/taints', value: others }] : undefined;
  });
}

/** Patches a node of the run. The node controller changes its taints at the same time, so a conflict is retried. */
async function changeTaints(
  kube: Kube,
  run: string,
  name: string,
  patchOf: (taints: readonly Taint[]) => PatchOperation[] | undefined,
  tries = TRIES,
): Promise<void> {
  const { metadata, spec } = (await getNode(kube, name)) ?? {};
  const patch = metadata?.annotations?.[CORDONED] === run ? patchOf(spec?.taints ?? []) : undefined;
  if (patch === undefined) return;
  try {
    await kube.patch(objectPath('Node', '', name), [
      { op: 'test', path: '/metadata/resourceVersion', value: metadata?.resourceVersion },
      ...patch,
    ]);
  } catch (error) {
    if (!(error instanceof ApiError) || !error.isOutdated || tries <= 1) throw error;
    await changeTaints(kube, run, name, patchOf, tries - 1);
  }
}

/** The nodes that the run has cordoned. @param names limits the result to these nodes */
export async function cordonedBy(kube: Kube, run: string, names?: readonly string[]): Promise<string[]> {
  return (await listAll(kube, 'Node'))
    .flatMap(({ metadata }) => (metadata?.annotations?.[CORDONED] === run ? (metadata.name ?? []) : []))
    .filter((name) => names?.includes(name) ?? true);
}

/** Uncordons nodes that have lost the run's annotation. Skips those that are leaving, and the cordons of others. */
export async function reopen(kube: Kube, names: readonly string[]): Promise<void> {
  const path = '/spec/unschedulable';
  const patch: PatchOperation[] = [
    { op: 'test', path, value: true },
    { op: 'remove', path },
  ];
  await Promise.all(
    names.map(async (name) => {
      const node = await getNode(kube, name);
      if (node === undefined || isTerminating(node) || !managesCordon(node)) return;
      await kube
        .patch(objectPath('Node', '', name), patch)
        .then(() => awaitTaintRemoval(kube, name))
        .catch(throwUnlessOutdated);
    }),
  );
}

const TAINT = 'node.kubernetes.io/unschedulable';
const TAINT_TIMEOUT_MS = 10_000;
const INTERVAL_MS = 200;

/** Waits for the node controller to remove its taint from an uncordoned node. Until then, no pod can move there. */
async function awaitTaintRemoval(kube: Kube, name: string): Promise<void> {
  for (const end = performance.now() + TAINT_TIMEOUT_MS; performance.now() < end; await sleep(INTERVAL_MS)) {
    const { spec } = await kube.get<Node>(objectPath('Node', '', name));
    if (!spec?.taints?.some(({ key }) => key === TAINT)) return;
  }
}

/**
 * Uncordons nodes. The patch tests that the cordon is this run's, and deleted nodes are skipped.
 * @param end `stay` removes only the run's annotations, and leaves the nodes cordoned
 */
export async function uncordon(
  kube: Kube,
  run: string,
  names: readonly string[],
  end: 'open' | 'stay' = 'open',
): Promise<void> {
  await Promise.all(names.map((name) => removeRoomTaint(kube, run, name)));
  await Promise.all(
    names.map((name) =>
      kube
        .patch(objectPath('Node', '', name), [
          { op: 'test', path: annotationPath(CORDONED), value: run },
          { op: 'remove', path: annotationPath(CORDONED) },
          ...SCALE_DOWN_BLOCKERS.flatMap((annotation) => setAnnotation(annotation, undefined)),
          ...(end === 'open' ? [{ op: 'add' as const, path: '/spec/unschedulable', value: false }] : []),
        ])
        .then(() => (end === 'open' ? awaitTaintRemoval(kube, name) : undefined))
        .catch(throwUnlessOutdated),
    ),
  );
}
