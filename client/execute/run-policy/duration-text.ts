/** Milliseconds per unit. */
const UNITS = { h: 3_600_000, m: 60_000, s: 1000 } as const;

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
