import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { byName } from '../../src/model/replicas/placement.ts';

/** Kinds of names. A name that occurs in two kinds gets two pseudonyms. */
export const NAME_KINDS = ['namespace', 'workload', 'pod', 'node', 'place', 'label', 'object'] as const;
export type NameKind = (typeof NAME_KINDS)[number];

/** Such as `anon-node-000012`: nothing else looks like it, so it is found in messages, too. */
const PSEUDONYM = new RegExp(`anon-(${NAME_KINDS.join('|')})-\\d{6}`, 'g');

/** Pseudonyms, and the names that they stand for. Once given, a pseudonym stays, so that plans of different days can be compared. */
export class Pseudonyms {
  readonly #of = new Map<string, string>();
  readonly #names = new Map<string, string>();

  /** @param known names by pseudonym, as `entries` has them */
  constructor(known: Readonly<Record<string, string>> = {}) {
    for (const [pseudonym, name] of Object.entries(known)) this.#add(pseudonym, name);
  }

  get entries(): Record<string, string> {
    return Object.fromEntries(this.#names);
  }

  /**
   * Gives pseudonyms to names that have none, in the order of the names: where solvers choose by name among what is equal, they choose
   * the same as with the names themselves.
   */
  learn(kind: NameKind, names: Iterable<string>): void {
    // Names of namespaces are compared with what follows them, as in `shop/web`.
    const compared = (name: string) => (kind === 'namespace' ? `${name}/` : name);
    const all = [...new Set(names)].filter((name) => !this.#of.has(`${kind} ${name}`));
    const used = [...this.#names.keys()].filter((pseudonym) => pseudonym.startsWith(`anon-${kind}-`)).length;
    for (const [i, name] of all.sort((a, b) => byName(compared(a), compared(b))).entries())
      this.#add(`anon-${kind}-${String(used + i + 1).padStart(6, '0')}`, name);
  }

  /** An empty name stays empty. One that was never learned gets its pseudonym now. */
  of(kind: NameKind, name: string): string {
    if (name === '') return '';
    if (!this.#of.has(`${kind} ${name}`)) this.learn(kind, [name]);
    return this.#of.get(`${kind} ${name}`) as string;
  }

  /** A text, or whatever JSON can say, with the names again. */
  reveal<T>(answer: T): T {
    const text = JSON.stringify(answer).replace(PSEUDONYM, (pseudonym) =>
      JSON.stringify(this.#names.get(pseudonym) ?? pseudonym).slice(1, -1),
    );
    return JSON.parse(text) as T;
  }

  #add(pseudonym: string, name: string): void {
    const kind = pseudonym.split('-')[1];
    this.#of.set(`${kind} ${name}`, pseudonym);
    this.#names.set(pseudonym, name);
  }
}

/** Where the names are kept: they never leave this machine. */
export function namesFile(): string {
  return process.env['RESTOW_NAMES'] ?? join(homedir(), '.kube', 'restow-names.json');
}

/** The text of the pseudonym file, or an empty text if there is none. */
function keptNames(): string {
  try {
    return readFileSync(namesFile(), 'utf8');
  } catch (error) {
    if ((error as { code?: string }).code === 'ENOENT') return '';
    throw error;
  }
}

function pseudonymsIn(text: string): Pseudonyms {
  return new Pseudonyms(text === '' ? {} : JSON.parse(text));
}

/**
 * Gives pseudonyms, and keeps them before anybody can answer with one.
 * @param work done again when another process has given some meanwhile: the same one must not stand for two names
 */
export function keepPseudonyms<Result>(work: (pseudonyms: Pseudonyms) => Result): Result {
  for (;;) {
    const before = keptNames();
    const pseudonyms = pseudonymsIn(before);
    const result = work(pseudonyms);
    if (keptNames() !== before) continue;
    write(`${JSON.stringify(pseudonyms.entries, null, 2)}\n`);
    return result;
  }
}

/** In one piece, or not at all. */
function write(text: string): void {
  const file = namesFile();
  const next = `${file}.${process.pid}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(next, text, { mode: 0o600 });
  renameSync(next, file);
}

/** Restores the real names in a document with pseudonyms, such as a plan for an anonymized snapshot. */
export function revealed<T>(answer: T): T {
  return pseudonymsIn(keptNames()).reveal(answer);
}
