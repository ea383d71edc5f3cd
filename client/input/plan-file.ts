import { parseDocument } from '../../src/input/documents.ts';
import { ReadError } from '../../src/input/read-error.ts';
import { type JsonRecord, recordAt } from '../../src/input/record.ts';
import type { Plan } from '../../src/model/plan.ts';
import { isSavedPlan, readPlan } from '../../src/model/read-plan.ts';
import { errorLine } from '../../src/model/values/error-list.ts';
import { revealed } from '../planner/pseudonyms/pseudonyms.ts';
import { Failure } from '../terminal/failure.ts';
import { UsageError } from '../terminal/flags.ts';
import { readText } from './files.ts';

/** The states of a deployment's plan, and of a job, before there is a result. */
const UNSOLVED: readonly unknown[] = ['planning', 'queued', 'running'];

/** The file that a command is given. @throws UsageError */
export function onePlan([file, ...more]: readonly string[]): string {
  if (file === undefined || more.length > 0) throw new UsageError('expected exactly one PLAN');
  return file;
}

/** Reads an applicable plan from a file, or from standard input for `-`. @throws Failure */
export function planFrom(file: string): Plan {
  return feasiblePlan(documentIn(file), file);
}

/** `planFrom`, unless the file is a deployment's plan that was rejected. @throws Failure */
export function planToApply(file: string): Plan {
  const document = documentIn(file);
  if (document['state'] !== 'rejected') return feasiblePlan(document, file);
  const reason = typeof document['reason'] === 'string' ? ` (${JSON.stringify(document['reason'])})` : '';
  throw new Failure(`the plan in ${file} was rejected${reason}. Request a new plan`);
}

function feasiblePlan(document: JsonRecord, file: string): Plan {
  const plan = wholePlan(planIn(document, file), file);
  if (plan.violations?.length) throw new Failure('the plan is infeasible: it lists rule violations');
  return plan;
}

/** @throws Failure that names the first field that cannot be read */
export function wholePlan(document: JsonRecord, file: string): Plan {
  const plan = readPlan(document);
  if (!('errors' in plan)) return plan;
  if (!isSavedPlan(document)) throw noPlan(file);
  throw new Failure(`${file} is not a plan that this version can read: ${errorLine(plan.errors[0])}`, 2);
}

function noPlan(file: string, cause = ''): Failure {
  return new Failure(`${file} is not a plan${cause}; create one with \`kubectl restow plan -o json\``, 2);
}

/** The plan in a file, which may also be a job or an explanation. Only its outline is checked. @throws Failure */
export function planDocument(file: string): JsonRecord & { slots: unknown[] } {
  return planIn(documentIn(file), file);
}

export function documentIn(file: string): JsonRecord {
  try {
    return recordAt(parseDocument(readText(file)));
  } catch (error) {
    throw error instanceof ReadError ? noPlan(file, ` (${error.message})`) : error;
  }
}

export function planIn(document: JsonRecord, file: string): ReturnType<typeof planDocument> {
  const plan = 'slots' in document ? document : recordAt(document, 'plan');
  if (Array.isArray(plan['slots'])) return revealed({ ...plan, slots: plan['slots'] });
  if (!UNSOLVED.includes(document['state'])) throw noPlan(file);
  throw new Failure(`the plan in ${file} is still being solved; wait, and download it again`, 2);
}
