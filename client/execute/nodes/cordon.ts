import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from 'kubernetes-types/core/v1';
import { CORDONED, DO_NOT_DISRUPT, SCALE_DOWN_DISABLED } from '../../../src/kubernetes/pins/annotations.ts';
import { ApiError, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { annotate, annotationPath, setAnnotation } from '../act/annotate.ts';
import { getNode } from '../observe/nodes.ts';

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

/** The nodes that the run has cordoned. @param names limits the result to these nodes */
export async function cordonedBy(kube: Kube, run: string, names?: readonly string[]): Promise<string[]> {
  return (await listAll(kube, 'Node'))
    .flatMap(({ metadata }) => (metadata?.annotations?.[CORDONED] === run ? (metadata.name ?? []) : []))
    .filter((name) => names?.includes(name) ?? true);
}

/** Uncordons nodes that lost the run's annotation when it began to end. Skips schedulable and deleted nodes. */
export async function reopen(kube: Kube, names: readonly string[]): Promise<void> {
  const path = '/spec/unschedulable';
  const patch: PatchOperation[] = [
    { op: 'test', path, value: true },
    { op: 'remove', path },
  ];
  await Promise.all(
    names.map((name) =>
      kube
        .patch(objectPath('Node', '', name), patch)
        .then(() => awaitTaintRemoval(kube, name))
        .catch(throwUnlessOutdated),
    ),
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
