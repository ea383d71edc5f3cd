import type { Journal } from './journal.ts';

/** The run stands still, in order: nothing is half done, or it is written down what. The message says why. */
export class Paused extends Error {
  override name = 'Paused';
}

/** Writes down why the run stands still. @throws Paused */
export async function pause(journal: Journal, why: string): Promise<never> {
  await journal.write({ paused: why });
  throw new Paused(why);
}
