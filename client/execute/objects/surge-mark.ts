import type { Deployment } from 'kubernetes-types/apps/v1';
import type { ManagedFieldsEntry } from 'kubernetes-types/meta/v1';
import { recordAt } from '../../../src/input/record.ts';
import { SURGE } from '../../../src/kubernetes/input/annotations.ts';
import { setsReplicas } from '../../../src/kubernetes/objects/replicas-owner.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { FIELD_MANAGER } from '../../cluster/field-manager.ts';
import type { PatchOperation } from '../../cluster/kube.ts';
import { annotate, annotationPath } from './annotate.ts';

/**
 * The Deployment annotation `restow.dev/surge`, as `RUN/EPOCH WANTED+EXTRA`. It changes in the same write as
 * `replicas`, so it says how many replicas a run has added. If the owner has set `replicas` since, none counts as
 * extra.
 *
 * The mark outlives its run on the ReplicaSet and in saved manifests, and `kubectl rollout undo` or a restore brings
 * it back. So it counts only for its own run, and only while no other field manager has written it.
 */
export interface SurgeMark {
  readonly run: string;
  readonly epoch: number;
  readonly extra: number;
}

/** @param run the run that asks; empty for the leftovers of any run */
export function surgeOf(deployment: Deployment, run: string = ''): SurgeMark | undefined {
  const mark = statedSurge(deployment);
  const managers = otherManagers(deployment);
  if (mark === undefined || (run !== '' && mark.run !== run) || managers.some(managesMark)) return undefined;
  return managers.some(setsReplicas) ? { ...mark, extra: 0 } : mark;
}

/** How many replicas the mark calls extra, although they do not count as such for this run. */
export function doubtfulReplicas(deployment: Deployment, run: string): number {
  // A saved manifest brings back the count with the mark, and an undo only the mark.
  const managers = otherManagers(deployment);
  const restorers = managers.filter(managesMark);
  // A mark of this very run still explains the count, unless the owner has set that since.
  const isCurrent = statedSurge(deployment)?.run === run && !managers.some(setsReplicas);
  if (restorers.length > 0 && !restorers.some(setsReplicas) && !isCurrent) return 0;
  return (statedSurge(deployment)?.extra ?? 0) - (surgeOf(deployment, run)?.extra ?? 0);
}

/** Restow leaves replicas that it cannot prove to be its own, and tells the owner how to remove them. */
export function doubtWarning({ metadata, spec }: Deployment, extra: number): string {
  const [{ namespace, name } = {}, replicas] = [metadata, spec?.replicas ?? 1];
  return `Warning: ${namespace}/${name} keeps its ${counted(replicas, 'replicas')}, although a run may have added ${extra}. To go back: kubectl scale -n ${namespace} deployment/${name} --replicas=${replicas - extra}`;
}

function statedSurge({ metadata, spec }: Deployment): SurgeMark | undefined {
  const match = /^(\S+)\/(\d+) (\d+)\+(\d+)$/.exec(metadata?.annotations?.[SURGE] ?? '');
  if (match === null) return undefined;
  const [wanted, extra] = [Number(match[3]), Number(match[4])];
  const isUnchanged = (spec?.replicas ?? 1) === wanted + extra;
  return { run: match[1], epoch: Number(match[2]), extra: isUnchanged ? extra : 0 };
}

/** A write takes the fields that it changes from all other managers, so any that they hold were set later. */
function otherManagers({ metadata }: Deployment): ManagedFieldsEntry[] {
  return metadata?.managedFields?.filter(({ manager }) => manager !== FIELD_MANAGER) ?? [];
}

function managesMark({ fieldsV1 }: ManagedFieldsEntry): boolean {
  return `f:${SURGE}` in recordAt(fieldsV1, 'f:metadata', 'f:annotations');
}

/**
 * The patch that sets the extra replicas to `mark.extra`. It tests `replicas` and the annotation, so it fails if an
 * autoscaler, a user or another lease holder has changed either.
 */
export function surgePatch(deployment: Deployment, mark: SurgeMark): PatchOperation[] {
  const { metadata, spec } = deployment;
  const replicas = spec?.replicas ?? 1;
  const wanted = replicas - (surgeOf(deployment, mark.run)?.extra ?? 0);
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
