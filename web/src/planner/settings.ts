/** A plan has one settings object. The form's fields, its JSON and the comparison's labels are views of it. */

import { derived } from '../../../src/model/options/inherit.ts';
import { DEFAULT_WORK_LIMIT, MAX_WORK_LIMIT, type Options } from '../../../src/model/options.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import { UNPIN_VALUES, type UnpinValue } from '../../../src/model/snapshot/assumptions.ts';
import { oneLine } from '../../../src/network/drawing.ts';
import type { StepOptions } from '../../../src/planning/report/format.ts';
import { PlanningSettings } from '../../../src/planning/settings/definition.ts';
import { settingsReader } from '../../../src/planning/settings/read.ts';
import { withPermissions } from '../../../src/planning/solve-request.ts';
import { InvalidSettings } from '../api/invalid-settings.ts';
import type { Cluster } from '../input/convert.ts';
import type { OFFERS } from '../input/offers.ts';

/** The `options` of `POST /v1/reports`. */
export type Settings = Options & Pick<StepOptions, (typeof OFFERS)[number]> & { unpin?: UnpinValue[] };

/** Of the settings that have a field in the form. */
export const LABELS = {
  objective: 'Goal',
  rebalance: 'Rebalance',
  makeRoom: 'Make room',
  strategy: 'Strategy',
  maxMoves: 'Maximum moves',
  workLimit: 'Search effort',
  keepSpread: 'Keep workloads spread',
  keepLatency: 'Keep calls as fast',
  restarts: 'Restarts',
  allowRecreate: 'Allow restarts with downtime',
  unpin: 'Unpin',
  catalog: 'Cheaper instance types',
  rightSize: 'Lower requests',
  spot: 'Spot nodes',
  arm: 'Arm nodes',
  crossRegions: 'Move between regions',
  localRouting: 'Local routing',
} as const satisfies Partial<Record<keyof Settings, string>>;

export const OBJECTIVES = { weighted: 'Balance cost and moves', lexicographic: 'Lowest cost' } as const;

export const EFFORTS = new Map([
  [2_000_000, 'Quick'],
  [DEFAULT_WORK_LIMIT, 'Normal'],
  [MAX_WORK_LIMIT, 'Thorough'],
]);

function valueText(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  const text = JSON.stringify(value)?.replace(/"(nodes|kind)":|["{}[\]]/g, '') || 'default';
  return OBJECTIVES[text as keyof typeof OBJECTIVES] ?? oneLine(text, 60);
}

/** Such as `Maximum moves: 1`. A setting without a field goes by its name in the JSON. */
export function settingText(name: string, value: unknown): string {
  const effort = name === 'workLimit' && EFFORTS.get(Number(value));
  return `${LABELS[name as keyof typeof LABELS] ?? name}: ${effort || valueText(value)}`;
}

/** The settings that plan a step of the report. A step lifts pins in addition to those that are lifted. */
export function withStep(settings: Settings, { unpin = [], ...step }: StepOptions): Settings {
  const lifted = UNPIN_VALUES.filter((pin) => unpin.includes(pin) || settings.unpin?.includes(pin));
  return { ...settings, ...step, ...(lifted.length > 0 && { unpin: lifted }) };
}

function optionsOf({
  catalog,
  rightSize,
  spot,
  arm,
  crossRegions,
  localRouting,
  unpin,
  ...options
}: Settings): Options {
  return options;
}

const { emptyDirs: _, offer: __, growth: ___, ...OF_PAGE } = PlanningSettings.shape;
const readSettings = settingsReader(OF_PAGE, true);

/** The JSON can hold anything, and short forms too. @throws InvalidSettings */
export function inFullForm(given: Settings): Settings {
  const read = readSettings(given);
  if ('errors' in read)
    throw new InvalidSettings(read.errors.map((each) => ({ ...each, pointer: `/options${each.pointer}` })));
  const { options, ...others } = read.settings;
  return { ...options, ...others };
}

export function requestOf({ snapshot, isDump }: Cluster, settings: Settings): PlanRequest {
  const options = derived({ savingCurve: true }, optionsOf(settings));
  // The conversion of a dump has lifted its pins.
  return withPermissions({ snapshot, options }, { ...settings, unpin: isDump ? undefined : settings.unpin });
}
