/** Lifting the options about slots and nodes. */

import { reserveIn } from '../../model/options/choices.ts';
import { evacuatedNodes } from '../../model/options/node-choice.ts';
import { DEFAULT_KEEP_SPREAD, resolveOptions } from '../../model/options.ts';
import type { PlanRequest } from '../../model/read-request.ts';
import { byName, countsOf } from '../../model/snapshot/placement.ts';
import { counted } from '../../model/values/counted.ts';
import { type LiftRule, liftByOption } from '../lift-rule.ts';

type Budget = 'nodesPerSlot' | 'replicasPerSlot' | 'workloadPerSlot';

/**
 * The rule for a budget per slot. Lifting removes the budget.
 * @param template the message, with N for the budget
 */
function budget(rule: string, name: Budget, unit: string, template: string): LiftRule {
  /** The budget as a count. Undefined for a percentage, which differs by workload. */
  const given = ({ snapshot, options }: PlanRequest) => {
    const share = resolveOptions(snapshot, options).budgets?.[name];
    return typeof share === 'number' ? share : undefined;
  };
  return {
    rule,
    subjects: ({ options }) => (options.budgets?.[name] === undefined ? [] : [name]),
    lift({ snapshot, options }, subjects) {
      const { [name]: share, ...others } = options.budgets ?? {};
      if (share === undefined || !subjects.has(name)) return { snapshot, options };
      return { snapshot, options: { ...options, budgets: others } };
    },
    words({ options }) {
      const share = options.budgets?.[name] ?? 0;
      return template.replace(
        'N',
        typeof share === 'number' ? counted(share, unit) : `${share} of the ${unit}`,
      );
    },
    degrees: {
      most(request) {
        const count = given(request);
        const { maxMoves: _, ...unlimited } = request.options;
        const movable = resolveOptions(request.snapshot, unlimited).maxMoves;
        return count === undefined ? 0 : Math.max(0, movable - count);
      },
      at: (_, __, index) => BigInt(index),
      liftBy(request, _, amount) {
        const { snapshot, options } = request;
        const count = (given(request) ?? 0) + Number(amount);
        return { snapshot, options: { ...options, budgets: { ...options.budgets, [name]: count } } };
      },
      amount: (_, amount) => ({ value: String(amount), unit }),
    },
  };
}

export const nodesPerSlot = budget(
  'nodes-per-slot',
  'nodesPerSlot',
  'nodes',
  'at most N may be disrupted per slot',
);
export const replicasPerSlot = budget(
  'replicas-per-slot',
  'replicasPerSlot',
  'replicas',
  'at most N may move per slot',
);
export const workloadPerSlot = budget(
  'workload-per-slot',
  'workloadPerSlot',
  'replicas',
  'at most N of a workload may move per slot',
);

/** Lifting takes the node out of `drain`. */
export const drain: LiftRule = {
  rule: 'drain',
  subjects: (request) => [...new Set(drainedNodes(request))].sort(byName),
  lift({ snapshot, options }, subjects) {
    const nodes = drainedNodes({ snapshot, options }).filter((name) => !subjects.has(name));
    return {
      snapshot,
      options: { ...options, drain: { nodes }, ...(options.evacuate && { evacuate: { nodes } }) },
    };
  },
  words: (_, node) => `${node} is being drained, so no replica can move to it`,
};

/** Lifting removes the resource's headroom. */
export const headroom: LiftRule = {
  rule: 'headroom',
  subjects: ({ options }) => Object.keys(options.headroom ?? {}).sort(byName),
  lift({ snapshot, options }, subjects) {
    const left = Object.entries(options.headroom ?? {}).filter(([resource]) => !subjects.has(resource));
    return { snapshot, options: { ...options, headroom: Object.fromEntries(left) } };
  },
  words: ({ options }, resource) => `nodes must keep ${options.headroom?.[resource]} of ${resource} free`,
};

/** Lifting turns the reserve off. */
export const reserve: LiftRule = {
  rule: 'reserve',
  subjects: ({ options }) => (reserveIn(options) ? ['reserve'] : []),
  lift: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.has('reserve') ? { ...options, reserve: 'none' } : options,
  }),
  words: () => 'the cluster must keep room for rollouts, the loss of a node or a scale-up (reserve)',
};

/** Lifting removes the pool's minimum. */
export const poolMinimum: LiftRule = {
  rule: 'pool-minimum',
  subjects: ({ options }) => (options.pools ?? []).map(({ name }) => name).sort(byName),
  lift({ snapshot, options }, subjects) {
    const pools = (options.pools ?? []).filter(({ name }) => !subjects.has(name));
    return { snapshot, options: { ...options, pools } };
  },
  words({ options }, subject) {
    const minimum = options.pools?.find(({ name }) => name === subject)?.minimum;
    return `pool ${subject} must keep ${counted(minimum ?? 0, 'nodes')} in use`;
  },
};

/** Lifting lets a workload end up on one node. */
export const keepSpread: LiftRule = {
  rule: 'keep-spread',
  subjects: ({ snapshot, options }) => {
    const isSpread = snapshot.workloads.some((workload) => countsOf(workload).size > 1);
    return (options.keepSpread ?? DEFAULT_KEEP_SPREAD) && isSpread ? ['keepSpread'] : [];
  },
  lift: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.has('keepSpread') ? { ...options, keepSpread: false } : options,
  }),
  words: () => 'workloads must stay on at least two nodes and zones (keepSpread)',
};

export const keepMajority: LiftRule = {
  rule: 'keep-majority',
  ...liftByOption('keepMajority'),
  words: () => 'no node or zone may get half of a replicated group (keepMajority)',
};

function drainedNodes({ snapshot, options }: PlanRequest): string[] {
  return [...(options.drain?.nodes ?? []), ...evacuatedNodes(snapshot, options.evacuate)];
}
