import type { Answer } from './answer.ts';

/** Savings may differ by this share of the larger one. */
const TOLERANCE = 0.02;
const HOURS_PER_MONTH = 730;

export interface Difference {
  readonly kind: 'refused' | 'unmet' | 'saves less' | 'saves more';
  readonly detail: string;
}

/** The most serious change between two answers to one question. A refusal that has ended is none. */
export function differenceOf(before: Answer, after: Answer): Difference | undefined {
  if ('refusal' in before) return undefined;
  if ('refusal' in after) return { kind: 'refused', detail: after.refusal };
  if (after.unmet.length > before.unmet.length)
    return { kind: 'unmet', detail: after.unmet.filter((goal) => !before.unmet.includes(goal)).join(', ') };
  const change = after.saving - before.saving;
  if (Math.abs(change) <= TOLERANCE * Math.max(Math.abs(before.saving), Math.abs(after.saving)))
    return undefined;
  const [was, is] = [before, after].map(({ saving }) => (saving * HOURS_PER_MONTH).toFixed(2));
  const met = before.unmet.length - after.unmet.length;
  return {
    kind: change < 0 ? 'saves less' : 'saves more',
    detail: `${was} → ${is} a month${met > 0 ? `, and meets ${met} more of its goals` : ''}`,
  };
}
