/** Reads a plan of any release. What only describes the plan may be unknown, but what binds a run may not. */

import type { z } from 'zod';
import { type InputError, type InputErrors, MAX_ERRORS, pointer } from './input-error.ts';
import { Plan } from './plan.ts';
import { upgradePlan } from './upgrade/plan.ts';
import { isRecord } from './values/records.ts';

type Path = readonly PropertyKey[];

/** A later release must put each new rule into one of these parts, so that this one refuses the plan. */
const BINDING =
  /^\/(options|rules|assumptions|facts|traffic|reserve|room|opened|returnable|unmet|violations|status|slots\/\d+\/moves)(\/|$)/;

/** Whether Restow wrote the document. Any other may state only moves. */
export function isSavedPlan(document: unknown): boolean {
  return isRecord(document) && ('solverVersion' in document || 'questionDigest' in document);
}

/** A whole plan, without the descriptions that this version does not know. */
export function readPlan(document: unknown): Plan | InputErrors {
  const first = Plan.safeParse(document);
  if (first.success) return upgradePlan(first.data);
  const known = withoutUnknown(document, first.error.issues);
  if ('errors' in known) return known;
  const second = Plan.safeParse(known.plan);
  if (second.success) return upgradePlan(second.data);
  return listed(
    second.error.issues.map(({ path, message }) => ({ pointer: pointer(path), code: 'format', message })),
  );
}

/** The first step of `readPlan`, for a caller that also takes partial plans. Other faults stay in the plan. */
export function withoutUnknown(
  document: unknown,
  issues: readonly z.core.$ZodIssue[] = Plan.safeParse(document).error?.issues ?? [],
): { plan: unknown } | InputErrors {
  const version = valueAt(document, ['solverVersion']);
  // In a plan written by hand, an unknown field is a typing error.
  if (issues.length === 0 || typeof version !== 'string' || !valueAt(document, ['options']))
    return { plan: document };
  const fields = issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : [],
  );
  const values = issues
    .filter(({ code }) => code === 'invalid_value' || code === 'invalid_union')
    .map(({ path }) => path)
    .filter((path) => valueAt(document, path) !== undefined);
  const advice = `The plan was made by Restow ${version.split('+')[0].slice(0, 20)}; use that version or a later one`;
  const refusals = (paths: Path[], code: InputError['code'], what: string): InputError[] =>
    paths
      .map((path) => ({ pointer: pointer(path), code, message: `unknown ${what}. ${advice}` }))
      .filter((error) => BINDING.test(error.pointer));
  const errors = [...refusals(fields, 'unknown-field', 'field'), ...refusals(values, 'format', 'value')];
  if (errors.length > 0) return listed(errors);

  const plan: unknown = JSON.parse(JSON.stringify(document));
  for (const path of fields) Reflect.deleteProperty(parentOf(plan, path), path[path.length - 1]);
  for (const path of values) replaceValue(plan, path);
  // Removed entries have left holes, so that the other paths stayed valid.
  return {
    plan: JSON.parse(JSON.stringify(plan, (_, value) => (Array.isArray(value) ? value.flat(0) : value))),
  };
}

/** Gives an unknown enum value its general substitute, or else removes the list entry or block that holds it. */
function replaceValue(plan: unknown, path: Path): void {
  const parent = parentOf(plan, path);
  if (path[0] === 'warnings')
    Object.assign(parent, { code: 'conversion', cause: parent['cause'] ?? parent['code'] });
  else if (path[0] === 'stoppedBy') parent['stoppedBy'] = 'strategy-end';
  else if (path[0] === 'unreached') parent['rule'] = undefined;
  else {
    const depth = Math.max(
      0,
      path.findLastIndex((step) => typeof step === 'number'),
    );
    Reflect.deleteProperty(parentOf(plan, path.slice(0, depth + 1)), path[depth]);
  }
}

function valueAt(document: unknown, path: Path): unknown {
  return path.reduce((value, step) => Object(value)[step], document);
}

function parentOf(document: unknown, path: Path): Record<string, unknown> {
  return Object(valueAt(document, path.slice(0, -1)));
}

function listed(errors: InputError[]): InputErrors {
  return { errors: errors.slice(0, MAX_ERRORS), total: errors.length };
}
