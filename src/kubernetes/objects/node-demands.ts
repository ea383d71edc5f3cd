import type { NodeSelector, PodSpec, NodeSelectorTerm as Term } from 'kubernetes-types/core/v1';
import { LIMITS } from '../../model/limits.ts';
import { integer } from '../../model/scheduling/node-selection.ts';
import {
  NODE_SELECTOR_OPERATORS,
  type NodeSelectorRequirement,
  type NodeSelectorTerm,
  TAINT_EFFECTS,
  type Toleration,
} from '../../model/snapshot/node-scheduling.ts';
import { isKnownToleration } from '../input/known-fields.ts';
import { isLabelValue } from '../input/label-syntax.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import type { Warnings } from '../warnings.ts';

/** A pod's own node selector, node affinity and tolerations. */
export interface NodeDemands {
  readonly nodeSelector: ReadonlyMap<string, string>;
  /** Alternative terms. Undefined allows every node, and an empty list none. */
  readonly terms: readonly NodeSelectorTerm[] | undefined;
  readonly tolerations: readonly Toleration[];
}

export function readDemands(spec: Unvalidated<PodSpec>, warnings: Warnings): NodeDemands {
  const required = spec
    .at('affinity')
    .at('nodeAffinity')
    .at('requiredDuringSchedulingIgnoredDuringExecution');
  return {
    nodeSelector: spec.at('nodeSelector').texts(),
    terms: required.isGiven ? readTerms(required) : undefined,
    tolerations: readTolerations(spec, warnings),
  };
}

/**
 * Reads node selector terms, and drops those that match nothing: empty ones, comparisons with a non-number, and
 * those with an invalid label value, even under NotIn (component-helpers, nodeSelectorRequirementsAsSelector).
 */
export function readTerms(selector: Unvalidated<NodeSelector>): NodeSelectorTerm[] {
  return selector
    .needed('nodeSelectorTerms')
    .list()
    .flatMap((term) => readTerm(term) ?? []);
}

/** @returns undefined for a term that matches nothing */
export function readTerm(term: Unvalidated<Term>): NodeSelectorTerm | undefined {
  const matchExpressions = term.at('matchExpressions').list().flatMap(readRequirement);
  const matchFields = term.at('matchFields').list().flatMap(readRequirement);
  if (matchExpressions.length + matchFields.length === 0) return undefined;
  if (matchExpressions.some(matchesNothing)) return undefined;
  return {
    ...(matchExpressions.length > 0 && { matchExpressions }),
    ...(matchFields.length > 0 && { matchFields }),
  };
}

function matchesNothing({ operator, values = [] }: NodeSelectorRequirement): boolean {
  if (!values.every(isLabelValue)) return true;
  return (operator === 'Gt' || operator === 'Lt') && integer(values[0]) === undefined;
}

export function readRequirement(
  requirement: Unvalidated<{ key: string; operator: string; values?: string[] }>,
): NodeSelectorRequirement[] {
  const key = requirement.needed('key').text();
  const operator = NODE_SELECTOR_OPERATORS.find((known) => known === requirement.needed('operator').text());
  const values = requirement.at('values').textList();
  if (operator === undefined)
    requirement.fault('selector', `the operator is not one of ${NODE_SELECTOR_OPERATORS.join(', ')}`);
  if (key === undefined || operator === undefined) return [];
  return [{ key, operator, ...(values.length > 0 && { values }) }];
}

/** Dropping a toleration is safe, because it only makes a pod less tolerant. */
function readTolerations(spec: Unvalidated<PodSpec>, warnings: Warnings): Toleration[] {
  return spec
    .at('tolerations')
    .list()
    .flatMap((toleration): Toleration[] => {
      if (!isKnownToleration(toleration, warnings)) return [];
      const operator = toleration.at('operator').text() || 'Equal';
      const key = toleration.at('key').text() || undefined;
      const value = toleration.at('value').text() || undefined;
      const effectText = toleration.at('effect').text() || undefined;
      const effect = TAINT_EFFECTS.find((known) => known === effectText);
      const isKnown = operator === 'Exists' || (operator === 'Equal' && key !== undefined);
      if (!isKnown || (effectText !== undefined && effect === undefined)) {
        warnings.add('unknown-toleration', 'Pod spec.tolerations', toleration.origin.title);
        return [];
      }
      return [
        {
          ...(key !== undefined && { key }),
          ...(operator === 'Exists' && { operator }),
          ...(value !== undefined && operator === 'Equal' && { value }),
          ...(effect !== undefined && { effect }),
        },
      ];
    });
}

/** A pod with this many alternatives is pinned. */
const MOST_TERMS = LIMITS.selectorTerms + 1;

/** The conjunction of two lists of alternative terms, truncated at `MOST_TERMS`. */
export function both(
  a: readonly NodeSelectorTerm[] | undefined,
  b: readonly NodeSelectorTerm[] | undefined,
): readonly NodeSelectorTerm[] | undefined {
  if (a === undefined) return b;
  if (b === undefined) return a;
  const terms: NodeSelectorTerm[] = [];
  for (const one of a)
    for (const other of b) {
      if (terms.length === MOST_TERMS) return terms;
      terms.push(joined(one, other));
    }
  return terms;
}

function joined(one: NodeSelectorTerm, other: NodeSelectorTerm): NodeSelectorTerm {
  const matchExpressions = [...(one.matchExpressions ?? []), ...(other.matchExpressions ?? [])];
  const matchFields = [...(one.matchFields ?? []), ...(other.matchFields ?? [])];
  return {
    ...(matchExpressions.length > 0 && { matchExpressions }),
    ...(matchFields.length > 0 && { matchFields }),
  };
}
