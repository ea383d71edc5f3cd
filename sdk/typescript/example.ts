import { readFileSync } from 'node:fs';
import { Restow } from 'restow-sdk';

const snapshot = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const { cost } = await new Restow().plan({ snapshot });
console.log(`${cost.before} -> ${cost.after} ${cost.currency} per hour`);
