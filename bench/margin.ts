/** `npm run bench -- margin SEED`: the moves of plans with room for a zone, and what is left of that room after rollouts. */
import { plan } from '../client/library.ts';
import {
  drawSettled,
  fleetAfter,
  floorOf,
  type NodeType,
  rolled,
  snapshotOf,
  worstOutage,
} from '../test/generate/settled-fleet.ts';

const SIZES = [12, 18, 24, 36, 48, 60, 90, 120, 200, 500];
const FLEETS: Record<string, { zones: number; load: number; types: NodeType[] }> = {
  'one size, three zones': { zones: 3, load: 0.4, types: ['medium'] },
  'one size, two zones': { zones: 2, load: 0.28, types: ['large'] },
  'mixed, three zones': { zones: 3, load: 0.4, types: ['medium', 'large', 'huge', 'compute'] },
};
/** In a small fleet, one order of the rollouts can strand twice as many pods as the mean of several. */
const ROLLOUTS = 5;
const reserve = { rollouts: true, nodeLoss: true, zoneLoss: true };
const seed = Number(process.argv[2] ?? 1);

const mean = (values: number[]): number => values.reduce((a, b) => a + b) / values.length;

const rows = [];
for (const [at, [fleets, shape]] of Object.entries(FLEETS).entries()) {
  const total = { moves: 0, floor: 0, secondMoves: 0 };
  const savings: number[] = [];
  const shares: number[][] = [];
  for (const nodes of SIZES) {
    const fleet = drawSettled(seed + 1000 * at + nodes, { nodes, ...shape });
    const first = await plan(snapshotOf(fleet), { reserve });
    const settled = Array.from({ length: ROLLOUTS }, (_, i) => rolled(fleetAfter(fleet, first), seed + i));
    total.moves += first.objective.moves;
    total.floor += floorOf(fleet, first);
    total.secondMoves += (await plan(snapshotOf(settled[0]), { reserve })).objective.moves;
    savings.push((100 * Number(first.bill.whole.saved)) / Number(first.bill.whole.before));
    shares.push(settled.map(worstOutage).map(({ lost, pending }) => (100 * pending) / lost));
  }
  rows.push({
    fleets,
    saved: mean(savings).toFixed(1),
    ...total,
    pending: mean(shares.flat()).toFixed(1),
    worstFleet: Math.max(...shares.map(mean)).toFixed(1),
    worstOrder: Math.max(...shares.flat()).toFixed(1),
  });
}
console.table(rows);
