/** A compliance rule that matches nothing is probably misspelt, and protects nothing. */
import { noWorkload } from '../input/pairs.ts';
import type { InputError } from '../input-error.ts';
import { allowanceIn, isAbout } from '../options/compliance-scope.ts';
import type { ComplianceRule } from '../snapshot/compliance.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';
import type { Mistake } from './mistake.ts';

export interface UnmatchedRule extends Pick<Mistake, 'path' | 'message'> {
  readonly rule: ComplianceRule;
  readonly kind: InputError['code'];
}

/** @param snapshot with the nodes that a plan may add */
export function unmatchedRules(
  snapshot: Snapshot,
  rules: readonly ComplianceRule[] = snapshot.compliance ?? [],
): UnmatchedRule[] {
  if (rules.length === 0) return [];
  const { nodes, workloads } = snapshot;
  const allowsNode = allowanceIn(snapshot);
  const known = new Set(workloads.map(workloadKey));
  const matches = (rule: ComplianceRule): boolean => workloads.some((workload) => isAbout(rule, workload));
  return rules.flatMap((rule, r) => {
    const at = (...path: (string | number)[]) => ({ rule, path: ['compliance', r, ...path] });
    const found = (rule.workloads ?? []).flatMap((ref, i): UnmatchedRule[] =>
      known.has(refKey(ref)) || matches({ workloads: [ref] })
        ? []
        : [{ ...at('workloads', i), kind: 'unknown-workload', message: noWorkload(known, ref) }],
    );
    if (found.length === 0 && !matches(rule) && (rule.workloads || rule.matchLabels)) {
      const field = rule.workloads?.length === 0 ? 'workloads' : 'matchLabels';
      const message =
        field === 'workloads'
          ? 'the list names no workload'
          : `no ${rule.workloads ? 'listed ' : ''}workload has these labels`;
      found.push({ ...at(field), kind: 'unknown-workload', message });
    }
    if (rule.locations?.length && !nodes.some((node) => allowsNode(rule, node)))
      found.push({
        ...at('locations'),
        kind: 'range',
        message: 'no node is in any of these locations or regions',
      });
    return found;
  });
}
