/** What operators and charts say about a database's members by labels. */

type Labels = ReadonlyMap<string, string>;

const ROLE_KEY = /(role|component|\/node-type)$/i;
const PRIMARY_ROLE = /^(primary|master|head|(standby[-_])?leader)$/i;
const PRIMARY_FLAG = /(^|\/)((is-?)?(primary|master|leader)|(vault|openbao)-active)$/i;

function primaryLabels(labels: Labels): [string, string][] {
  return [...labels].filter(([key, value]) =>
    ROLE_KEY.test(key) ? PRIMARY_ROLE.test(value) : PRIMARY_FLAG.test(key) && value === 'true',
  );
}

export function hasPrimaryLabel(labels: Labels): boolean {
  return primaryLabels(labels).length > 0;
}

/** Whether a label singles out the member that takes the writes. One that all members share names their kind. */
export function isPrimaryAmong(labels: Labels, members: readonly Labels[]): boolean {
  return primaryLabels(labels).some(([key, value]) => members.some((other) => other.get(key) !== value));
}

/** Many installations of Vault and OpenBao let a sealed member pass its readiness probe, although it cannot vote. */
export function isSealed(labels: Iterable<readonly [string, string]>): boolean {
  for (const [key, value] of labels) if (value === 'true' && /(^|[-/])sealed$/.test(key)) return true;
  return false;
}
