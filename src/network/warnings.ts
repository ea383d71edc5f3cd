import { byName } from '../model/replicas/placement.ts';
import type { CallEdge } from './edge.ts';

/** Stable codes, each with what it means. */
const MEANING = {
  'missing-counter':
    'Calls of which only one direction is counted: their stress is too low. `missing` names the counters.',
  'no-bytes': 'Calls whose bytes nobody counted, or only once: their stress is unknown.',
  'no-count': 'Series without a value that is a count; left out.',
  'not-in-calls':
    'Edges that no snapshot can have: within a workload, of an unknown one, or of a name that Kubernetes does not take.',
  'other-metric': 'Series of metrics that count no traffic between workloads; left out.',
  restarts: 'Calls with counters that started again, came or went: `restarts` says how much that may hide.',
} as const;
export type GraphWarningCode = keyof typeof MEANING;
export const GRAPH_WARNING_CODES = Object.keys(MEANING).sort(byName) as GraphWarningCode[];

export interface GraphWarning {
  code: GraphWarningCode;
  /** How many series or edges it concerns. */
  count: number;
  message: string;
}

/** @param left series that were left out, by why */
export function graphWarnings(
  edges: readonly CallEdge[],
  calls: number,
  left: ReadonlyMap<GraphWarningCode, number>,
): GraphWarning[] {
  const of = (is: (edge: CallEdge) => boolean) => edges.filter(is).length;
  const counts = new Map<GraphWarningCode, number>([
    ...left,
    ['missing-counter', of(({ missing }) => missing !== undefined)],
    ['no-bytes', of(({ stress }) => stress === undefined)],
    ['not-in-calls', edges.length - calls],
    ['restarts', of(({ restarts }) => restarts !== undefined)],
  ]);
  return [...counts]
    .filter(([, count]) => count > 0)
    .sort(([a], [b]) => byName(a, b))
    .map(([code, count]) => ({ code, count, message: MEANING[code] }));
}
