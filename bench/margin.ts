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
const reserve = { rollouts: true, nodeLoss: true, zoneLoss: true };
const seed = Number(process.argv[2] ?? 1);

const rows = [];
for (const [at, [fleets, shape]] of Object.entries(FLEETS).entries()) {
  const total = { moves: 0, floor: 0, secondMoves: 0 };
  const savings: number[] = [];
  const shares: number[] = [];
  for (const nodes of SIZES) {
    const fleet = drawSettled(seed + 1000 * at + nodes, { nodes, ...shape });
    const first = await plan(snapshotOf(fleet), { reserve });
    const settled = rolled(fleetAfter(fleet, first), seed);
    const { lost, pending } = worstOutage(settled);
    total.moves += first.objective.moves;
    total.floor += floorOf(fleet, first);
    total.secondMoves += (await plan(snapshotOf(settled), { reserve })).objective.moves;
    savings.push((100 * Number(first.bill.whole.saved)) / Number(first.bill.whole.before));
    shares.push((100 * pending) / lost);
  }
  const mean = (values: number[]): string => (values.reduce((a, b) => a + b) / values.length).toFixed(1);
  rows.push({
    fleets,
    saved: mean(savings),
    ...total,
    pending: mean(shares),
    worst: Math.max(...shares).toFixed(1),
  });
}
console.table(rows);
