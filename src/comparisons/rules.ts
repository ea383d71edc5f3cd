import type { Violation } from '../model/violation.ts';

/** The violations that only one side has, or that differ in amount. */
export function ruleDifferences(first: readonly Violation[], second: readonly Violation[]) {
  const key = ({ rule, slot, subject, excess }: Violation) => JSON.stringify([rule, slot, subject, excess]);
  const without = (some: readonly Violation[], others: readonly Violation[]) => {
    const known = new Set(others.map(key));
    return some.filter((violation) => !known.has(key(violation)));
  };
  return { onlyFirst: without(first, second), onlySecond: without(second, first) };
}
