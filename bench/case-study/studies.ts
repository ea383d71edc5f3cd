import { createHash } from 'node:crypto';
import { GIVEN, PARAMETERS, type Parameters, SIZES, type Size, VARIANTS } from './parameters.ts';
import type { Scheme } from './policy.ts';
import { CALL_GRAPHS } from './requests.ts';
import { type Run, type Scenario, simulate } from './simulate.ts';

/** The runs of one setting, by scheme; the same seeds in each. */
export interface Group {
  /** `graphs`: call graphs that change (Table III, Fig. 10 and 11). `delays`: delays that change (Fig. 12 to 14). */
  study: 'graphs' | 'delays';
  nodes: Size;
  replicas: number;
  target: number;
  variant: string;
  runs: Partial<Record<Scheme, Run[]>>;
}

type Setting = Omit<Group, 'runs' | 'variant'>;

const graphs = (nodes: Size, replicas: number): Setting => ({
  study: 'graphs',
  nodes,
  replicas,
  target: GIVEN.targets[nodes],
});
const delays = (nodes: Size, target: number): Setting => ({ study: 'delays', nodes, replicas: 1, target });

/** The settings in which claims are tested with every variant of the parameters. */
const JUDGED: readonly Setting[] = [
  ...SIZES.map((nodes) => graphs(nodes, 1)),
  graphs(15, 5),
  ...SIZES.map((nodes) => delays(nodes, GIVEN.delayTarget)),
  // In case 300 ms are never exceeded here: the targets of the first case study.
  ...SIZES.map((nodes) => delays(nodes, GIVEN.targets[nodes])),
];

/** The other replica counts, with the parameters as they are. */
const SHOWN: readonly Setting[] = [graphs(5, 3), graphs(10, 3), graphs(15, 3), graphs(5, 5), graphs(10, 5)];

/**
 * Added after a first look at the results: with pods of 100 m all that talk to each other fit on one node, and then the two policies do the same.
 * With these there is room for 8 pods on a node.
 */
export const FULLER = 'fuller nodes';
const FULLER_NODES: Parameters = { ...PARAMETERS, podCpuMilli: 500 };

const SCHEMES_OF = {
  graphs: ['default', 'call-graph-aware'],
  delays: ['default', 'call-graph-aware', 'hybrid'],
} as const satisfies Record<Setting['study'], readonly Scheme[]>;

/**
 * Eight minutes a phase. The second study keeps the graph of new posts: no other comes near its target of 300 ms, and the traffic that the
 * authors published is that of new posts.
 */
function scenarioOf({ study, nodes, replicas, target }: Setting): Scenario {
  const phases =
    study === 'graphs'
      ? CALL_GRAPHS.map((mix) => ({ mix }))
      : GIVEN.delayPhases.map((additionalMilliseconds) => ({ mix: CALL_GRAPHS[1], additionalMilliseconds }));
  return { nodes, replicas, phases, target };
}

/** Consecutive seeds from the first 32 bits of the SHA-256 of `<commit> <nodes>`, so that they cannot be chosen. */
export function seedsOf(commit: string, nodes: number, count: number): number[] {
  const first = createHash('sha256').update(`${commit} ${nodes}`).digest().readUInt32BE(0);
  return Array.from({ length: count }, (_, i) => first + i);
}

export async function* measure(
  commit: string,
  seeds: number,
  variants: readonly string[],
): AsyncGenerator<Group> {
  const run = (setting: Setting, variant: string, parameters: Parameters) =>
    measureSetting(setting, variant, parameters, seedsOf(commit, setting.nodes, seeds));
  for (const setting of [graphs, delays].flatMap((study) => SIZES.map((nodes) => study(nodes, 1))))
    yield await run({ ...setting, target: GIVEN.targets[5] }, FULLER, FULLER_NODES);
  for (const variant of variants) {
    for (const setting of variant === 'base' ? [...JUDGED, ...SHOWN] : JUDGED)
      yield await run(setting, variant, VARIANTS[variant]);
  }
}

async function measureSetting(
  setting: Setting,
  variant: string,
  parameters: Parameters,
  seeds: readonly number[],
): Promise<Group> {
  const runs: Group['runs'] = {};
  for (const scheme of SCHEMES_OF[setting.study]) {
    const made: Run[] = [];
    for (const [index, seed] of seeds.entries()) {
      const alone = runs.default?.[index];
      // Without a missed target a policy has nothing to do, and the run is that of the default scheduler.
      const isSame = alone !== undefined && !alone.isAsked;
      made.push(isSame ? alone : await simulate(seed, scenarioOf(setting), scheme, parameters));
    }
    runs[scheme] = made;
  }
  return { ...setting, variant, runs };
}
