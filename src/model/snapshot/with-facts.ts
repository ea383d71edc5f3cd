/** Adds facts and warnings to a snapshot. */
import { LIMITS } from '../limits.ts';
import type { Snapshot } from '../snapshot.ts';
import { isRecord } from '../values/records.ts';
import { CARRIED_FACTS, type Facts, type PlanFacts } from './facts.ts';
import { byName, sortedRecord } from './placement.ts';

type Warning = NonNullable<Snapshot['warnings']>[number];

/** A client that was generated before `facts` existed drops them, but keeps this warning. Its snapshot is then refused. */
export const FACTS_MARK: Warning = {
  code: 'facts',
  subject: 'facts',
  cause: 'facts',
  message: 'This snapshot has safeguards in its field facts. Restow refuses it without them.',
};

/** A given fact replaces the snapshot's own of that name. */
export function withFacts<Given extends Pick<Snapshot, 'facts' | 'warnings'>>(
  snapshot: Given,
  added: Facts,
): Given {
  const { facts } = factsField({ ...snapshot.facts, ...added });
  if (!facts) return snapshot;
  return withWarning({ ...snapshot, facts }, FACTS_MARK);
}

/** Replaces any earlier warning with this code. */
export function withWarning<Given extends Pick<Snapshot, 'warnings'>>(
  snapshot: Given,
  { code, subject, message }: Warning,
): Given {
  const others = (snapshot.warnings ?? []).filter((each) => each.code !== code);
  return {
    ...snapshot,
    warnings: [{ code, subject, cause: code, message }, ...others].slice(0, LIMITS.warnings),
  };
}

/** The field in normal form: everything is sorted, and what says nothing is absent. */
export function factsField<Given extends Facts | PlanFacts>(facts: Given | undefined): { facts?: Given } {
  const normal = inNormalForm(facts ?? {}) as Given;
  const stated = Object.entries(normal).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return stated.length > 0 ? { facts: Object.fromEntries(stated) as Given } : {};
}

function inNormalForm(value: unknown): unknown {
  if (Array.isArray(value))
    return value
      .map(inNormalForm)
      .map((item) => ({
        item,
        key: isRecord(item) ? `${item['subject']} ${JSON.stringify(item)}` : `${item}`,
      }))
      .sort((a, b) => byName(a.key, b.key))
      .map(({ item }) => item);
  if (!isRecord(value)) return value;
  const stated = Object.entries(value).filter(([, member]) => member !== undefined && member !== false);
  return sortedRecord(stated.map(([name, member]) => [name, inNormalForm(member)] as const));
}

/** The field of a plan. */
export function carriedFacts({ facts = {} }: Pick<Snapshot, 'facts'>): { facts?: PlanFacts } {
  return factsField(Object.fromEntries(Object.entries(facts).filter(([name]) => name in CARRIED_FACTS)));
}
