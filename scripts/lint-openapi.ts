/** `npm run lint:openapi`: Redocly's linter on openapi/openapi.json, with the strict form of its recommended rules. */
import { join } from 'node:path';
import { createConfig, lint } from '@redocly/openapi-core';

const config = await createConfig({
  extends: ['recommended-strict'],
  rules: {
    // The health and capability routes need no key and take no input, so they have no 4xx response.
    'operation-4xx-response': 'off',
  },
});
const found = await lint({ ref: join(import.meta.dirname, '../openapi/openapi.json'), config });
// The document wraps optional lists and maps in `allOf` on purpose, for Java clients.
const problems = found.filter(({ message }) => !message.startsWith('`allOf` should have at least two'));
for (const { ruleId, message, location } of problems) {
  console.error(`${location[0]?.pointer ?? ''} ${ruleId}: ${message}`);
}
if (problems.length > 0) process.exitCode = 1;
