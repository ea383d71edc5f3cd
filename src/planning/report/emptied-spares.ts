import type { Plan } from '../../model/plan.ts';
import { counted } from '../../model/values/counted.ts';

/** Says how many nodes the plan empties although they stay billed. Empty if there is none. */
export function emptiedSparesText({ slots, reserve, room }: Plan): string {
  const sources = new Set(slots.flatMap(({ moves }) => moves.map(({ from }) => from)));
  const [spare, held] = [reserve, room].map(
    (part) => part?.nodes?.filter(({ node }) => sources.has(node)).length ?? 0,
  );
  if (spare + held === 0) return '';
  const purposes = [spare > 0 && 'the reserve', held > 0 && 'pending pods'].filter(Boolean).join(' and ');
  return `The plan also empties ${counted(spare + held, 'nodes')} that must stay for ${purposes}, and ${spare + held > 1 ? 'are' : 'is'} still billed`;
}
