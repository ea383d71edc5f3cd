/** Starts a program by its name, as kubectl does. On Windows that includes batch files, which need `cmd.exe`. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { win32 } from 'node:path';

/** @throws if a batch file would read an argument as a command */
export function startProgram(command: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  const file = process.platform === 'win32' ? findProgram(command, options.env ?? process.env) : undefined;
  if (!file || !/\.(bat|cmd)$/i.test(file)) return spawn(command, args, options);
  if (!staysText(args))
    throw new Error(
      'a batch file cannot take arguments with a line break, with two % signs, or with both a quote and one of & | < > ^ ( )',
    );
  // Words that come from variables need no escapes for `cmd.exe` but their quotes.
  const words = [file, ...args].map((word, i) => [`RESTOW_WORD_${i}`, quoted(word)]);
  const line = words.map(([name]) => `%${name}%`).join(' ');
  return spawn(process.env['ComSpec'] ?? 'cmd.exe', ['/d', '/v:off', '/s', '/c', `"${line}"`], {
    ...options,
    env: { ...(options.env ?? process.env), ...Object.fromEntries(words) },
    windowsVerbatimArguments: true,
  });
}

/** Windows programs read backslashes as escapes only before a quote. */
function quoted(word: string): string {
  if (/^[\w./:-]+$/.test(word)) return word;
  return `"${word.replace(/\\+(?="|$)/g, '$&$&').replaceAll('"', '\\"')}"`;
}

/** A batch file parses its arguments again. It may then expand %NAME%, and a quote within one ends the quoting. */
export function staysText(args: readonly string[]): boolean {
  const line = args.join(' ');
  return !/[\r\n]|%.*%/.test(line) && !(line.includes('"') && /[&|<>^()]/.test(line));
}

/** Unlike `cmd.exe`, it does not look for a bare name in the working folder. An executable goes before any batch file. */
function findProgram(command: string, env: NodeJS.ProcessEnv): string | undefined {
  const [, path = ''] = Object.entries(env).findLast(([name]) => name.toUpperCase() === 'PATH') ?? [];
  const folders = /[\\/]/.test(command)
    ? ['.']
    : path.replaceAll('"', '').split(';').filter(win32.isAbsolute);
  const endings = /\.(com|exe|bat|cmd)$/i.test(command)
    ? [['']]
    : [
        ['.com', '.exe'],
        ['.bat', '.cmd'],
      ];
  return endings
    .flatMap((some) =>
      folders.flatMap((folder) => some.map((ending) => win32.resolve(folder, command + ending))),
    )
    .find(existsSync);
}
