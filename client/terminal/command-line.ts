/** Builds the commands that Restow suggests. They repeat the user's arguments, so they keep the cluster and the safeguards. */

import { withoutCredentials } from './credentials.ts';
import { shellCommand } from './layout.ts';

/** Parsed arguments: the value of each flag, and the others as `files`. */
export type Arguments = Readonly<Record<string, unknown>> & {
  readonly files?: readonly string[] | undefined;
};

/** These take a URL, which may carry a password or a token. */
const URL_FLAGS = ['prometheus', 'opencost', 'service'];

/** The words of a command. A flag whose value is undefined or false is left out. */
export function commandWords(command: readonly string[], { files = [], ...flags }: Arguments): string[] {
  const words = Object.entries(flags).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => {
      const flag = name === 'output' ? '-o' : `--${name}`;
      if (value === true || (name === 'catalog' && value === '')) return flag;
      if (typeof value !== 'string') return [];
      const text = URL_FLAGS.includes(name) ? withoutCredentials(value).replace(/[?#].*/s, '') : value;
      return /^-./.test(text) ? `--${name}=${text}` : [flag, text];
    }),
  );
  return [...command, ...files.map((file) => (/^-./.test(file) ? `./${file}` : file)), ...words];
}

/** The arguments that choose the cluster. */
export function connectionOf({
  kubeconfig,
  context,
}: {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}): Arguments {
  return { kubeconfig, context };
}

/** A command on one line, quoted for the shell. */
export function commandText(command: readonly string[], values: Arguments): string {
  return shellCommand(commandWords(command, values), Number.POSITIVE_INFINITY).trimStart();
}

/** The end of a sentence that names several commands, such as `, with --context prod`. Empty for the default cluster. */
export function withConnection(values: Parameters<typeof connectionOf>[0] = {}): string {
  const flags = commandText([], connectionOf(values));
  return flags && `, with ${flags}`;
}
