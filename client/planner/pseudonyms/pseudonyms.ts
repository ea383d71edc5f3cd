import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { byName } from '../../../src/model/snapshot/placement.ts';

/** Kinds of names. A name that occurs in two kinds gets two pseudonyms. */
export const NAME_KINDS = ['namespace', 'workload', 'pod', 'node', 'place', 'label', 'object'] as const;
export type NameKind = (typeof NAME_KINDS)[number];

/** Matches pseudonyms such as `anon-node-000012`. The form is distinctive, so they can be found in messages too. */
const PSEUDONYM = new RegExp(`anon-(${NAME_KINDS.join('|')})-\\d{6}`, 'g');

/**
 * A two-way map between names and pseudonyms. Pseudonyms are stable, so that plans of different days can be
 * compared.
 */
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

  /** Assigns pseudonyms to new names in sorted order, so that solvers break ties as they would with the real names. */
  learn(kind: NameKind, names: Iterable<string>): void {
    // A namespace sorts with its trailing slash, as in `shop/web`.
    const compared = (name: string) => (kind === 'namespace' ? `${name}/` : name);
    const all = [...new Set(names)].filter((name) => !this.#of.has(`${kind} ${name}`));
    const used = [...this.#names.keys()].filter((pseudonym) => pseudonym.startsWith(`anon-${kind}-`)).length;
    for (const [i, name] of all.sort((a, b) => byName(compared(a), compared(b))).entries())
      this.#add(`anon-${kind}-${String(used + i + 1).padStart(6, '0')}`, name);
  }

  /** The pseudonym of a name, assigned now if it is new. An empty name stays empty. */
  of(kind: NameKind, name: string): string {
    if (name === '') return '';
    if (!this.#of.has(`${kind} ${name}`)) this.learn(kind, [name]);
    return this.#of.get(`${kind} ${name}`) as string;
  }

  /** Restores the real names in a text or a JSON value. */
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

/** The path of the pseudonym file, which never leaves this machine. */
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
 * Assigns pseudonyms, and saves them before they are used.
 * @param work repeated if another process changed the file meanwhile, so that no pseudonym stands for two names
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

/** Writes the file atomically. */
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
