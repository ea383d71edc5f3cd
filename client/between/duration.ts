/** Milliseconds per unit. */
const UNITS = { h: 3_600_000, m: 60_000, s: 1000 } as const;
const FORMAT = /^(?:(\d{1,6})h)?(?:(\d{1,6})m)?(?:(\d{1,6})s)?$/;

/** Parses a duration such as `1h30m` or `45s`. @returns milliseconds; undefined for any other text */
export function parseDuration(text: string): number | undefined {
  const found = text === '' ? null : FORMAT.exec(text);
  if (found === null) return undefined;
  const [, hours = 0, minutes = 0, seconds = 0] = found;
  return Number(hours) * UNITS.h + Number(minutes) * UNITS.m + Number(seconds) * UNITS.s;
}

/** Formats a duration in at most two units, such as `2h 5m` or `40s`. */
export function durationText(milliseconds: number): string {
  let rest = Math.max(0, Math.round(milliseconds / 1000)) * 1000;
  const parts = Object.entries(UNITS).flatMap(([unit, length]) => {
    const count = Math.floor(rest / length);
    rest -= count * length;
    return count > 0 ? [`${count}${unit}`] : [];
  });
  return parts.slice(0, 2).join(' ') || '0s';
}
