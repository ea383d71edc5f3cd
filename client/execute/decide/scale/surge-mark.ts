import type { Deployment } from 'kubernetes-types/apps/v1';
import { SURGE } from '../../../../src/kubernetes/pins/annotations.ts';
import type { PatchOperation } from '../../../cluster/kube.ts';
import { annotate, annotationPath } from '../../act/annotate.ts';

/**
 * The Deployment annotation `restow.dev/surge`, as `RUN/EPOCH WANTED+EXTRA`. It changes in the same write as
 * `replicas`, so it always says how many replicas a run has added. If `replicas` differs from the sum, the owner has
 * set it since, and no replica counts as extra.
 */
export interface SurgeMark {
  readonly run: string;
  readonly epoch: number;
  readonly extra: number;
}

export function surgeOf({ metadata, spec }: Deployment): SurgeMark | undefined {
  const match = /^(\S+)\/(\d+) (\d+)\+(\d+)$/.exec(metadata?.annotations?.[SURGE] ?? '');
  if (match === null) return undefined;
  const [wanted, extra] = [Number(match[3]), Number(match[4])];
  const isUnchanged = (spec?.replicas ?? 1) === wanted + extra;
  return { run: match[1], epoch: Number(match[2]), extra: isUnchanged ? extra : 0 };
}

/**
 * The patch that sets the extra replicas to `mark.extra`. It tests `replicas` and the annotation, so it fails if an
 * autoscaler, a user or another lease holder has changed either.
 */
export function surgePatch(deployment: Deployment, mark: SurgeMark): PatchOperation[] {
  const { metadata, spec } = deployment;
  const replicas = spec?.replicas ?? 1;
  const wanted = replicas - (surgeOf(deployment)?.extra ?? 0);
  const current = metadata?.annotations?.[SURGE];
  const path = annotationPath(SURGE);
  const value = `${mark.run}/${mark.epoch} ${wanted}+${mark.extra}`;
  const tests: PatchOperation[] = [
    { op: 'test', path: '/metadata/uid', value: metadata?.uid },
    { op: 'test', path: '/spec/replicas', value: replicas },
    ...(current === undefined ? [] : [{ op: 'test' as const, path, value: current }]),
  ];
  const unmarked: PatchOperation[] = current === undefined ? [] : [{ op: 'remove', path }];
  const marked = mark.extra === 0 ? unmarked : annotate(metadata, SURGE, value);
  return [...tests, { op: 'replace', path: '/spec/replicas', value: wanted + mark.extra }, ...marked];
}
