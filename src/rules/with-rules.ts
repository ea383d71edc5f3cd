/** A server before version 0.5 writes no rules into its plans. A client that has the request adds them. */
import { canonicalForRequest } from '../model/canonical.ts';
import { resolveOptions } from '../model/options.ts';
import { rulesOf, statedLimits } from '../model/plan/rules.ts';
import type { Plan } from '../model/plan.ts';
import { readQuestion } from '../model/read-question.ts';

/** @param request the body that the plan answers. If it cannot be read, the plan stays as it is. */
export function withRules(plan: Plan, request: unknown): Plan {
  if (plan.rules) return plan;
  const read = readQuestion(request);
  if ('errors' in read) return plan;
  const canonical = canonicalForRequest(read.snapshot, read.options);
  const options = resolveOptions(canonical, read.options);
  return { ...plan, rules: rulesOf(canonical, statedLimits(canonical, read.options), { ...plan, options }) };
}
