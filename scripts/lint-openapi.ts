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
const INTENDED = [
  // The document wraps optional lists and maps for Java clients.
  '`allOf` should have at least two',
  // The linter does not follow `x-schema`, from which the SDKs take this type.
  'Component: "Replicas" is never used',
];
const problems = found.filter(({ message }) => !INTENDED.some((start) => message.startsWith(start)));
for (const { ruleId, message, location } of problems) {
  console.error(`${location[0]?.pointer ?? ''} ${ruleId}: ${message}`);
}
if (problems.length > 0) process.exitCode = 1;
