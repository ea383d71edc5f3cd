/** The driver of searches in turn. */
import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { EMPTY_SCHEDULE } from '../../../../src/solver/core/schedule.ts';
import type { Strategy } from '../../../../src/solver/core/strategy.ts';
import { trivialBounds } from '../../../../src/solver/costs/levels.ts';
import { heuristic } from '../../../../src/solver/heuristic/heuristic.ts';
import { inSequence, type Searches, type Turn, turn } from '../../../../src/solver/objective/sequence.ts';
import { prepare } from '../../../../src/solver/prepare.ts';

const engine = createEngine(loadHighs);
const snapshot = {
  nodes: ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } })),
  workloads: ['a', 'b'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } })),
};
const { problem } = await prepare(snapshot, { objective: { kind: 'weighted', alpha: '0.01' } }, 'test');
const { best: good } = await heuristic.step(problem, heuristic.start(problem), 1e6, engine);
const [least] = trivialBounds(problem);

/** A search without end, which finds nothing and claims this bound. */
const claiming = (bound: number): Strategy => ({
  ...heuristic,
  step: async (_, state, work) => ({
    ...{ state, best: EMPTY_SCHEDULE, bounds: [bound], binding: [], work },
    ...{ done: false, proved: false },
  }),
});

test.each([7, 1000])(
  'stored steps of %i units keep the best plan, and only the bounds that hold',
  async (units) => {
    const looks: number[] = [];
    function* searches(): Searches {
      const { work } = yield* turn({}, ({ run }) => ({ work: run.work }));
      const holding: Turn = { searcher: claiming(least + 1), pause: () => 20, admit: (found) => found };
      yield* turn(holding, () => ({}));
      yield* turn(
        { searcher: claiming(least + 2), pause: (spent) => spent + 30 - (spent % 30) },
        ({ found, run }) => {
          looks.push(run.work - work);
          return found.work < 60 ? undefined : {};
        },
      );
    }
    const strategy = inSequence(heuristic, searches);
    let step = await strategy.step(problem, strategy.start(problem), units, engine);
    while (!step.done) step = await strategy.step(problem, step.state.slice(), units, engine);
    expect(good).not.toEqual(EMPTY_SCHEDULE);
    expect([step.best, step.bounds, looks]).toEqual([good, [least + 1], [50, 80]]);
  },
);
