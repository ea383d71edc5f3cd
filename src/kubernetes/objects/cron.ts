/** Cron schedules in UTC, in the dialect of Karpenter and CronJobs (robfig/cron). */

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** robfig/cron gives up after five years, too. */
const MAX_DAYS = 5 * 366;

const MACROS: ReadonlyMap<string, string> = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
]);

/** The first and last value of each field, and the names of its values. */
const FIELDS: readonly (readonly [first: number, last: number, names?: string])[] = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12, 'jan feb mar apr may jun jul aug sep oct nov dec'],
  [0, 6, 'sun mon tue wed thu fri sat'],
];

/** @returns the values in descending order; none if the field is invalid */
function valuesOf(field: string, [first, last, names = '']: (typeof FIELDS)[number]): number[] {
  const numberOf = (text: string): number =>
    /^\d+$/.test(text) ? Number(text) : first + names.split(' ').indexOf(text);
  const values = new Set<number>();
  for (const part of field.split(',')) {
    const [, any, low, high, step] = /^(?:([*?])|(\w+)(?:-(\w+))?)(?:\/([1-9]\d*))?$/.exec(part) ?? [];
    if (!any && !low) return [];
    const from = any ? first : numberOf(low);
    const to = high ? numberOf(high) : any || step ? last : from;
    if (from < first || to > last || from > to) return [];
    for (let value = from; value <= to; value += Number(step ?? 1)) values.add(value);
  }
  return [...values].sort((a, b) => b - a);
}

/** @returns the last time up to `nowMs` at which the schedule fired; −Infinity if never, and NaN if it is invalid */
export function lastFiring(schedule: string, nowMs: number): number {
  const texts = (MACROS.get(schedule.trim()) ?? schedule).trim().toLowerCase().split(/\s+/);
  const fields = FIELDS.map((field, i) => valuesOf(texts[i] ?? '', field));
  if (texts.length !== FIELDS.length || fields.some(({ length }) => length === 0)) return Number.NaN;
  const [minutes, hours, dates, months, weekdays] = fields;
  const times = hours.flatMap((hour) => minutes.map((minute) => (60 * hour + minute) * MINUTE_MS));
  // If both fields for the day are restricted, either one suffices.
  const needed = [texts[2], texts[4]].some((text) => /(^|,)[*?](\/1)?(,|$)/.test(text)) ? 2 : 1;
  for (let back = 0; back < MAX_DAYS; back++) {
    const start = (Math.floor(nowMs / DAY_MS) - back) * DAY_MS;
    // biome-ignore lint/style/noRestrictedGlobals: a given time in UTC reads no clock or time zone
    const day = new Date(start);
    const matches = Number(dates.includes(day.getUTCDate())) + Number(weekdays.includes(day.getUTCDay()));
    if (matches < needed || !months.includes(day.getUTCMonth() + 1)) continue;
    const time = times.find((each) => start + each <= nowMs);
    if (time !== undefined) return start + time;
  }
  return Number.NEGATIVE_INFINITY;
}
