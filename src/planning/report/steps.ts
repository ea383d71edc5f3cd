/** "What else could I save?": each step relaxes the request of the step before it, and is solved and checked. */

import { NODE_POOL } from '../../kubernetes/groups/templates.ts';
import { formatDecimal } from '../../model/decimal.ts';
import { inForce, targetNodes } from '../../model/options/in-force.ts';
import { openedIn } from '../../model/options/openable.ts';
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Level, Plan } from '../../model/plan.ts';
import { type Question, readQuestion } from '../../model/read-question.ts';
import { countReplicas } from '../../model/replicas/placement.ts';
import { type Node, refKey, type Snapshot } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import {
  permittedOffers,
  type Solve,
  type Solved,
  solveWithinLimits,
  withPermissions,
} from '../solve-request.ts';
import type { Step, StepId, StepOptions } from './format.ts';
import { monthlyAmount, signedMoney, sumOfPrices } from './wording.ts';

/** A step gets a share of the plan's work, but at least what choosing and packing new nodes takes at this size. */
const STEP_WORK = { share: 0.3, base: 1_000_000, perReplica: 600 };

const OPTIMIZING: readonly string[] = ['auto', 'heuristic', 'search', 'exact', 'ilp'];

type Figures = Pick<Step, 'monthlyCost' | 'monthlySaving' | 'gap'>;

interface StepRule {
  readonly id: StepId;
  readonly title: string;
  /** What the step adds to the request. */
  options(request: Question): StepOptions;
  /** What to supply, if the step cannot be planned. */
  lacks?(request: Question): string | undefined;
  risk(request: Question, plan?: Plan): string;
  /** Whether the plan makes use of the step. Otherwise a saving is only a luckier search. Default: yes. */
  isUsed?(request: Question, plan: Plan): boolean;
  /** What to change before `apply` can run the plan. */
  requires(plan: Plan): string | undefined;
}

const STEPS: readonly StepRule[] = [
  {
    id: 'instance-types',
    title: 'Cheaper instance types',
    options: () => ({ catalog: true }),
    lacks: (request) => lacksOffers(request, 'standard', 'instance types'),
    risk: (_, plan) =>
      `Pods move to ${plan?.opened?.length ? counted(plan.opened.length, 'new nodes') : 'new nodes'}, whose CPU, network and disks may be slower.`,
    requires: (plan) =>
      plan.opened?.length && !isKarpenter(plan)
        ? 'Create the node groups, or give apply a command that adds a node (--open).'
        : undefined,
  },
  {
    id: 'restarts',
    title: 'Allow restarts',
    options: ({ snapshot }) => ({
      allowRecreate: true,
      ...(snapshot.alternatives?.restartable &&
        !snapshot.assumptions?.unpin?.includes('empty-dir') && { unpin: ['empty-dir'] }),
    }),
    risk: restartRisk,
    requires: ({ downtime }) =>
      downtime > 0 ? 'apply needs MutatingAdmissionPolicy (on by default from Kubernetes 1.36).' : undefined,
  },
  {
    id: 'spot',
    title: 'Spot nodes',
    options: () => ({ spot: true }),
    isUsed: ({ snapshot }, plan) =>
      receivingNodes(snapshot, plan).some(({ capacityType }) => capacityType === 'spot'),
    lacks: (request) =>
      request.snapshot.nodes.some(({ capacityType }) => capacityType === 'spot')
        ? undefined
        : lacksOffers(request, 'spot', 'spot prices'),
    risk: () => 'The cloud can reclaim spot nodes within minutes, and their prices vary.',
    requires: () => 'Annotate the workloads that move to spot nodes with restow.dev/spot: "true".',
  },
  {
    id: 'arm',
    title: 'Arm nodes',
    options: () => ({ arm: true }),
    isUsed: ({ snapshot }, { opened = [] }) => {
      const pools = snapshot.alternatives?.offers
        .filter(({ kind }) => kind === 'arm')
        .map(({ pool }) => pool);
      const find = openedIn(pools ?? []);
      return opened.some(({ node }) => find(node));
    },
    lacks: (request) => lacksOffers(request, 'arm', 'Arm types'),
    risk: () => 'An image without an arm64 build does not start.',
    requires: () => 'Build the images for arm64, and allow both architectures in their node affinity.',
  },
];

