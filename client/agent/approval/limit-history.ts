/** Tells which limits of the agent's own configuration are newer than an approved plan. The service dates its own. */
import { hash } from 'node:crypto';
import type { Options } from '../../../src/model/options.ts';
import { limitsAmong } from '../../../src/model/request/agent-limits.ts';

/** For each standing limit: a digest of its value, and the latest time at which that can have been set. The ledger stores it. */
export type LimitHistory = Readonly<Record<string, { readonly digest: string; readonly since: number }>>;

export function digestOf(value: unknown): string {
  return hash('sha256', JSON.stringify([value])).slice(0, 16);
}

/** @param known undefined at first, when no limit counts as changed */
export function withLimits(known: LimitHistory | undefined, standing: Options, now: number): LimitHistory {
  return Object.fromEntries(
    Object.entries(limitsAmong(standing)).map(([name, value]) => {
      const digest = digestOf(value);
      return [name, known?.[name]?.digest === digest ? known[name] : { digest, since: known ? now : 0 }];
    }),
  );
}

/** The limits that were set after a time. A plan's request may have overridden the earlier ones on purpose. */
export function changedSince(history: LimitHistory, standing: Options, time: number): Options {
  return Object.fromEntries(Object.entries(standing).filter(([name]) => (history[name]?.since ?? 0) > time));
}
