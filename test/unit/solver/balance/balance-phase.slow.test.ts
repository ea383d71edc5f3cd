import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { Incumbent } from '../../../../src/solver/balance/incumbent.ts';
import { Proposals } from '../../../../src/solver/balance/proposals.ts';
import { TrafficCosts } from '../../../../src/solver/bill/traffic-costs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { type SolvedStep, solveStep } from '../../../../src/solver/solve-step.ts';
import { everyTenthNode, grownFleet, withHub, withTeams } from '../../../generate/grown.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const ratioOf = ({ communication }: Plan): number =>
  Number(communication?.after) / Number(communication?.before);

afterEach(() => vi.restoreAllMocks());

describe('the search among equal plans', () => {
  const snapshot = withTeams(grownFleet(40, 2), 2);
  async function workBefore(options: Options): Promise<number> {
    const { problem, strategy, resolved } = await prepare(snapshot, options, 'test');
    return (await runStrategy(problem, strategy, resolved.workLimit, engine)).work;
  }

  test('reports progress, and stops at a plan that a work limit reproduces', async () => {
    const searched = await workBefore({});
    const { plan } = await solve(snapshot, {}, engine, 'test', ({ work }) =>
      work > searched ? 'stop' : undefined,
    );
    expect(plan).toMatchObject({ stoppedBy: 'work-limit', options: { workLimit: searched } });
    expect(ratioOf(plan)).toBeLessThan(1);
    expect(await planOf(snapshot, { workLimit: searched }, engine)).toEqual(plan);
  });

  test('counts its work, and is short after a stop at the gap', async () => {
    const [searched, { work }] = [
      await workBefore({ gap: '10%' }),
      await planOf(snapshot, { gap: '10%' }, engine),
    ];
    expect(work).toBeGreaterThan(searched);
    expect(work).toBeLessThan(1.2 * searched + 70_000);
  });

  test('finds the same plan without its table of costs', async () => {
    const plan = await planOf(snapshot, { workLimit: 1 }, engine);
    const tabulate = vi.spyOn(TrafficCosts.prototype, 'tabulate').mockReturnValue();
    expect(await planOf(snapshot, { workLimit: 1 }, engine)).toEqual(plan);
    expect(tabulate).toHaveBeenCalled();
  });

  test('does not search for shorter calls where all stay within their zones', async () => {
    const draw = vi.spyOn(Proposals.prototype, 'draw');
    const plan = await planOf(
      withHub(grownFleet(12, 2), 2, 'same-zone'),
      { keepLoad: true, gap: '20%' },
      engine,
    );
    expect(plan.objective.moves).toBeGreaterThan(0);
    expect(plan.network?.meanRoundTripMicroseconds?.after).toBe(500);
    expect(draw).not.toHaveBeenCalled();
  });

  test('does not trade an idle spare node for an emptied one, which would change the saving', async () => {
    const request = JSON.parse(readFileSync('test/unit/solver/idle-spare.json', 'utf8'));
    expect((await planOf(request.snapshot, request.options, engine)).bill?.saved).toBe('0.1728');
  });

  test('discards no round without a reserve', async () => {
    const accept = vi.spyOn(Incumbent.prototype, 'accept');
    await planOf(withTeams(grownFleet(60, 1), 1), { workLimit: 600_000 }, engine);
    expect(accept.mock.results.length).toBeGreaterThan(5);
    expect(accept).not.toHaveReturnedWith(false);
  });
});

test('on 800 nodes, a job spreads drained pods and shortens their calls, in steps that change no byte', async () => {
  const snapshot = withTeams(grownFleet(800, 1), 1);
  const options = { evacuate: { nodes: everyTenthNode(snapshot) } };
  const steps: SolvedStep[] = [];
  while (!steps.at(-1)?.isOver)
    steps.push(await solveStep({ snapshot, options }, engine, 'test', steps.at(-1)?.state.slice()));
  const plan = await planOf(snapshot, options, engine);
  expect(steps.at(-1)?.solution?.plan).toEqual(plan);
  const paused = steps.at(-2)?.solution?.plan as Plan;
  expect(paused.objective).toEqual(plan.objective);
  expect(ratioOf(plan)).toBeLessThan(ratioOf(paused));
  expect(ratioOf(paused)).toBeLessThan(0.98);

  const { slots } = await planOf({ ...snapshot, calls: [] }, options, engine);
  const arrivals = Map.groupBy(
    slots.flatMap(({ moves }) => moves),
    ({ to }) => to,
  );
  expect(Math.max(...arrivals.values().map(({ length }) => length))).toBeLessThanOrEqual(4);
});
