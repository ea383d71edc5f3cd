import fc from 'fast-check';
import { expect, test } from 'vitest';
import { joinFields, splitAtRules, splitFields } from '../../src/model/plan/fields-text.ts';

test("a plan's text splits at its own fields, whatever their values hold", () => {
  const value = fc.oneof(fc.jsonValue(), fc.constantFrom(',"rules":{', '\\', '"}]', { a: 1, rules: {} }));
  fc.assert(
    fc.property(value, value, value, (first, rules, last) => {
      const json = JSON.stringify({ first, rules, last });
      expect(splitFields(json)['rules']).toBe(JSON.stringify(rules));
      expect(joinFields(splitFields(json))).toBe(json);
      const [before, , after] = splitAtRules(json);
      expect(before + after).toBe(JSON.stringify({ first, last }));
    }),
    { seed: 1 },
  );
});
