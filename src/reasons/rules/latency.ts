/** Lifting latency limits. Each subject is a call between two workloads. */
import type { PlanRequest } from '../../model/read-question.ts';
import { byName, countReplicas } from '../../model/replicas/placement.ts';
import { type Call, refKey, workloadKey } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import type { LiftRule } from '../lift-rule.ts';

const subjectOf = ({ from, to }: Call) => `${refKey(from)} -> ${refKey(to)}`;

function callOf({ snapshot }: PlanRequest, subject: string): Call | undefined {
  return snapshot.calls?.find((call) => subjectOf(call) === subject);
}

/** The candidate limits of a call: the known latencies above its own, ascending. */
function higherLimits(request: PlanRequest, subject: string): number[] {
  const limit = callOf(request, subject)?.maxLatencyMicroseconds ?? 0;
  const known = (request.snapshot.latency?.pairs ?? []).map(({ microseconds }) => microseconds);
  return [...new Set(known)].filter((microseconds) => microseconds > limit).sort((a, b) => a - b);
}

function withLimit(
  { snapshot, options }: PlanRequest,
  subjects: ReadonlySet<string>,
  limit?: number,
): PlanRequest {
  const calls = (snapshot.calls ?? []).map((call) => {
    if (!subjects.has(subjectOf(call))) return call;
    const { maxLatencyMicroseconds: _, ...rest } = call;
    return limit === undefined ? rest : { ...rest, maxLatencyMicroseconds: limit };
  });
  return { snapshot: { ...snapshot, calls }, options };
}

export const latency: LiftRule = {
  rule: 'latency',
  subjects({ snapshot }) {
    const running = new Set(snapshot.workloads.filter((one) => countReplicas(one) > 0).map(workloadKey));
    return (snapshot.calls ?? [])
      .filter(({ maxLatencyMicroseconds: limit }) => limit !== undefined)
      .filter(({ from, to }) => running.has(refKey(from)) && running.has(refKey(to)))
      .map(subjectOf)
      .sort(byName);
  },
  lift: (request, subjects) => withLimit(request, subjects),
  words(request, subject) {
    const limit = callOf(request, subject)?.maxLatencyMicroseconds;
    return `the call ${subject} must stay within ${counted(limit ?? 0, 'microseconds')}`;
  },
  degrees: {
    most: (request, subject) => higherLimits(request, subject).length,
    at(request, subject, index) {
      const limit = callOf(request, subject)?.maxLatencyMicroseconds ?? 0;
      return BigInt((higherLimits(request, subject)[index - 1] ?? limit) - limit);
    },
    liftBy(request, subject, amount) {
      const limit = callOf(request, subject)?.maxLatencyMicroseconds ?? 0;
      return withLimit(request, new Set([subject]), limit + Number(amount));
    },
    amount: (_, amount) => ({ value: String(amount), unit: 'microseconds' }),
  },
};
