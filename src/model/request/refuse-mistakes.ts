/**
 * Refuses the likely mistakes of a request as it comes in. Readers of stored data never call this, so a snapshot that
 * an earlier release accepted still plans, with warnings.
 */

import { isSameRule } from '../compliance.ts';
import { inDocumentOrder } from '../input/document-order.ts';
import type { InputErrors } from '../input-error.ts';
import { unmatchedRules } from '../mistakes/compliance.ts';
import { latencyMistakes } from '../mistakes/latency.ts';
import type { Mistake } from '../mistakes/mistake.ts';
import {
  commitmentsOfSeveralClouds,
  fractionalDiscounts,
  monthlyPrices,
  noCommitmentMatches,
  trafficInCents,
} from '../mistakes/prices.ts';
import { headroomMistakes, sizeMistakes } from '../mistakes/sizes.ts';
import { withOpenable } from '../options/openable.ts';
import type { PlanRequest } from '../read-request.ts';
import { isConverted } from '../snapshot/cluster-facts.ts';
import type { ComplianceRule } from '../snapshot/compliance.ts';
import { ErrorList, type Path } from '../values/error-list.ts';

export function addMistakes(errors: ErrorList, mistakes: readonly Mistake[]): ErrorList {
  for (const { path, message } of mistakes) errors.add(path, 'range', () => message);
  return errors;
}

/**
 * @param request is valid
 * @param at where the snapshot stands in its document
 * @param hasNewRules whether its compliance rules come from a person, and not from a stored plan or deployment
 */
export function mistakesIn(
  { snapshot, options }: PlanRequest,
  at: Path = ['snapshot'],
  hasNewRules = true,
): InputErrors | undefined {
  // What a person added to a cluster was checked when it was converted.
  const written = isConverted(snapshot)
    ? []
    : [
        ...sizeMistakes(snapshot),
        ...monthlyPrices(snapshot),
        ...trafficInCents(snapshot),
        ...latencyMistakes(snapshot),
        ...fractionalDiscounts(snapshot),
        ...commitmentsOfSeveralClouds(snapshot),
        ...(snapshot.commitments ? noCommitmentMatches(withOpenable(snapshot, options.openable)) : []),
      ];
  const errors = addMistakes(new ErrorList(at), written);
  if (hasNewRules) addUnmatched(errors, { snapshot, options }, snapshot.compliance ?? []);
  return errors.total > 0
    ? inDocumentOrder(at.length > 0 ? { snapshot } : snapshot, '', [errors])
    : optionMistakesIn({ snapshot, options });
}

/** The new compliance rules that match nothing, with pointers from `/compliance`. One that is stored already passes. */
export function newRuleMistakes(
  request: PlanRequest,
  compliance: readonly ComplianceRule[],
  stored: readonly ComplianceRule[] = [],
): InputErrors | undefined {
  const errors = addUnmatched(new ErrorList(), request, compliance, stored);
  return errors.total > 0 ? inDocumentOrder({ compliance }, '', [errors]) : undefined;
}

function addUnmatched(
  errors: ErrorList,
  { snapshot, options }: PlanRequest,
  rules: readonly ComplianceRule[],
  stored: readonly ComplianceRule[] = [],
): ErrorList {
  if (rules.length === 0) return errors;
  for (const { rule, path, kind, message } of unmatchedRules(withOpenable(snapshot, options.openable), rules))
    if (!stored.some((each) => isSameRule(each, rule))) errors.add(path, kind, () => message);
  return errors;
}

export function optionMistakesIn({ snapshot, options }: PlanRequest): InputErrors | undefined {
  const errors = addMistakes(new ErrorList(['options']), headroomMistakes(snapshot, options));
  return errors.total > 0 ? inDocumentOrder({ options }, '', [errors]) : undefined;
}
