import { perReserve } from './scenarios.ts';

/** Nodes that some pods are restricted to, such as a tainted pool, all untainted nodes, or those of one zone. */
export interface PodScope {
  /** 1 for its nodes. */
  readonly allowed: Uint8Array;
  /** The groups whose new pods need one of these nodes. */
  readonly groups: readonly number[];
  /** Those of them that may use all of these nodes. */
  readonly own: readonly number[];
}

/** Smaller scopes get no rows of their own. That weakens the bound and the margin, but never the rule. */
export const MOST_SCOPES = 16;

/** By the pods' selectors, tolerations and volumes. */
export const podScopesOf = perReserve(({ reserve }): PodScope[] => scopesBy(reserve.allowed));

/** The scopes with the most groups first. @param rows [group], of which equal ones are one object */
export function scopesBy(rows: readonly Uint8Array[]): PodScope[] {
  const byRow = [...Map.groupBy(rows.keys(), (group) => rows[group])].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  return byRow.slice(0, MOST_SCOPES).map(([allowed, own]) => ({
    allowed,
    own,
    groups: byRow.flatMap(([row, groups]) => (isWithin(row, allowed) ? groups : [])),
  }));
}

/** Whether each node of the first row is one of the second. */
export function isWithin(row: Uint8Array, allowed: Uint8Array): boolean {
  return row === allowed || row.every((is, node) => is <= allowed[node]);
}
