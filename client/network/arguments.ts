import { parseDuration } from '../../src/kubernetes/input/duration.ts';
import { type Flags, type FlagValues, readFlags, UsageError } from '../terminal/flags.ts';

const DAY_MS = 86_400_000;

/** Parses a command that takes no positional arguments. */
export function onlyFlags<Options extends Flags>(
  argv: readonly string[],
  flags: Options,
): FlagValues<Options> {
  const { values, positionals } = readFlags<Flags>(argv, flags);
  if (positionals.length > 0) throw new UsageError(`unexpected argument ${positionals[0]}`);
  return values as FlagValues<Options>;
}

export function required(flag: string, text: string | undefined): string {
  if (!text) throw new UsageError(`--${flag} is required`);
  return text;
}

export function countUpTo(max: number, flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(text) || Number(text) > max)
    throw new UsageError(`--${flag} must be an integer from 1 to ${max}, not ${text}`);
  return Number(text);
}

/** @returns milliseconds */
export function duration(flag: string, text: string): number {
  const milliseconds = parseDuration(text);
  if (milliseconds === undefined || milliseconds < 1_000 || milliseconds > DAY_MS)
    throw new UsageError(`--${flag} must be a duration from 1s to 24h, such as 10m, not ${text}`);
  return milliseconds;
}
