import type { ResolvedOptions } from '../../src/model/options.ts';
import type { Move, PlanClaim } from '../../src/model/plan.ts';
import { byName } from '../../src/model/replicas/placement.ts';
import type { Asked, Planner } from '../planner/types.ts';
import { Failure } from '../terminal/failure.ts';
import { sparingCommitments } from './commitments.ts';
import { fields, type Rename, same } from './fields.ts';
import { keepPseudonyms, revealed } from './pseudonyms.ts';
import { labels } from './scheduling.ts';
import { anonymized, nodeCopy, renamedWorkload } from './snapshot.ts';

/** Options that name nodes or workloads, as the command line has them. */
const CHOICES = ['include', 'exclude', 'keep', 'drain', 'reserve'] as const;
type Choice = { readonly nodes?: readonly string[]; readonly workloads?: readonly string[] };

/** A planner that sees pseudonyms alone. What it answers has the names again, in messages, too. */
export function anonymous(planner: Planner): Planner {
  const ask = async <Question extends Pick<Asked, 'snapshot'>, Answer>(
    question: Question,
    rest: (rename: Rename) => Partial<Question>,
    answer: (asked: Question) => Promise<Answer>,
  ): Promise<Answer> => {
    const asked = keepPseudonyms((pseudonyms) => ({
      ...question,
      snapshot: anonymized(question.snapshot, pseudonyms),
      ...rest(sparingCommitments(question.snapshot, (kind, name) => pseudonyms.of(kind, name))),
    }));
    try {
      return revealed(await answer(asked));
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      throw new Failure(revealed(error.message), error.exitCode);
    }
  };
  return {
    isLocal: planner.isLocal,
    plan: (asked, onProgress) =>
      ask(
        asked,
        (rename) => ({ options: optionsOf(asked.options, rename) }),
        (renamed) => planner.plan(renamed, onProgress),
      ),
    explain: (asked) =>
      ask(
        asked,
        (rename) => {
          const { empty } = asked.reasons as { empty?: readonly string[] };
          const nodes = empty?.map((name) => rename('node', name));
          return {
            options: optionsOf(asked.options, rename),
            reasons: { ...asked.reasons, ...(nodes && { empty: nodes }) },
          };
        },
        planner.explain,
      ),
    check: (asked) => ask(asked, (rename) => ({ plan: planOf(asked.plan, rename) }), planner.check),
  };
}

function optionsOf<Options extends object>(options: Options, rename: Rename): Options {
  const named = CHOICES.flatMap((option) => {
    const choice = (options as Partial<Record<(typeof CHOICES)[number], Choice | 'none'>>)[option];
    if (choice === undefined || choice === 'none') return [];
    const { nodes, workloads } = choice;
    return [
      [
        option,
        {
          ...choice,
          ...(nodes && { nodes: nodes.map((name) => rename('node', name)) }),
          ...(workloads && { workloads: workloads.map((ref) => renamedWorkload(rename, ref)) }),
        },
      ],
    ];
  });
  const { pools, openable } = options as Pick<ResolvedOptions, 'pools' | 'openable'>;
  return {
    ...options,
    ...Object.fromEntries(named),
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
      openable: openable
        .map(({ count, ...node }) => ({ ...nodeCopy(rename)(node), count }))
        .sort((a, b) => byName(a.name, b.name)),
    }),
  };
}

/** The moves and the options: what else a plan claims is not asked about. */
function planOf({ slots, options }: PlanClaim, rename: Rename): PlanClaim {
  const pools = new Set(options?.openable?.map(({ name }) => name));
  const target = (name: string): string => {
    const pool = name.replace(/-new-\d+$/, '');
    return pools.has(pool) ? rename('node', pool) + name.slice(pool.length) : rename('node', name);
  };
  const move = fields<Move>({
    workload: (ref) => renamedWorkload(rename, ref),
    replica: (name) => rename('pod', name),
    from: (name) => rename('node', name),
    to: target,
    mode: same,
  });
  return {
    slots: slots.map(({ moves }) => ({ moves: moves.map(move) })),
    ...(options && { options: optionsOf(options, rename) }),
  };
}
