import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from 'kubernetes-types/core/v1';
import { CORDONED, DO_NOT_DISRUPT, SCALE_DOWN_DISABLED } from '../../../src/kubernetes/pins/annotations.ts';
import { ApiError, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { annotate, annotationPath, setAnnotation } from '../act/annotate.ts';
import { getNode } from '../observe/nodes.ts';

/**
 * Autoscalers take an empty node away within minutes, and the way back with it. These hold it for as long as the run lasts. Nobody else has given it
 * one: replicas on nodes that have do not move.
 */
export const HOLDS = [SCALE_DOWN_DISABLED, DO_NOT_DISRUPT[0]] as const;

/**
 * Keeps the scheduler from filling what a slot empties. A node that somebody else has cordoned stays theirs: ours have the run's id.
 * A second time finds the node cordoned, and leaves it.
 */
export async function cordon(kube: Kube, run: string, names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => cordonOne(kube, run, name, TRIES)));
}

const TRIES = 5;

async function cordonOne(kube: Kube, run: string, name: string, tries: number): Promise<void> {
  const path = objectPath('Node', '', name);
  const { metadata, spec } = (await getNode(kube, name)) ?? {};
  // Marked and yet schedulable: somebody has uncordoned it, and that stands.
  if (metadata === undefined || spec?.unschedulable || metadata.annotations?.[CORDONED] === run) return;
  try {
    await kube.patch(path, [
      { op: 'test', path: '/metadata/uid', value: metadata?.uid },
      ...annotate(metadata, CORDONED, run),
      ...HOLDS.map((hold) => ({ op: 'add' as const, path: annotationPath(hold), value: 'true' })),
      { op: 'add', path: '/spec/unschedulable', value: true },
    ]);
  } catch (error) {
    // Somebody has changed it in between: look again.
    if (!(error instanceof ApiError) || !error.isOutdated || tries <= 1) throw error;
    await cordonOne(kube, run, name, tries - 1);
  }
}

/** The nodes that the run has cordoned. @param names to look at; all by default */
export async function cordonedBy(kube: Kube, run: string, names?: readonly string[]): Promise<string[]> {
  return (await listAll(kube, 'Node'))
    .flatMap(({ metadata }) => (metadata?.annotations?.[CORDONED] === run ? (metadata.name ?? []) : []))
    .filter((name) => names?.includes(name) ?? true);
}

/** Opens nodes whose mark is gone, as a run had begun to end. Open already, or gone, they are left alone. */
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
        .then(() => untainted(kube, name))
        .catch(throwUnlessOutdated),
    ),
  );
}

const TAINT = 'node.kubernetes.io/unschedulable';
const TAINTED_MS = 10_000;
const INTERVAL_MS = 200;

/** The node controller takes its taint away a moment after a node was opened. Until then nothing arrives there, nor can be planned to. */
async function untainted(kube: Kube, name: string): Promise<void> {
  for (const end = performance.now() + TAINTED_MS; performance.now() < end; await sleep(INTERVAL_MS)) {
    const { spec } = await kube.get<Node>(objectPath('Node', '', name));
    if (!spec?.taints?.some(({ key }) => key === TAINT)) return;
  }
}

/**
 * Takes back only what the run has cordoned: the patch tests whose it is. Nodes may be gone.
 * @param end `stay`: nodes stay cordoned, and it is no longer said by whom, as there is nobody to take it back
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
          ...HOLDS.flatMap((hold) => setAnnotation(hold, undefined)),
          ...(end === 'open' ? [{ op: 'add' as const, path: '/spec/unschedulable', value: false }] : []),
        ])
        .then(() => (end === 'open' ? untainted(kube, name) : undefined))
        .catch(throwUnlessOutdated),
    ),
  );
}
