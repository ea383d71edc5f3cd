import { refKey } from '../snapshot.ts';
import { type ErrorList, show } from '../values/error-list.ts';
import { WorkloadRef } from '../values/names.ts';
import { eachDuplicate } from './duplicates.ts';
import { endsOf } from './externals.ts';
import { noWorkload } from './pairs.ts';
import { isWhole, pathsOf, stepsOf, workloadsOf } from './readable.ts';

/** Validates the workloads of latency paths. */

export function unknownSteps(snapshot: unknown, errors: ErrorList): void {
  const paths = pathsOf(snapshot);
  const workloads = workloadsOf(snapshot);
  if (paths.length === 0 || !isWhole(snapshot, 'workloads', workloads)) return;
  const known = endsOf(snapshot);
  for (const [p, path] of paths.entries()) {
    for (const [i, ref] of stepsOf(path).entries()) {
      // The schema already reports a malformed reference.
      if (typeof ref !== 'string' || known.has(refKey(ref)) || !WorkloadRef.safeParse(ref).success) continue;
      errors.add(['paths', p, 'workloads', i], 'unknown-workload', () => noWorkload(known, ref));
    }
  }
}

export function repeatedSteps(snapshot: unknown, errors: ErrorList): void {
  for (const [p, path] of pathsOf(snapshot).entries()) {
    const steps = stepsOf(path).map((ref) => (typeof ref === 'string' ? refKey(ref) : undefined));
    for (const [i, key] of steps.entries()) {
      if (i === 0 || key === undefined || steps[i - 1] !== key) continue;
      errors.add(
        ['paths', p, 'workloads', i],
        'self-call',
        () => `${show(key)} calls itself; list it only once`,
      );
    }
  }
}

export function duplicatePaths(snapshot: unknown, errors: ErrorList): void {
  const keyOfPath = (path: unknown) => {
    const steps = stepsOf(path);
    return steps.length > 0 && steps.every((ref) => typeof ref === 'string')
      ? steps.map((ref) => refKey(ref)).join(' -> ')
      : undefined;
  };
  eachDuplicate(pathsOf(snapshot), keyOfPath, (p, key, first) => {
    errors.add(
      ['paths', p],
      'duplicate-name',
      () => `duplicate path ${key}; first defined at paths[${first()}]`,
    );
  });
}
