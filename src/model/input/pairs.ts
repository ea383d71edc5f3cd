import { parseQuantity, unitsOf } from '../quantity.ts';
import { refKey } from '../snapshot.ts';
import { type ErrorList, show } from '../values/error-list.ts';
import { WorkloadRef } from '../values/names.ts';
import { MAX_EXACT } from '../values/scale.ts';
import { eachDuplicate } from './duplicates.ts';
import { endsOf } from './externals.ts';
import { callsOf, field, isWhole, pairsOf, text, workloadsOf } from './readable.ts';

/** Validates the endpoints of calls and latency pairs. */

export function unknownWorkloads(snapshot: unknown, errors: ErrorList): void {
  const workloads = workloadsOf(snapshot);
  if (!isWhole(snapshot, 'workloads', workloads)) return;
  const known = endsOf(snapshot);
  for (const [c, call] of callsOf(snapshot).entries()) {
    for (const end of ends(call)) {
      const ref = text(call, end) ?? '';
      // The schema already reports a malformed reference.
      if (known.has(refKey(ref)) || !WorkloadRef.safeParse(ref).success) continue;
      errors.add(['calls', c, end], 'unknown-workload', () => noWorkload(known, ref));
    }
  }
}

/** The message for a reference to an unknown workload. */
export function noWorkload(known: ReadonlySet<string | undefined>, ref: string): string {
  const elsewhere = namesakes(known, ref);
  const hint = elsewhere.length === 1 ? `; did you mean ${show(elsewhere[0])}?` : '';
  return `unknown workload ${show(refKey(ref))}${hint}`;
}

/** Workloads of the same name in any namespace. The usual mistake is a missing namespace. */
function namesakes(known: ReadonlySet<string | undefined>, ref: string): string[] {
  const name = refKey(ref).split('/')[1];
  return [...known].filter((key) => key?.split('/')[1] === name).filter((key) => key !== undefined);
}

/** The keys `from` and `to`, in document order. */
function ends(call: unknown): string[] {
  if (typeof call !== 'object' || call === null) return [];
  return Object.keys(call).filter((key) => key === 'from' || key === 'to');
}

export function selfCalls(snapshot: unknown, errors: ErrorList): void {
  for (const [c, call] of callsOf(snapshot).entries()) {
    const from = text(call, 'from');
    const to = text(call, 'to');
    if (from === undefined || to === undefined || refKey(from) !== refKey(to)) continue;
    errors.add(['calls', c], 'self-call', () => `${show(refKey(from))} calls itself; remove this call`);
  }
}

export function duplicateCalls(snapshot: unknown, errors: ErrorList): void {
  const keyOfCall = (call: unknown) => pairKey(call, refKey);
  eachDuplicate(callsOf(snapshot), keyOfCall, (c, key, first) => {
    errors.add(
      ['calls', c],
      'duplicate-pair',
      () => `duplicate call ${key}; first defined at calls[${first()}]`,
    );
  });
}

export function duplicatePairs(snapshot: unknown, errors: ErrorList): void {
  const keyOfPair = (pair: unknown) => pairKey(pair, String);
  eachDuplicate(pairsOf(snapshot), keyOfPair, (i, key, first) => {
    errors.add(
      ['latency', 'pairs', i],
      'duplicate-pair',
      () => `duplicate pair ${key}; first defined at pairs[${first()}]`,
    );
  });
}

/** Limits stress, because the solvers store it in doubles. */
export function tooMuchStress(snapshot: unknown, errors: ErrorList): void {
  for (const [c, call] of callsOf(snapshot).entries()) {
    const stress = field(call, 'stress');
    if (typeof stress !== 'string' && typeof stress !== 'number') continue;
    const nano = parseQuantity(stress);
    if (nano === null || unitsOf('stress', nano) <= MAX_EXACT) continue;
    errors.add(
      ['calls', c, 'stress'],
      'quantity-range',
      () => `${show(stress)} exceeds 2^53 bytes per second, the limit for exact arithmetic`,
    );
  }
}

function pairKey(pair: unknown, name: (end: string) => string): string | undefined {
  const from = text(pair, 'from');
  const to = text(pair, 'to');
  return from === undefined || to === undefined ? undefined : `${name(from)} -> ${name(to)}`;
}
