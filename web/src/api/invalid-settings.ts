import type { InputError } from '../../../src/model/input-error.ts';

/** Settings that the page refuses before it sends them. */
export class InvalidSettings extends Error {
  readonly errors: readonly InputError[];

  constructor(errors: readonly InputError[]) {
    super('The settings are invalid.');
    this.errors = errors;
  }
}
