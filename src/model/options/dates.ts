/** A claim must know which of a deployment's options are newer than a plan, whose request may override the others. */

export const CHANGED_AT_HEADER = 'Restow-Changed-At';

/** When each option last changed, in Unix milliseconds. An unknown date is left out. */
export type OptionDates = Readonly<Record<string, number>>;

export function formatOptionDates(dates: OptionDates): string {
  return Object.entries(dates)
    .map(([name, at]) => `${name}=${at}`)
    .join(', ');
}
