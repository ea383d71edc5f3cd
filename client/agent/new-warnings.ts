type Warn = (text: string) => void;

/** Logs the warnings of a repeated task, except those that it also had the last time. */
export class NewWarnings {
  readonly #say: (line: string) => void;
  #last = new Set<string>();

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  async of<Result>(task: (warn: Warn) => Promise<Result>): Promise<Result> {
    const warnings = new Set<string>();
    try {
      return await task((text) => warnings.add(text));
    } finally {
      for (const text of warnings.difference(this.#last)) this.#say(`Warning: ${text}`);
      this.#last = warnings;
    }
  }
}
