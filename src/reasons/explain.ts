import { billOf } from '../model/bill/statement.ts';
import { canonicalSnapshot } from '../model/canonical.ts';
import { money } from '../model/decimal.ts';
import { inForce, targetNodes } from '../model/options/in-force.ts';
import type { Options } from '../model/options.ts';
import type { Plan } from '../model/plan.ts';
import type { PlanRequest } from '../model/read-question.ts';
import { byName } from '../model/replicas/placement.ts';
import type { Engine } from '../solver/highs.ts';
import { inTurn, type Solution, solve } from '../solver/solve.ts';
import { drawbacksOf } from './bill.ts';
import type { Demand } from './demand.ts';
import {
  DEFAULT_REASONS_WORK_LIMIT,
  type DemandReasons,
  type Explanation,
  MINIMUM_SAVING,
  type NodeReasons,
  type ReasonsRequest,
  SAVING,
  type WorkloadReasons,
} from './explanation.ts';
import { type Context, contextOf, findReasons, type Optimum, type Reasons } from './find-reasons.ts';
import { findRelaxations } from './relaxations.ts';
import { WhatIfSolver } from './what-if-solver.ts';
import { inWords } from './words.ts';

export interface Explained {
  explanation: Explanation;
  /** Why the checker rejected the plan, as in `solve`. Empty unless there is a bug. */
  rejected: readonly unknown[];
}

/** One demand, the entry of the explanation that it fills, and the reasons found so far. */
interface Inquiry {
  readonly entry: Partial<Pick<NodeReasons, 'reasons' | 'proved' | 'rulesProved'>>;
  readonly demand: Demand;
  found?: Reasons;
}

/** The share of the work that is spent by the end of each round. Unproved inquiries share a round equally. */
const ROUNDS = [0.4, 1];

/** One part in this many of the work is kept for relaxations. */
const RELAXATION_DIVISOR = 5;

/**
 * Plans, and finds a minimal set of reasons for each node that is kept and each workload that stays. The result is
 * deterministic.
 * @param question validated by `readQuestion`
 * @param solved its solution, if the caller already has it
 */
export async function explain(
  question: PlanRequest,
  request: ReasonsRequest,
  engine: Engine,
  solverVersion: string,
  solved?: Solution,
): Promise<Explained> {
  const { plan, rejected } =
    solved ?? (await solve(question.snapshot, question.options, engine, solverVersion));
  const explanation = await inTurn(() => reasonsFor(plan, normalized(question, plan), request, engine));
  return { explanation, rejected };
}

/**
 * The canonical request for what-if questions. It fixes the plan's objective, so that lifting a rule cannot change
 * α. New nodes become ordinary nodes, and placeholders and the minimum saving are left out.
 */
function normalized({ snapshot: given, options }: PlanRequest, plan: Plan): PlanRequest {
  const { minimumSaving: _, openable: __, ignorePriorityBelow: ___, include, ...rest } = options;
  const { objective } = plan.options;
  const snapshot = inForce(canonicalSnapshot(given, plan.options), plan.options, targetNodes(plan));
  return { snapshot, options: { ...rest, objective, ...(include && { include: withOpened(include) }) } };

  /** New nodes always take part, also under `include`. */
  function withOpened({ nodes, workloads }: NonNullable<Options['include']>) {
    if (!nodes) return { workloads };
    const known = new Set(given.nodes.map(({ name }) => name));
    const opened = snapshot.nodes.map(({ name }) => name).filter((name) => !known.has(name));
    return { workloads, nodes: [...nodes, ...opened] };
  }
}

