/** Weekdays as `Intl` names them in English. */
const DAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'] as const;
const MINUTE_MS = 60_000;
const DAY_MINUTES = 1440;
const FORMAT = /^(?:(\S+) +)?(\d{2}):(\d{2})-(\d{2}):(\d{2})(?: +(\S+))?$/;

/** A weekly maintenance window. */
export interface Window {
  /** The text as given, completed with its time zone. */
  readonly text: string;
  /** Days on which it opens, Sunday being 0. */
  readonly days: ReadonlySet<number>;
  /** Minutes since midnight; where `to` is not after `from`, it closes on the next day. */
  readonly from: number;
  readonly to: number;
  /** Formats a time as the weekday and time in the window's zone. */
  readonly clock: Intl.DateTimeFormat;
}

/**
 * Parses a window such as `Mon-Fri 22:00-05:00 Europe/Berlin`. The days may be a list such as `Sat,Sun`, and default
 * to all.
 * @param zone the IANA time zone to use if the text names none
 * @returns the window, or an error message
 */
export function parseWindow(text: string, zone: string): Window | string {
  const [, daysText, ...rest] = FORMAT.exec(text.trim()) ?? [];
  if (rest.length === 0) return `"${text}" is not a window such as "Mon-Fri 22:00-05:00 Europe/Berlin"`;
  const [fromHour, fromMinute, toHour, toMinute] = rest.slice(0, 4).map(Number);
  const days = daysText === undefined ? new Set(DAYS.keys()) : parseDays(daysText);
  if (days === undefined) return `"${text}": days must be ${DAYS.join(', ')}, as in Mon-Fri or Sat,Sun`;
  const [from, to] = [fromHour * 60 + fromMinute, toHour * 60 + toMinute];
  if (fromMinute > 59 || toMinute > 59 || from >= DAY_MINUTES || to > DAY_MINUTES || from === to)
    return `"${text}": the start must be from 00:00 to 23:59, and the end a different time up to 24:00`;
  const timeZone = rest[4] ?? zone;
  try {
    const clock = new Intl.DateTimeFormat('en-US', {
      timeZone,
      weekday: 'short',
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
    });
    return { text: rest[4] === undefined ? `${text.trim()} ${zone}` : text.trim(), days, from, to, clock };
  } catch {
    return `"${text}": unknown time zone ${timeZone}`;
  }
}

function parseDays(text: string): Set<number> | undefined {
  const days = new Set<number>();
  for (const part of text.split(',')) {
    const [first, last = first, ...more] = part.split('-').map((day) => DAYS.indexOf(day as 'Sun'));
    if (more.length > 0 || first < 0 || last < 0) return undefined;
    // A range such as Fri-Mon wraps around the week.
    for (let day = first; ; day = (day + 1) % DAYS.length) {
      days.add(day);
      if (day === last) break;
    }
  }
  return days;
}

/** Weekday, and minutes since midnight, in the zone of the window. */
function local(clock: Intl.DateTimeFormat, time: number): { day: number; minute: number } {
  const parts = new Map(clock.formatToParts(time).map(({ type, value }) => [type, value]));
  const minute = Number(parts.get('hour')) * 60 + Number(parts.get('minute'));
  return { day: DAYS.indexOf(parts.get('weekday') as 'Sun'), minute };
}

/** @param time in milliseconds since 1970 */
export function isOpen({ days, from, to, clock }: Window, time: number): boolean {
  const { day, minute } = local(clock, time);
  if (from < to) return days.has(day) && from <= minute && minute < to;
  const before = (day + DAYS.length - 1) % DAYS.length;
  return (days.has(day) && minute >= from) || (days.has(before) && minute < to);
}

/** The next time at which a window is open, which may be `time` itself. @param time in milliseconds since 1970 */
export function nextOpening(windows: readonly Window[], time: number): number {
  return Math.min(...windows.map((window) => (isOpen(window, time) ? time : openingOf(window, time))));
}

/** The first time at which no window is open, or `limit` if one stays open until then. */
export function nextClosing(windows: readonly Window[], time: number, limit: number): number {
  let next = time;
  while (next < limit && windows.some((window) => isOpen(window, next)))
    next = (Math.floor(next / MINUTE_MS) + 1) * MINUTE_MS;
  return Math.min(next, limit);
}

/** The largest daylight saving shift. */
const CHANGE_MINUTES = 120;

/** Steps towards the opening, minute by minute near the end, so that `Intl` handles daylight saving time. */
function openingOf(window: Window, time: number): number {
  let next = Math.ceil(time / MINUTE_MS) * MINUTE_MS;
  while (!isOpen(window, next)) {
    const left = (window.from - local(window.clock, next).minute + DAY_MINUTES) % DAY_MINUTES;
    next += Math.max(1, left - CHANGE_MINUTES) * MINUTE_MS;
  }
  return next;
}
