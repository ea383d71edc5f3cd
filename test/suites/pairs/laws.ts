/** What must hold for the plan of any request, judged beside the plans with one setting less. */

import { check } from '../../../client/library.ts';
import { planReady, valid } from '../../../client/planner/embedded.ts';
import { ObjectSet } from '../../../src/kubernetes/objects/object-set.ts';
import type { InputErrors } from '../../../src/model/input-error.ts';
import { openedIn } from '../../../src/model/options/openable.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { type PlanRequest, readPlanRequest, readUnpriced } from '../../../src/model/read-request.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { ErrorList } from '../../../src/model/values/error-list.ts';
import { memoized } from '../../../src/model/values/memoized.ts';
import { withStatedNetwork } from '../../../src/network/stated-network.ts';
import { toCluster, toRequest } from '../../../src/planning/request.ts';
import type { Input } from './inputs.ts';
import { type Request, requestOf } from './requests.ts';
import type { Outcome, Sample } from './samples.ts';

type Answer = InputErrors | { plan: Plan; stated: PlanRequest };

/** These strategies are baselines, whose plans may break rules. */
const BASELINES = ['recreate', 'rolling-update'];
/** Options that a setting may imply. A refusal must not blame them unless they were sent. */
const IMPLIED = [
  'makeRoom',
  'drain',
  'evacuate',
  'repair',
  'keep',
  'exclude',
  'openable',
  'objective',
  'target',
];

/** A snapshot's offers are the same for all requests that list no pools, and take long to build. */
const withOffers = memoized(({ cluster }: Input): Input['cluster'] =>
  'snapshot' in cluster
    ? {
        snapshot: valid(
          toCluster({ cluster: valid(readUnpriced(structuredClone(cluster))) }, { isFinal: true }),
        ).snapshot,
      }
    : cluster,
);

function statedRequest({ input, options, others }: Request): PlanRequest | InputErrors {
  const given = structuredClone(options.openable ? input.cluster : withOffers(input));
  const settings = structuredClone({ ...others, options, isFinal: true });
  if ('snapshot' in given) {
    const cluster = readUnpriced(given);
    return 'errors' in cluster ? cluster : toRequest({ cluster }, settings);
  }
  const cluster = new ObjectSet();
  cluster.add(given.objects, 'objects');
  const amend = (snapshot: Snapshot) =>
    withStatedNetwork(snapshot, given.network, new ErrorList(), () => undefined);
  // As in the command, a plan that opens no node does without the offers.
  return toRequest({ cluster, amend, deferOffers: () => undefined }, settings);
}

async function solved(request: Request): Promise<Answer> {
  const stated = statedRequest(request);
  if ('errors' in stated) return stated;
  const read = readPlanRequest(stated);
  return 'errors' in read ? read : { plan: await planReady(read), stated };
}

const answers = new Map<string, Promise<Answer>>();

/** The plan with fewer settings, which many pairs share. */
async function planWith({ input }: Request, samples: readonly Sample[]): Promise<Plan | undefined> {
  const request = requestOf(input, samples) as Request;
  const answer = answers.get(request.key) ?? solved(request);
  answers.set(request.key, answer);
  return answer.then((found) => ('plan' in found ? found.plan : undefined));
}

/** @returns a sentence for each broken law. A crash or a discarded plan throws. */
export async function brokenLaws(request: Request): Promise<string[]> {
  const answer = await solved(request);
  if ('errors' in answer) return blamedStrangers(request, answer);
  const { plan, stated } = answer;
  if (BASELINES.includes(plan.options.strategy)) return [];
  const usual = (await planWith(request, [])) as Plan;
  const faults = [
    ...plan.warnings.filter(({ code }) => code === 'engine-failed').map(({ message }) => message),
    ...check(stated.snapshot, JSON.parse(JSON.stringify(plan))).violations.map(
      ({ message }) => `check: ${message}`,
    ),
  ];
  // Ignored pods take their traffic with them.
  if (request.options.ignorePriorityBelow === undefined && plan.bill.whole.before !== usual.bill.whole.before)
    faults.push(`today's bill is ${usual.bill.whole.before}, and not ${plan.bill.whole.before}`);
  if (
    plan.options.savingCurve &&
    plan.savingCurve?.length === 0 &&
    Number(plan.bill.saved) > 0 &&
    isForSaving(plan)
  )
    faults.push('the saving curve is lost');
  for (const sample of request.samples) {
    const others = request.samples.filter((each) => each !== sample);
    const [alone, without] = [await planWith(request, [sample]), await planWith(request, others)];
    faults.push(
      ...unkept(sample, outcomeOf(plan, stated.snapshot)),
      ...(alone ? dropped(sample, request, { plan, alone, usual }) : []),
      ...(without ? beside(sample, plan, without) : []),
    );
  }
  return faults;
}

