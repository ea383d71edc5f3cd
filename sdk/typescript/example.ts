import { readFileSync } from 'node:fs';
import { Restow } from 'restow-sdk';

const [dump, prices] = process.argv.slice(2).map((path) => readFileSync(path));
const { bill, cost, scores } = await new Restow().planFiles({ dump, prices }, { scores: true });
console.log(`Saves ${bill?.whole?.saved} ${cost.currency} per hour`);
for (const { replica, nodes } of scores?.replicas ?? []) console.log(replica, nodes[0].node, nodes[0].score);
