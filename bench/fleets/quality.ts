import { applyPlan } from '../../src/model/apply-plan.ts';
import { greedyValue } from './greedy.ts';
import { type Instance, instanceOf, measure, median, printRow, stopwatch } from './measure.ts';

interface Result {
  value: number;
  gap: number;
  seconds: number;
  /** Percent by which the value is below the greedy's. */
  lead: number;
  /** Percent by which the value was above the final one after a second, or five beyond 40 nodes. */
  early: number;
  /** Percent of the bill that planning the result again saves. */
  again: number;
  lostTo: string[];
}

/** The default strategy beside the greedy, `search` and `heuristic`. @returns whether it never lost */
export async function quality(sizes: readonly number[], seeds: readonly number[]): Promise<boolean> {
  printRow(
    'nodes',
    'kind',
    'median gap %',
    'worst gap %',
    'below greedy %',
    'most CPU s',
    'early excess %',
    'second plan %',
    'lost to',
  );
  const all: Result[] = [];
  for (const nodes of sizes) {
    let before: Result[] = [];
    for (const kind of ['plain', 'rules', 'catalog']) {
      const results: Result[] = [];
      for (const [i, seed] of seeds.entries()) {
        const result = await compare(instanceOf(nodes, seed + nodes, kind));
        if (kind === 'catalog' && result.value > before[i].value) result.lostTo.push('no catalogue');
        results.push(result);
      }
      summarize(nodes, kind, results);
      all.push(...results);
      before = results;
    }
  }
  summarize('all', `${all.length} runs`, all);
  return all.every(({ lostTo }) => lostTo.length === 0);
}

async function compare({ fleet, snapshot, options, types }: Instance): Promise<Result> {
  const elapsed = stopwatch();
  let early = Number.POSITIVE_INFINITY;
  const deadline = snapshot.nodes.length <= 40 ? 1 : 5;
  const { plan, value, gap, seconds } = await measure(snapshot, options, (progress) => {
    if (elapsed() <= deadline) early = Number(progress.value);
    return undefined;
  });
  const others: Record<string, number> = { greedy: greedyValue(fleet, options, types) };
  let again = 0;
  // Named strategies list every node, which a catalogue of this size does not allow.
  if (types.length === 0) {
    for (const strategy of ['search', 'heuristic'] as const)
      others[strategy] = (await measure(snapshot, { strategy })).value;
    const second = await measure(applyPlan(snapshot, plan), { objective: plan.options.objective });
    again = Number(second.plan.cost.savedPercent);
  }
  return {
    ...{ value, gap, seconds, again },
    lead: 100 * (1 - value / others['greedy']),
    early: seconds <= deadline ? 0 : 100 * (early / value - 1),
    lostTo: Object.keys(others).filter((name) => others[name] < value - 1e-9),
  };
}

function summarize(nodes: number | string, kind: string, results: readonly Result[]): void {
  const of = (key: Exclude<keyof Result, 'lostTo'>): number[] => results.map((result) => result[key]);
  const most = (['seconds', 'early', 'again'] as const).map((key) => Math.max(...of(key)));
  const lost = results.flatMap(({ lostTo }) => lostTo).join(', ') || 'none';
  printRow(nodes, kind, median(of('gap')), Math.max(...of('gap')), median(of('lead')), ...most, lost);
}
