import { Evacuate, evacuatedNodes } from '../../../src/model/options/node-choice.ts';
import { poolNameOf } from '../../../src/model/options/openable.ts';
import { withWholeOwners } from '../../../src/model/options/taking-part.ts';
import type { ResolvedOptions } from '../../../src/model/options.ts';
import type { Move, Plan, PlanClaim } from '../../../src/model/plan.ts';
import { byName } from '../../../src/model/snapshot/placement.ts';
import type { LabelSelector } from '../../../src/model/snapshot/pod-scheduling.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { snapshotWarnings } from '../../../src/model/warnings/snapshot-warnings.ts';
import { Failure } from '../../terminal/failure.ts';
import { InvalidRequest } from '../../terminal/input-errors.ts';
import type { Planner, RequestBody } from '../types.ts';
import { sparingCommitments } from './commitments.ts';
import { fields, type Rename, same } from './fields.ts';
import { poolsWithStatedPlaces } from './places.ts';
import { keepPseudonyms, revealed } from './pseudonyms.ts';
import { selector as labelSelector, labels } from './scheduling.ts';
import { anonymized, nodeCopy, renamedWorkload } from './snapshot.ts';

/** The options that name nodes or workloads. */
const CHOICES = ['include', 'exclude', 'keep', 'drain', 'evacuate', 'reserve'] as const;
type Choice = { readonly [List in 'nodes' | 'workloads' | 'namespaces']?: readonly string[] } & {
  readonly selector?: Record<string, string>;
  readonly matchExpressions?: LabelSelector['matchExpressions'];
};

/** Wraps a planner so that it sees only pseudonyms. Real names are restored in its answers and messages. */
export function anonymous(planner: Planner): Planner {
  const ask = async <PlanRequest extends Pick<RequestBody, 'snapshot'>, Answer>(
    request: PlanRequest,
    rest: (rename: Rename) => Partial<PlanRequest>,
    answer: (body: PlanRequest) => Promise<Answer>,
  ): Promise<Answer> => {
    const body = keepPseudonyms((pseudonyms) => ({
      ...request,
      snapshot: anonymized(request.snapshot, pseudonyms),
      ...rest(sparingCommitments(request.snapshot, (kind, name) => pseudonyms.of(kind, name))),
    }));
    try {
      return revealed(await answer(body));
    } catch (error) {
      if (error instanceof InvalidRequest)
        throw new InvalidRequest((nameOf) => revealed(error.worded(nameOf)), error.exitCode);
      if (!(error instanceof Failure)) throw error;
      throw new Failure(revealed(error.message), error.exitCode);
    }
  };
  return {
    isLocal: planner.isLocal,
    plan: (body, onProgress, isLate) =>
      ask(
        body,
        (rename) => ({ options: optionsOf(body.snapshot, withOwners(body), rename) }),
        (renamed) => planner.plan(renamed, onProgress, isLate),
      ).then((plan) => identified(plan, body)),
    explain: (body, _plan, isLate) =>
      ask(
        body,
        (rename) => {
          const { empty } = body.reasons as { empty?: readonly string[] };
          const nodes = empty?.map((name) => rename('node', name));
          return {
            options: optionsOf(body.snapshot, withOwners(body), rename),
            reasons: { ...body.reasons, ...(nodes && { empty: nodes }) },
          };
        },
        (renamed) => planner.explain(renamed, undefined, isLate),
      ).then((explanation) => ({ ...explanation, plan: identified(explanation.plan, body) })),
    check: (body) =>
      ask(body, (rename) => ({ plan: planOf(body.snapshot, body.plan, rename) }), planner.check),
  };
}

/** Pseudonyms hide which workloads share an owner, and which nodes lie in a place. */
function withOwners({ snapshot, options: given }: RequestBody): RequestBody['options'] {
  const options = { ...given };
  for (const goal of ['drain', 'evacuate'] as const) {
    const nodes = [...new Set(evacuatedNodes(snapshot, Evacuate.safeParse(given[goal]).data))];
    if (nodes.length > 0) options[goal] = { nodes };
  }
  return snapshot.defaults ? withWholeOwners(snapshot, options) : options;
}

