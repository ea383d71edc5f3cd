/** Reads node names, or a label selector as `kubectl -l` takes it. */

import type { Evacuate } from '../../model/options/node-choice.ts';
import { nameList } from '../../model/values/name-list.ts';
import { UnexpectedText } from './text.ts';

/** Marks a selector that would otherwise read as names, such as the bare key `gpu`. */
export const SELECTOR_PREFIX = 'label:';

type Requirement = NonNullable<Evacuate['matchExpressions']>[number];

const EXISTENCE = /^(!?)\s*([\w./-]+)$/;
const EQUALITY = /^([\w./-]+)\s*(!=|==?)\s*([\w.-]*)$/;
const MEMBERSHIP = /^([\w./-]+)\s+(in|notin)\s*\(([\w.,\s-]*)\)$/;

export function evacuationOf(text: string): Evacuate {
  const isMarked = text.startsWith(SELECTOR_PREFIX);
  if (!isMarked && !/[=!(]/.test(text)) return { nodes: nameList(text) };
  // A comma within parentheses separates values.
  const parts = text.slice(isMarked ? SELECTOR_PREFIX.length : 0).split(/,(?![^()]*\))/);
  return { matchExpressions: parts.map((part) => requirementOf(part.trim())) };
}

function requirementOf(text: string): Requirement {
  const [, not, bare] = EXISTENCE.exec(text) ?? [];
  if (bare) return { key: bare, operator: not ? 'DoesNotExist' : 'Exists' };
  const [, key, operator, values] = EQUALITY.exec(text) ?? MEMBERSHIP.exec(text) ?? [];
  if (!key)
    throw new UnexpectedText('node names, or a label selector such as "pool=blue,zone in (a,b),!gpu"');
  return {
    key,
    operator: operator === '!=' || operator === 'notin' ? 'NotIn' : 'In',
    values: nameList(values),
  };
}