function receivingNodes(snapshot: Snapshot, plan: Plan): Node[] {
  const targets = new Set(targetNodes(plan));
  return inForce(snapshot, plan.options, targets).nodes.filter(({ name }) => targets.has(name));
}

/** The plan of the report, as a step. */
export function firstStep({ request, plan }: Solved): Step {
  const requires = STEPS.filter(({ id, isUsed }) => isIncluded(id, request) && isUsed?.(request, plan))
    .map((rule) => rule.requires(plan))
    .join(' ');
  const figures = figuresOf(plan, plan, plan);
  return {
    id: 'consolidate',
    title: 'Consolidate',
    status: Number(figures.monthlySaving) > 0 ? 'saves' : 'no-saving',
    ...figures,
    risk: 'Fuller nodes leave less room for load above the requests.',
    ...(requires && { requires }),
    flags: [],
    options: {},
  };
}

/** How far the steps have come. */
interface Reached {
  readonly request: Question;
  readonly options: StepOptions;
  readonly best: Plan;
  readonly figures: Figures;
}

/** The steps that follow the first. A strategy that does not minimize the price has none. */
export async function furtherSteps(first: Solved, solve: Solve): Promise<Step[]> {
  const { plan } = first;
  if (!OPTIMIZING.includes(plan.options.strategy)) return [];
  let reached: Reached = {
    request: briefly(first),
    options: {},
    best: plan,
    figures: figuresOf(plan, plan, plan),
  };
  const steps: Step[] = [];
  for (const rule of STEPS) {
    const [step, next] = await tryStep(rule, reached, first, solve);
    steps.push(step);
    reached = next;
  }
  return steps;
}

async function tryStep(
  rule: StepRule,
  reached: Reached,
  first: Solved,
  solve: Solve,
): Promise<[Step, Reached]> {
  const stepOf = (status: Step['status'], options: StepOptions, requires?: string): Step => ({
    id: rule.id,
    title: rule.title,
    status,
    risk: rule.risk(reached.request),
    ...(requires && { requires }),
    flags: flagsOf(options, first.plan),
    options,
  });
  const options = { ...reached.options, ...rule.options(reached.request) };
  const lacking = rule.lacks?.(reached.request);
  if (lacking) return [stepOf('needs-data', options, lacking), reached];
  const request = withPermissions(reached.request, options);
  if (!differs(reached.request, request)) {
    const step = stepOf(isIncluded(rule.id, first.request) ? 'included' : 'no-saving', reached.options);
    return [{ ...step, ...reached.figures }, reached];
  }
  const fault = faultOf(request);
  if (fault) return [stepOf('needs-data', options, fault), reached];
  const { plan } = await solveWithinLimits(request, solve);
  // The earlier plan also holds for this step, so the cost never rises.
  const isCheaper = signedMoney(plan.cost.after) < signedMoney(reached.best.cost.after);
  const best = isCheaper && (rule.isUsed?.(request, plan) ?? true) ? plan : reached.best;
  const figures = figuresOf(best, plan, first.plan);
  const step =
    best === reached.best
      ? stepOf('no-saving', options)
      : { ...stepOf('saves', options, rule.requires(plan)), risk: rule.risk(request, plan), plan };
  return [
    { ...step, ...figures },
    { request, options, best, figures },
  ];
}

/** The request for a short search. */
export function briefly({ request: { snapshot, options }, plan }: Solved): Question {
  const replicas = snapshot.workloads.reduce((sum, workload) => sum + countReplicas(workload), 0);
  const workLimit = Math.min(
    options.workLimit ?? DEFAULT_WORK_LIMIT,
    Math.max(STEP_WORK.base + STEP_WORK.perReplica * replicas, Math.round(plan.work * STEP_WORK.share)),
  );
  return { snapshot, options: { ...options, workLimit, savingCurve: false } };
}

