/** Turns off the safety factor and the rule on Google's spot series, for which the product has no setting. */
import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';

const EDITS: readonly (readonly [file: string, from: string, to: string])[] = [
  ['prices/price-levels.ts', 'SAFETY_MARGIN = 1.2', 'SAFETY_MARGIN = 1'],
  // Spot estimates keep their distance from on-demand ones.
  ['prices/price-levels.ts', '1 / SAFETY_MARGIN', '1 / 1.2'],
  ['groups/catalog.ts', 'new SpotSeries(region.nodes)', 'undefined'],
];

/** Loads the modules that build offers, with the edits. Fails if they are loaded already, or have changed. */
export async function loadWithoutCaution(load: (path: string) => Promise<unknown>): Promise<void> {
  const pending = new Set(EDITS);
  const hooks = registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      for (const edit of pending) {
        const [file, from, to] = edit;
        if (!url.endsWith(file) || !`${loaded.source}`.includes(from)) continue;
        loaded.source = `${loaded.source}`.replace(from, to);
        pending.delete(edit);
      }
      return loaded;
    },
  });
  await load('src/planning/alternatives.ts');
  hooks.deregister();
  assert.deepEqual([...pending], []);
}
