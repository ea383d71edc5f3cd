/** The one reader of settings: for files, queries, forms, request bodies and a deployment's options. */

import type { z } from 'zod';
import type { JsonRecord } from '../../input/record.ts';
import { AMOUNT_RULES } from '../../model/input/amount-rules.ts';
import { inDocumentOrder } from '../../model/input/document-order.ts';
import { structureOf } from '../../model/input/structure.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { withAlphaInObjective } from '../../model/options/alpha.ts';
import { Options } from '../../model/options.ts';
import { withStart } from '../../model/read-request.ts';
import { ErrorList, type Path } from '../../model/values/error-list.ts';
import { isRecord } from '../../model/values/records.ts';
import { isSame, type Split, splitOptions } from './combine.ts';
import { PlanningSettings, SettingsFile } from './definition.ts';
import { expandShortForms, withShortNames } from './short-forms.ts';

/** The options and settings of a document, beside its other fields. */
export type ReadSettings = JsonRecord & { options: Options };

/**
 * Makes a reader for documents in which each setting has any of its forms, and stands by itself or in `options`.
 * The reader returns full forms, with every option in `options` and every other setting beside it.
 * @param schemas of the fields that the reader validates. Others, such as a snapshot, are left to the caller.
 * @param isStrict whether any other field is an error
 */
export function settingsReader(
  schemas: z.ZodRawShape,
  isStrict = false,
): (document: unknown) => { settings: ReadSettings } | InputErrors {
  const check = structureOf(withShortNames(schemas), AMOUNT_RULES);
  const names = Object.keys({ ...PlanningSettings.shape, ...(!isStrict && schemas) });
  return (document) => {
    const errors = new ErrorList();
    const lists = [errors];
    const spelled = inFullForm(withFullOptions(document, lists), [], lists);
    const full = isRecord(spelled) ? withSettingsBeside(spelled, names, errors) : spelled;
    const named = Object.entries(Object(full)).filter(([name]) => Object.hasOwn(schemas, name));
    if (lists.every(({ total }) => total === 0) || isStrict)
      check(isStrict || !isRecord(full) ? full : Object.fromEntries(named), [], errors);
    const canSplit = errors.total === 0 && isRecord(Object(full).options ?? {});
    const settings = canSplit ? splitOptions(full as JsonRecord, errors) : full;
    return orErrors({ settings: settings as ReadSettings }, spelled, lists);
  };
}

/** A document whose `options` are in full form. For routes that take options, but no other settings. */
export function withOptionsInFull(document: unknown): { document: unknown } | InputErrors {
  const lists: ErrorList[] = [];
  return orErrors({ document: withFullOptions(document, lists) }, document, lists);
}

function orErrors<Result>(result: Result, document: unknown, lists: ErrorList[]): Result | InputErrors {
  return lists.some(({ total }) => total > 0) ? inDocumentOrder(document, '', lists) : result;
}

function withFullOptions(document: unknown, lists: ErrorList[]): unknown {
  if (!isRecord(document) || !isRecord(document['options'])) return document;
  return { ...document, options: withAlphaInObjective(inFullForm(document['options'], ['options'], lists)) };
}

/** A whole plan in `from` is reduced first, because the schemas know only what the search needs of it. */
function inFullForm(settings: unknown, path: Path, lists: ErrorList[]): unknown {
  const inPlan = new ErrorList([...path, 'from']);
  const errors = new ErrorList(path);
  lists.push(inPlan, errors);
  return expandShortForms(withStart(settings, inPlan), errors);
}

/**
 * Moves the settings that are no options of the solver out of `options`, to stand beside it.
 * The `options` of a report's step can thus be sent back as they are.
 * @param names those of all settings
 */
function withSettingsBeside(document: JsonRecord, names: readonly string[], errors: ErrorList): JsonRecord {
  const { options } = document;
  const isBeside = (name: string): boolean =>
    names.includes(name) && name !== 'alpha' && !Object.hasOwn(Options.shape, name);
  if (!isRecord(options) || !Object.keys(options).some(isBeside)) return document;
  const entries = Object.entries(options);
  const result: JsonRecord = {
    ...document,
    options: Object.fromEntries(entries.filter(([name]) => !isBeside(name))),
  };
  for (const [name, value] of entries.filter(([key]) => isBeside(key))) {
    const other = document[name];
    if (other === undefined) result[name] = value;
    else if (name === 'unpin') result[name] = [...new Set([other, value].flat())];
    // `catalog: true` asks for the request's own catalog.
    else if (!(isSame(other, value) || (name === 'catalog' && value === true && other)))
      errors.add(['options', name], 'contradiction', () => `${name} is given twice, with different values`);
  }
  return result;
}

const readFile = settingsReader(SettingsFile.shape, true);

/** Validates a settings file. An empty file has no settings. */
export function readSettingsFile(document: unknown): Split<SettingsFile> | InputErrors {
  const read = readFile(withUsageFields(document ?? {}));
  return 'errors' in read ? read : (read.settings as Split<SettingsFile>);
}

/** Gathers the short forms `usage: none`, `usageWindow` and `usageSelector` under `usage`. */
function withUsageFields(file: unknown): unknown {
  if (!isRecord(file)) return file;
  const { usage = {}, usageWindow: window, usageSelector: selector, ...others } = file;
  const fields = typeof usage === 'string' ? { source: usage } : usage;
  const isFull = window === undefined && selector === undefined && fields === usage;
  return isFull || !isRecord(fields) ? file : { ...others, usage: { window, selector, ...fields } };
}
