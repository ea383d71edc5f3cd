import { execFileSync } from 'node:child_process';

/** The name from which a run's seeds follow: `--series`, or else the hash of `--commit`. */
export function seriesOf({
  series,
  commit = 'HEAD',
}: {
  series?: string | undefined;
  commit?: string | undefined;
}): string {
  return (
    series ??
    execFileSync('git', ['rev-parse', commit], { cwd: import.meta.dirname, encoding: 'utf8' }).trim()
  );
}

/** `0.4` for the solver version `0.4.0+e823403b51a2`. */
export function releaseOf(solverVersion: string): string {
  return solverVersion.split('.', 2).join('.');
}