function isForSaving({ options: { drain, repair, target, makeRoom } }: Plan): boolean {
  return !(drain || repair || target || makeRoom);
}

function blamedStrangers({ options }: Request, { errors }: InputErrors): string[] {
  const said = errors.map(({ pointer, message }) => `${pointer}: ${message}`).join(' ');
  const isBlamed = (name: string) => new RegExp(`"${name}"|options/${name}\\b`).test(said);
  return IMPLIED.some((name) => !(name in options) && isBlamed(name))
    ? [`a refusal names what was not sent: ${said}`]
    : [];
}

function outcomeOf(plan: Plan, { nodes }: Snapshot): Outcome {
  const poolOf = openedIn(plan.options.openable ?? []);
  return {
    plan,
    moves: plan.slots.flatMap(({ moves }) => moves),
    hosts: new Set(plan.placement.flatMap((each) => Object.keys(each.nodes))),
    locationOf: (node) => (nodes.find(({ name }) => name === node) ?? poolOf(node)?.pool)?.location,
  };
}

function unkept({ id, name, variant, isKept }: Sample, outcome: Outcome): string[] {
  const { unmet = [], warnings, options } = outcome.plan;
  const isFatal =
    name === 'reserve' &&
    options.reserve?.[`${variant}Loss` as 'zoneLoss'] &&
    variant !== 'node' &&
    warnings.some(({ cause }) => cause === `fatal-${variant}-loss`);
  return unmet.length === 0 && (isKept?.(outcome) === false || isFatal)
    ? [`${id} is neither kept nor in unmet`]
    : [];
}

/** An option that a plan echoes when it stands alone must be echoed beside others too, or be named in a warning. */
function dropped(
  { name, variant }: Sample,
  request: Request,
  plans: Record<'plan' | 'alone' | 'usual', Plan>,
): string[] {
  const option = name === 'alpha' ? 'objective' : name;
  const [here, alone, usual] = [plans.plan, plans.alone, plans.usual].map(({ options }) =>
    JSON.stringify(options[option as keyof Plan['options']]),
  );
  const isMoot = request.options.keepSpread === false && /^spread/.test(name);
  // A limit is clamped to what could move, and an earlier plan only shortens a search.
  if (alone === usual || here !== usual || isMoot || /^(max|from$)/.test(name)) return [];
  const names = new RegExp(name === 'reserve' ? `reserve|${variant}` : option);
  return plans.plan.warnings.some(({ message }) => names.test(message))
    ? []
    : [`${name} is dropped in silence`];
}

function beside({ id, effect }: Sample, plan: Plan, without: Plan): string[] {
  const movesOf = ({ slots }: Plan) => JSON.stringify(slots.map(({ moves }) => moves));
  if (effect === 'describes') return movesOf(plan) === movesOf(without) ? [] : [`${id} changes the moves`];
  const aimOf = ({ options, objective }: Plan) =>
    JSON.stringify([options.objective, objective.levels.map(({ name }) => name)]);
  if (effect !== 'tightens' || aimOf(plan) !== aimOf(without)) return [];
  // A level's bound holds only among the plans that are no better on the levels before it.
  const at = plan.objective.levels.findIndex(({ value }, i) => value !== without.objective.levels[i].value);
  const [level, looser] = [plan, without].map(({ objective }) => objective.levels[at]);
  return at >= 0 && Number(level.value) < Number(looser.bound)
    ? [`with ${id}, ${level.name} is ${level.value}, below the bound of ${looser.bound} without it`]
    : [];
}
