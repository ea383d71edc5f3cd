import { parseDuration } from '../../src/kubernetes/input/duration.ts';
import { UsageError } from './flags.ts';

/**
 * Reads a flag whose bare number counts seconds. A duration is rounded up to whole seconds.
 * @param bare the numbers that the flag accepts
 * @throws UsageError
 */
export function secondsOf(
  flag: string,
  text: string | undefined,
  bare: RegExp = /^\d{1,15}$/,
): number | undefined {
  if (text === undefined) return undefined;
  if (bare.test(text)) return Number(text);
  const milliseconds = parseDuration(text);
  if (milliseconds === undefined || milliseconds > Number.MAX_SAFE_INTEGER)
    throw new UsageError(`${flag} must be a whole number of seconds or a duration such as 2m, not ${text}`);
  return Math.ceil(Math.round(milliseconds) / 1000);
}