/** The planner never sees the cluster's ID, which `apply` checks, or the snapshot's warnings, which name objects. */
function identified(
  plan: Plan,
  { snapshot: { clusterId, warnings = [] } }: Pick<RequestBody, 'snapshot'>,
): Plan {
  const hidden = snapshotWarnings({ warnings }).map((each) => ({ ...each, code: 'conversion' as const }));
  return { ...plan, warnings: [...hidden, ...plan.warnings], ...(clusterId && { clusterId }) };
}

function optionsOf<Options extends object>(snapshot: Snapshot, options: Options, rename: Rename): Options {
  const named = CHOICES.flatMap((option) => {
    const choice = (options as Partial<Record<(typeof CHOICES)[number], Choice | 'none'>>)[option];
    if (choice === undefined || choice === 'none') return [];
    const { nodes, workloads, namespaces, selector, matchExpressions } = choice;
    return [
      [
        option,
        {
          ...choice,
          ...(selector && { selector: labels(rename)(selector) }),
          ...(matchExpressions && labelSelector(rename)({ matchExpressions })),
          ...(nodes && { nodes: nodes.map((name) => rename('node', name)) }),
          ...(namespaces && { namespaces: namespaces.map((name) => rename('namespace', name)) }),
          ...(workloads && { workloads: workloads.map((ref) => renamedWorkload(rename, ref)) }),
        },
      ],
    ];
  });
  const { pools, openable, from, target, spreadExceptions, reserve } = options as Pick<
    ResolvedOptions,
    'target' | 'pools' | 'openable' | 'from' | 'spreadExceptions' | 'reserve'
  >;
  const node = nodeRenamer(openable, rename);
  return {
    ...options,
    ...Object.fromEntries(named),
    ...(reserve?.newNodes && {
      reserve: { ...Object.fromEntries(named).reserve, newNodes: reserve.newNodes.map(node) },
    }),
    ...(from && {
      from: {
        ...from,
        moves: from.moves.map((move) => ({
          ...move,
          workload: renamedWorkload(rename, move.workload),
          from: node(move.from),
          to: node(move.to),
        })),
        emptied: from.emptied?.map(node),
        spare: from.spare?.map(node),
      },
    }),
    ...(spreadExceptions && {
      spreadExceptions: spreadExceptions.map((each) => ({
        ...each,
        workload: renamedWorkload(rename, each.workload),
      })),
    }),
    ...(target && {
      target: target.map(({ workload, nodes }) => ({
        workload: renamedWorkload(rename, workload),
        nodes: Object.fromEntries(Object.entries(nodes).map(([name, count]) => [node(name), count])),
      })),
    }),
    ...(pools && {
      pools: pools
        .map((pool) => ({
          ...pool,
          name: rename('object', pool.name),
          selector: labels(rename)(pool.selector),
        }))
        .sort((a, b) => byName(a.name, b.name)),
    }),
    ...(openable && {
      openable: poolsWithStatedPlaces(snapshot, openable)
        .map(({ count, ...node }) => ({ ...nodeCopy(rename)(node), count }))
        .sort((a, b) => byName(a.name, b.name)),
    }),
  };
}

/** A new node keeps its number, and takes the pseudonym of its pool. */
function nodeRenamer(openable: ResolvedOptions['openable'], rename: Rename): (name: string) => string {
  const pools = new Set(openable?.map(({ name }) => name));
  return (name) => {
    const pool = poolNameOf(name);
    return pools.has(pool) ? rename('node', pool) + name.slice(pool.length) : rename('node', name);
  };
}

/** Keeps only a plan's moves and options. */
function planOf(snapshot: Snapshot, { slots, options }: PlanClaim, rename: Rename): PlanClaim {
  const move = fields<Move>({
    workload: (ref) => renamedWorkload(rename, ref),
    replica: (name) => rename('pod', name),
    from: (name) => rename('node', name),
    to: nodeRenamer(options?.openable, rename),
    mode: same,
  });
  return {
    slots: slots.map(({ moves }) => ({ moves: moves.map(move) })),
    ...(options && { options: optionsOf(snapshot, options, rename) }),
  };
}
