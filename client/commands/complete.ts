import { LATENCY_MODES, STRATEGY_CHOICES } from '../../src/model/options.ts';
import { FORMAT_NAMES } from '../terminal/format.ts';
import type { Command } from './command.ts';

/** Cobra's completion directive that turns off file names. */
const NO_FILES = ':4';
const FILES = ':0';

/** Flags that take one of a few words. Of others shells propose files. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  output: FORMAT_NAMES,
  strategy: STRATEGY_CHOICES,
  'latency-in': LATENCY_MODES,
  'dry-run': ['client', 'server', 'none'],
};

/**
 * Answers kubectl's call of `kubectl_complete-restow`. The last word is incomplete. Prints one candidate and its
 * description per line, and then a directive.
 * @param contexts reads the kubeconfig's contexts on demand
 */
export function complete(
  words: readonly string[],
  commands: ReadonlyMap<string, Command>,
  contexts: () => readonly string[],
): string {
  const begun = words.at(-1) ?? '';
  if (words.length <= 1)
    return answer(
      [...commands].map(([name, { summary }]) => `${name}\t${summary}`),
      begun,
    );
  const flags = Object.entries(commands.get(words[0])?.flags ?? {});
  const [given, value] =
    begun.startsWith('--') && begun.includes('=') ? begun.split('=') : [words.at(-2), begun];
  const [flag] = flags.find(([name, { short }]) => given === `--${name}` || given === `-${short}`) ?? [];
  const values = flag === 'context' ? contexts() : VALUES[flag ?? ''];
  if (values !== undefined) return answer(values, value);
  if (begun.startsWith('-'))
    return answer(
      flags.map(([name]) => `--${name}`),
      begun,
    );
  return `${FILES}\n`;
}

function answer(candidates: readonly string[], begun: string): string {
  return [...candidates.filter((each) => each.startsWith(begun)), NO_FILES, ''].join('\n');
}