export function isKarpenter({ options }: Plan): boolean {
  return options.openable?.every(({ labels = {} }) => NODE_POOL in labels) ?? false;
}

function isIncluded(id: StepId, { snapshot, options }: Question): boolean {
  if (id === 'restarts') return options.allowRecreate === true;
  const used = new Set(options.openable?.map(({ name }) => name));
  if (id === 'instance-types') return used.size > 0;
  return snapshot.alternatives?.offers.some(({ kind, pool }) => kind === id && used.has(pool.name)) ?? false;
}

/** Whether relaxing changed anything that a plan depends on. */
function differs(before: Question, after: Question): boolean {
  const { snapshot, options } = after;
  const mayRestart = options.allowRecreate && !before.options.allowRecreate;
  return (
    (options.openable ?? []).length !== (before.options.openable ?? []).length ||
    snapshot.workloads.some(
      (workload, i) =>
        workload !== before.snapshot.workloads[i] ||
        (mayRestart && workload.mode === 'recreate' && workload.movable !== false),
    )
  );
}

/** The offers of a snapshot are validated as options only when they are used. */
function faultOf(request: Question): string | undefined {
  const read = readQuestion(request);
  return 'errors' in read ? `Correct the offers: ${read.errors[0].message}` : undefined;
}

function lacksOffers({ snapshot, options }: Question, kind: string, what: string): string | undefined {
  const { alternatives } = snapshot;
  if (kind === 'standard' && options.openable?.length) return undefined;
  if (!alternatives) return `Plan from a dump, or list ${what} in the option openable.`;
  if (permittedOffers(snapshot, { spot: true, arm: true }).some((offer) => offer.kind === kind))
    return undefined;
  const note = kind === 'standard' ? alternatives.notes?.[0] : undefined;
  return `Supply a catalog with ${what} that the node groups can launch (--catalog FILE).${note ? ` ${note}` : ''}`;
}

function restartRisk({ snapshot }: Question, plan?: Plan): string {
  if (!plan) return 'Pods that cannot run twice are down while they move.';
  const restartable = new Set(snapshot.alternatives?.restartable?.map((ref) => refKey(ref)));
  const wiped = plan.slots.flatMap(({ moves }) => moves).filter(({ workload }) => restartable.has(workload));
  const loss = wiped.length > 0 ? `, and emptyDir data is lost in ${counted(wiped.length, 'pods')}` : '';
  return `${counted(plan.downtime, 'pods')} ${plan.downtime === 1 ? 'is' : 'are'} briefly down${loss}.`;
}

function flagsOf({ catalog, allowRecreate, unpin, spot, arm }: StepOptions, { options }: Plan): string[] {
  return [
    ...(catalog ? ['--catalog'] : []),
    ...(allowRecreate && !options.allowRecreate ? ['--allow-recreate'] : []),
    ...(unpin ? ['--unpin', unpin.join(',')] : []),
    ...(spot ? ['--spot'] : []),
    ...(arm ? ['--arm'] : []),
  ];
}

/** The level that holds the price. */
function levelOf({ objective: { levels } }: Plan): Level {
  return levels.find(({ name }) => name !== 'unmet') ?? levels[0];
}

/**
 * @param bounding the plan whose bound applies; it has the same objective
 * @param first the report's plan, which knows today's bill
 */
function figuresOf(plan: Plan, bounding: Plan, first: Plan): Figures {
  const after = signedMoney(plan.cost.after);
  const today = signedMoney(first.cost.before) + sumOfPrices(first.returnable);
  const [value, bound] = [levelOf(plan).value, levelOf(bounding).bound].map(signedMoney);
  return {
    monthlyCost: monthlyAmount(after),
    monthlySaving: monthlyAmount(today - after),
    gap: value <= bound ? '0' : formatDecimal(((value - bound) * 1_000_000n + value - 1n) / value, 6),
  };
}
