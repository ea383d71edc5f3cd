/** What views say about the steps of a report. */

import { formatMoney, signedMoney } from '../../model/decimal.ts';
import type { Step } from './format/steps.ts';
import type { Report } from './format.ts';
import { type Reader, settingNames } from './setting-names.ts';

/** Every view that states a step's saving adds this sentence. Empty if the saving has no condition. */
export function conditionText({ condition }: Pick<Step, 'condition'>): string {
  return condition ? `Only if ${condition}.` : '';
}

/** A report that is estimated as a whole has said so already. */
export function markedTitle({ title, isEstimated }: Step, report: Pick<Report, 'isEstimated'>): string {
  return isEstimated && !report.isEstimated ? `${title} (estimated)` : title;
}

/** The title in a list of all steps, where `+` means that it includes those above. */
export function ladderTitle(step: Step, report: Pick<Report, 'isEstimated'>): string {
  return `${step.standsAlone ? 'Alone:' : '+'} ${markedTitle(step, report)}`;
}

/** The step for instance types, if it was planned. */
export function typesStep(steps: readonly Step[]): Step | undefined {
  return steps.find(({ id, monthlyCost }) => id === 'instance-types' && monthlyCost !== undefined);
}

/** What a step saves beyond the step before it, or beyond the report's plan if it stands alone. Undefined for one without figures. */
export function addedBy(steps: readonly Step[], step: Step): string | undefined {
  const before = steps
    .slice(0, step.standsAlone ? 1 : steps.indexOf(step))
    .findLast(({ monthlyCost }) => monthlyCost !== undefined);
  if (!before?.monthlyCost || !step.monthlyCost) return undefined;
  return formatMoney(signedMoney(before.monthlyCost) - signedMoney(step.monthlyCost));
}

/** The steps that found nothing, as sentences without their full stops. */
export function fruitlessText(steps: readonly Step[], reader?: Reader): string[] {
  const titles = (wanted: Step['status']): string =>
    steps
      .filter(({ id, status }) => status === wanted && id !== 'consolidate')
      .map(({ title }) => title)
      .join('; ');
  return [
    titles('no-saving') && `These steps found no further saving: ${titles('no-saving')}`,
    titles('unsettled') &&
      `A longer search (${settingNames(reader, '--work-limit')}) may find a saving: ${titles('unsettled')}`,
  ].filter(Boolean);
}