async function reasonsFor(
  plan: Plan,
  question: PlanRequest,
  request: ReasonsRequest,
  engine: Engine,
): Promise<Explanation> {
  const limit = request.workLimit ?? DEFAULT_REASONS_WORK_LIMIT;
  const solver = new WhatIfSolver(engine);
  solver.limit = limit;
  solver.moves = plan.slots.flatMap(({ moves }, at) =>
    moves.map(({ workload, from, to }) => ({ workload, from, to, slot: at + 1 })),
  );
  const isHeldBack = plan.warnings.some(({ code }) => code === MINIMUM_SAVING);
  const heldBack = isHeldBack ? await solver.best(question) : undefined;
  const context = { ...contextOf(question, solver), ...(heldBack && { heldBack }) };
  const optimum = heldBack ?? optimumOf(plan);
  const nodes = nodeStates(plan, context);
  const workloads = workloadStates(plan);
  const wanted = [...new Set(request.empty ?? [])].sort(byName);
  const forReasons = limit - Math.floor(limit / RELAXATION_DIVISOR);
  const open: Inquiry[] = [
    ...nodes
      .filter(({ state }) => state === 'kept')
      .map((entry) => ({ entry, demand: { kind: 'empty', nodes: [entry.node] } as const })),
    ...workloads
      .filter(({ state }) => state === 'stays')
      .map((entry) => ({ entry, demand: { kind: 'move', workload: entry.workload } as const })),
  ];
  const requested: Inquiry | undefined =
    wanted.length > 0 ? { entry: {}, demand: { kind: 'empty', nodes: wanted } } : undefined;
  const all = requested ? [requested, ...open] : open;
  // Rounds make sure that simple inquiries are answered before a hard one uses up the work.
  for (const part of ROUNDS) {
    const asked = all.filter(({ entry }) => entry.proved !== true);
    const end = Math.floor(forReasons * part);
    for (const [at, one] of asked.entries()) {
      solver.limit = Math.floor((end - solver.spent) / (asked.length - at));
      if (solver.limit <= 0 && one.found) continue;
      one.found = await findReasons(context, one.demand, optimum);
      const { proved, rulesProved } = one.found;
      Object.assign(one.entry, { reasons: inWords(question, one.demand, one.found), proved, rulesProved });
    }
  }
  const demand = requested && demandReasons(wanted, requested);
  const price = money(billOf(plan).after);
  const steps = await findRelaxations(
    solver,
    question,
    {
      price,
      before: money(billOf(plan).before),
      isBest: optimum.proved,
      minimumSaving: plan.options.minimumSaving,
    },
    Math.min(limit - solver.spent, limit - forReasons),
  );
  return { plan, nodes, workloads, ...(demand && { demand }), ...steps, work: solver.spent };
}

/** The plan's objective, as the baseline for comparisons. */
function optimumOf(plan: Plan): Optimum {
  return { levels: plan.objective.levels, proved: plan.status === 'optimal', drawbacks: drawbacksOf(plan) };
}

function nodeStates(plan: Plan, { hosts }: Context): NodeReasons[] {
  const used = new Set(plan.placement.flatMap(({ nodes }) => Object.keys(nodes)));
  const slots = new Map(
    plan.slots.flatMap(({ emptied }, at) => emptied.map((node) => [node, at + 1] as const)),
  );
  return [...new Set([...hosts.onNode.keys(), ...used])].sort(byName).map((node): NodeReasons => {
    const slot = slots.get(node);
    return slot === undefined || used.has(node) ? { node, state: 'kept' } : { node, state: 'emptied', slot };
  });
}

function workloadStates({ slots, placement }: Plan): WorkloadReasons[] {
  const moves = new Map<string, number>();
  for (const { moves: some } of slots)
    for (const { workload } of some) moves.set(workload, (moves.get(workload) ?? 0) + 1);
  return placement
    .filter(({ nodes }) => Object.keys(nodes).length > 0)
    .map(({ workload }): WorkloadReasons => {
      const count = moves.get(workload) ?? 0;
      return { workload, state: count > 0 ? 'moved' : 'stays', moves: count };
    });
}

function demandReasons(nodes: string[], { entry, found }: Inquiry): DemandReasons {
  const { reasons = [], proved = false, rulesProved = false } = entry;
  const stopped = found !== undefined && (found.obstacles.length > 0 || found.isHopeless);
  const saving = found?.saving;
  const possible = stopped ? 'no' : saving === undefined ? 'unknown' : 'yes';
  return {
    nodes,
    possible,
    ...(possible === 'yes' && saving && { costs: { value: saving.value, unit: saving.unit } }),
    reasons: reasons.filter(({ rule }) => rule !== SAVING),
    proved,
    rulesProved,
  };
}
