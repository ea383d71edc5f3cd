/**
 * `npm run bench -- phases [SEED] [SNAPSHOT…]`: turns off each entry of the default strategy in turn, on every family of
 * generated instances and on the given files. Finished runs are kept in .tmp/phases until the code changes.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readPlanRequest } from '../src/model/read-request.ts';
import type { PipelinePhase } from '../src/solver/auto/context.ts';
import { PHASES } from '../src/solver/auto/phases.ts';
import { pipelineOf } from '../src/solver/auto/pipeline.ts';
import { createEngine, loadHighsNode } from '../src/solver/core/highs.ts';
import { sum } from '../src/solver/core/sum.ts';
import { levelsOf } from '../src/solver/costs/levels.ts';
import { scoreOf } from '../src/solver/objective/objective.ts';
import { prepare } from '../src/solver/prepare.ts';
import { runStrategy } from '../src/solver/run/run-strategy.ts';
import { allFeatures, type Request } from '../test/generate/all-features.ts';
import { drawShape, SHAPES } from '../test/generate/shapes.ts';
import { ASKED, paperInstance, SMALL } from './exact/instance.ts';
import { instanceOf, printRow } from './fleets/measure.ts';
import { ownDigest } from './lib/code-digest.ts';

const KEPT = join(import.meta.dirname, '../.tmp/phases', ownDigest());
const RESERVE = { reserve: { rollouts: true, nodeLoss: true } };
/** In percent or points. A smaller change counts as none. */
const NOTICEABLE = 0.05;
const engine = createEngine(loadHighsNode);

interface Result {
  value: number;
  /** Percent. */
  gap: number;
  work: number;
  /** Positions in `PHASES`. */
  ran: number[];
}

function* instances(seed: number, files: readonly string[]): Generator<[name: string, Request]> {
  const fleet = (nodes: number, kind: string, more: Request['options']): Request => {
    const { snapshot, options } = instanceOf(nodes, seed, kind);
    return { snapshot, options: { ...options, ...more } };
  };
  for (let i = 0; i < 40; i++) yield [`tiny-${i}`, allFeatures(seed + i, 'tiny')];
  for (let i = 0; i < 8; i++) yield [`mixed-${i}`, allFeatures(seed + i, 'larger')];
  for (const locations of [2, 3, 4, 5]) {
    const { snapshot } = paperInstance(SMALL, locations, seed);
    yield [`paper-${locations}`, { snapshot, options: { ...ASKED, strategy: 'auto' } }];
  }
  for (const kind of ['rules', 'catalog']) {
    for (const nodes of [6, 10, 16, 30, 100]) yield [`${kind}-${nodes}-reserve`, fleet(nodes, kind, RESERVE)];
    yield [`${kind}-30`, fleet(30, kind, {})];
  }
  for (const shape of SHAPES) {
    const { snapshot, options } = drawShape(shape, 20, seed);
    yield [shape, { snapshot, options }];
    if (['pools', 'pools-catalog', 'large-pods'].includes(shape))
      yield [`${shape}-reserve`, { snapshot, options: { ...options, ...RESERVE } }];
  }
  for (const nodes of [12, 16, 50])
    yield [`long-${nodes}-reserve`, fleet(nodes, 'rules', { ...RESERVE, workLimit: 3_000_000 })];
  yield ['long', { snapshot: drawShape('large-pods', 12, seed).snapshot, options: { workLimit: 8_000_000 } }];
  const { snapshot: sound, options: repair } = fleet(30, 'rules', { repair: true });
  const nodes = sound.nodes.map((node, i) =>
    i % 5 > 0 ? node : { ...node, allocatable: { ...node.allocatable, cpu: '1' } },
  );
  yield ['repair-30', { snapshot: { ...sound, nodes }, options: repair }];
  for (const file of files) {
    const read = readPlanRequest({ snapshot: JSON.parse(readFileSync(file, 'utf8')) });
    if ('errors' in read) throw new Error(`${file}: ${read.errors[0].message}`);
    yield [basename(file, '.json'), read];
  }
}

async function solveWithout({ snapshot, options }: Request, removed: number): Promise<Result> {
  const ran = new Set<number>();
  const phases = PHASES.map(
    (phase, at): PipelinePhase => ({
      ...phase,
      share: at === removed ? () => 0 : phase.share,
      stage(context, state) {
        ran.add(at);
        return phase.stage(context, state);
      },
    }),
  );
  const { problem, resolved } = await prepare(snapshot, options, 'bench');
  const run = await runStrategy(problem, pipelineOf(phases), resolved.workLimit, engine);
  const [value] = levelsOf(problem, scoreOf(problem, run.schedule));
  return { value, gap: (100 * (value - run.bounds[0])) / (value || 1), work: run.work, ran: [...ran] };
}

async function kept(name: string, request: Request, removed = -1): Promise<Result> {
  const file = join(KEPT, `${name}_${removed}.json`);
  mkdirSync(KEPT, { recursive: true });
  if (!existsSync(file)) writeFileSync(file, JSON.stringify(await solveWithout(request, removed)));
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Prints, for the instances on which an entry runs, what its removal does to the objective, the gap and the work. */
export async function ablatePhases(seed: number, files: readonly string[] = []): Promise<void> {
  const pairs = PHASES.map((): { name: string; all: Result; less: Result }[] => []);
  for (const [name, request] of instances(seed, files)) {
    const all = await kept(`${seed}_${name}`, request);
    for (const at of all.ran) pairs[at].push({ name, all, less: await kept(`${seed}_${name}`, request, at) });
  }
  printRow('Without', 'Ran in', 'Dearer', 'Cheaper', 'Worst objective, %', 'Worst gap, points', 'Work');
  for (const [at, runs] of pairs.entries()) {
    if (runs.length === 0) continue;
    const rises = runs.map(({ all, less }) => (100 * (less.value - all.value)) / (all.value || 1));
    const worstOf = (changes: number[]): string => {
      const most = Math.max(...changes);
      return most > NOTICEABLE ? `${most.toFixed(1)} (${runs[changes.indexOf(most)].name})` : '0';
    };
    printRow(
      `${at + 1} ${PHASES[at].name}`,
      runs.length,
      rises.filter((rise) => rise > NOTICEABLE).length,
      rises.filter((rise) => rise < -NOTICEABLE).length,
      worstOf(rises),
      worstOf(runs.map(({ all, less }) => less.gap - all.gap)),
      sum(runs.map(({ less }) => less.work)) / sum(runs.map(({ all }) => all.work)),
    );
  }
}

if (import.meta.main) await ablatePhases(Number(process.argv[2] ?? 101), process.argv.slice(3));
