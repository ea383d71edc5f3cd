import type { LabelSelector, LabelSelectorRequirement } from 'kubernetes-types/meta/v1';
import { meets } from '../../model/scheduling/node-selection.ts';
import type { NodeSelectorRequirement } from '../../model/snapshot/node-scheduling.ts';
import { isLabelKey, isLabelValue } from '../input/label-syntax.ts';
import type { Unvalidated } from '../input/unvalidated.ts';

/** All requirements must hold. An empty list matches everything. */
export type Selector = readonly NodeSelectorRequirement[];

const OPERATORS = ['In', 'NotIn', 'Exists', 'DoesNotExist'] as const;

/**
 * Reports the same errors as `metav1.LabelSelectorAsSelector`.
 * @returns undefined for an absent selector, which matches nothing
 */
export function readSelector(selector: Unvalidated<LabelSelector>): Selector | undefined {
  if (!selector.isGiven) return undefined;
  const requirements: NodeSelectorRequirement[] = [];
  for (const key of selector.keys())
    if (key !== 'matchLabels' && key !== 'matchExpressions')
      selector.fault('selector', 'a label selector supports only matchLabels and matchExpressions');
  for (const [key, value] of selector.at('matchLabels').texts()) {
    if (!isLabelKey(key) || !isLabelValue(value))
      selector.at('matchLabels').fault('selector', 'not a valid label');
    requirements.push({ key, operator: 'In', values: [value] });
  }
  for (const expression of selector.at('matchExpressions').list())
    requirements.push(...readExpression(expression));
  return requirements;
}

function readExpression(expression: Unvalidated<LabelSelectorRequirement>): NodeSelectorRequirement[] {
  const key = expression.needed('key').text();
  const operator = OPERATORS.find((known) => known === expression.needed('operator').text());
  const values = expression.at('values').textList();
  if (operator === undefined) expression.fault('selector', `not one of ${OPERATORS.join(', ')}`);
  else if ((operator === 'In' || operator === 'NotIn') !== values.length > 0)
    expression.fault('selector', 'In and NotIn require values; other operators take none');
  else if ((key !== undefined && !isLabelKey(key)) || !values.every(isLabelValue))
    expression.fault('selector', 'not a valid label key or value');
  else if (key !== undefined) return [{ key, operator, values }];
  return [];
}

/** Source: apimachinery `labels/selector.go`, Requirement.Matches. */
export function matches(selector: Selector | undefined, labels: ReadonlyMap<string, string>): boolean {
  return selector?.every((requirement) => meets(requirement, labels.get(requirement.key))) ?? false;
}
