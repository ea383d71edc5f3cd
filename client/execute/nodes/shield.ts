import type { Node } from 'kubernetes-types/core/v1';
import { throwUnless, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { annotate, setAnnotation } from '../act/annotate.ts';
import { SHIELDED } from '../names.ts';
import { HOLDS } from './cordon.ts';

/** Keeps autoscalers from consolidating the run's nodes. The marker records the annotations' earlier values. */
export async function shield(kube: Kube, run: string, nodes: readonly Node[]): Promise<void> {
  await Promise.all(
    nodes.map(async ({ metadata }) => {
      const annotations = metadata?.annotations ?? {};
      if (HOLDS.every((hold) => annotations[hold] === 'true')) return;
      const marker =
        annotations[SHIELDED] ??
        JSON.stringify({ run, before: Object.fromEntries(HOLDS.map((hold) => [hold, annotations[hold]])) });
      const patch = [
        ...annotate(metadata, SHIELDED, marker),
        ...HOLDS.flatMap((hold) => setAnnotation(hold, 'true')),
      ];
      // If the node has changed, the next batch tries again.
      await kube.patch(objectPath('Node', '', metadata?.name ?? ''), patch).catch(throwUnlessOutdated);
    }),
  );
}

/** Removes every shield: there is only one run at a time. */
export async function unshield(kube: Kube): Promise<void> {
  await Promise.all(
    (await listAll(kube, 'Node')).map(async ({ metadata }) => {
      const marker = metadata?.annotations?.[SHIELDED];
      if (marker === undefined) return;
      const { before } = JSON.parse(marker) as { before: Record<string, string | undefined> };
      const patch = [SHIELDED, ...HOLDS].flatMap((name) => setAnnotation(name, before[name]));
      await kube.patch(objectPath('Node', '', metadata?.name ?? ''), patch).catch(throwUnless(404));
    }),
  );
}
