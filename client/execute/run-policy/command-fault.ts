import { spawnSync } from 'node:child_process';

/** A first word without substitutions, after any plain assignments. Other commands cannot be judged without running them. */
const FIRST_WORD =
  /^\s*(?:(?!PATH=)\w+=[\w./:@,-]*\s+)*((?:[\p{L}\d_./:~@+-]|\\.|'[^']*'|"[^"$`]*")+)(?=$|[;&|]|\s+(?![\s(]))/u;
const IS_PROGRAM = 'case $1 in */*) test -f "$1" && test -x "$1";; *) command -v -- "$1";; esac';

/** Why `sh` could not start a command; undefined if nothing speaks against it. It does not run the command. */
export function commandFault(command: string): string | undefined {
  const { error, status, stderr } = spawnSync('sh', ['-n', '-c', command], { encoding: 'utf8' });
  if (error) return 'commands run in sh, which is not on the PATH. On Windows, use Git Bash or WSL';
  if (status !== 0) return stderr.trim();
  if (command.trim() === '') return 'command not found: it is empty';
  const [, word] = FIRST_WORD.exec(command) ?? [];
  if (
    !word ||
    command.includes('||') ||
    spawnSync('sh', ['-c', `set -- ${word}; ${IS_PROGRAM}`]).status === 0
  )
    return undefined;
  if (word.includes('\\')) return `command not found: ${word}. Commands run in sh, so write paths with /`;
  return `command not found${word.includes('/') ? ' or not executable' : ''}: ${word}`;
}
