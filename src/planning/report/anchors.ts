/** What a report says about the workloads that keep an application in an expensive location. */
import { tightSpreads } from '../../model/advice/tight-spreads.ts';
import { goalOf } from '../../model/options/goals.ts';
import { resolveOptions } from '../../model/options.ts';
import { firstAndMore } from '../../model/plan/plan-causes.ts';
import { counted } from '../../model/values/counted.ts';
import { type Anchor, anchorsOf } from '../../reasons/anchors.ts';
import type { Solved } from '../solve-request.ts';
import type { Report } from './format.ts';

const MOST_ANCHORS = 20;

const CAUSES: Readonly<Record<string, string>> = {
  volume: 'has a volume that cannot move',
  pin: 'is pinned',
  excluded: 'is excluded',
  recreate: 'cannot move without a restart',
  budget: 'cannot move now',
  'node-rules': 'may run only on certain nodes',
} satisfies Record<Anchor['cause'], string>;

export function anchorsField({ request: { snapshot, options }, plan }: Solved): Pick<Report, 'anchors'> {
  if (!plan.network || !['save', 'repair'].includes(goalOf(plan.options))) return {};
  // Where the spread keeps the dearer nodes, moving an anchor would not free them.
  if (tightSpreads(snapshot, plan).some(({ level, keepsNodes }) => keepsNodes && level !== 'zone')) return {};
  // The plan may echo fewer pools than the request offers.
  const anchors = anchorsOf(
    snapshot,
    resolveOptions(snapshot, { ...plan.options, openable: options.openable }),
  );
  return anchors.length > 0 ? { anchors: anchors.slice(0, MOST_ANCHORS) } : {};
}

/** A sentence without its full stop. Empty if nothing holds an application. */
export function anchorText({
  anchors: [first, ...others] = [],
  blockers = [],
}: Partial<Pick<Report, 'anchors' | 'blockers'>>): string {
  if (!first) return '';
  const { workload, cause, tied, location } = first;
  // A blocker's cause names the kind of pin, except `pinned`, which would only repeat "is pinned".
  const pin =
    cause === 'pin' && blockers.find((each) => each.cause !== 'pinned' && each.workloads.includes(workload));
  const alike = others.filter((other) => other.tied.includes(tied[0])).map((other) => other.workload);
  const also = alike.length > 0 ? `, and to ${firstAndMore(alike)}` : '';
  return `latency limits keep ${counted(tied.length, 'workloads')} from cheaper nodes in ${location}: the calls lead to ${workload}, which ${CAUSES[cause] ?? 'must stay'}${pin ? ` (${pin.cause})` : ''}${also}`;
}
