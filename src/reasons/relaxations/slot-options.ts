/** Relaxing the options about slots and nodes. */

import { reserveIn } from '../../model/options/choices.ts';
import { evacuatedNodes } from '../../model/options/node-choice.ts';
import { DEFAULT_KEEP_SPREAD, resolveOptions } from '../../model/options.ts';
import type { PlanRequest } from '../../model/read-request.ts';
import { byName, countsOf } from '../../model/snapshot/placement.ts';
import { outageLevels, type ReserveParts } from '../../model/snapshot/reserve.ts';
import { counted } from '../../model/values/counted.ts';
import { type RelaxableRule, relaxByOption } from '../relaxable-rule.ts';

type Budget = 'nodesPerSlot' | 'replicasPerSlot' | 'workloadPerSlot';

/**
 * The rule for a budget per slot. Relaxing removes the budget.
 * @param template the message, with N for the budget
 */
function budget(rule: string, name: Budget, unit: string, template: string): RelaxableRule {
  /** The budget as a count. Undefined for a percentage, which differs by workload. */
  const given = ({ snapshot, options }: PlanRequest) => {
    const share = resolveOptions(snapshot, options).budgets?.[name];
    return typeof share === 'number' ? share : undefined;
  };
  return {
    rule,
    subjects: ({ options }) => (options.budgets?.[name] === undefined ? [] : [name]),
    relax({ snapshot, options }, subjects) {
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
      relaxBy(request, _, amount) {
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

/** Relaxing takes the node out of `drain`. */
export const drain: RelaxableRule = {
  rule: 'drain',
  subjects: (request) => [...new Set(drainedNodes(request))].sort(byName),
  relax({ snapshot, options }, subjects) {
    const nodes = drainedNodes({ snapshot, options }).filter((name) => !subjects.has(name));
    return {
      snapshot,
      options: { ...options, drain: { nodes }, ...(options.evacuate && { evacuate: { nodes } }) },
    };
  },
  words: (_, node) => `${node} is being drained, so no replica can move to it`,
};

/** Relaxing removes the resource's headroom. */
export const headroom: RelaxableRule = {
  rule: 'headroom',
  subjects: ({ options }) => Object.keys(options.headroom ?? {}).sort(byName),
  relax({ snapshot, options }, subjects) {
    const left = Object.entries(options.headroom ?? {}).filter(([resource]) => !subjects.has(resource));
    return { snapshot, options: { ...options, headroom: Object.fromEntries(left) } };
  },
  words: ({ options }, resource) => `nodes must keep ${options.headroom?.[resource]} of ${resource} free`,
};

/** Relaxing turns the reserve off. */
export const reserve: RelaxableRule = {
  rule: 'reserve',
  subjects: ({ options }) => (reserveIn(options) ? ['reserve'] : []),
  relax: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.has('reserve') ? { ...options, reserve: 'none' } : options,
  }),
  words: ({ options }) => `the cluster must keep room for ${largestEventOf(reserveIn(options))} (reserve)`,
};

/** The largest part of a reserve usually covers the others, so it is the one that keeps nodes. */
function largestEventOf(parts: ReserveParts = {}): string {
  const level = outageLevels(parts).at(-1) ?? (parts.nodeLoss && 'node');
  const events = [level && `a ${level}'s loss`, parts.scaleUp && 'a scale-up'].filter(Boolean);
  return events.join(' and for ') || 'rollouts';
}

/** Relaxing removes the pool's minimum. */
export const poolMinimum: RelaxableRule = {
  rule: 'pool-minimum',
  subjects: ({ options }) => (options.pools ?? []).map(({ name }) => name).sort(byName),
  relax({ snapshot, options }, subjects) {
    const pools = (options.pools ?? []).filter(({ name }) => !subjects.has(name));
    return { snapshot, options: { ...options, pools } };
  },
  words({ options }, subject) {
    const minimum = options.pools?.find(({ name }) => name === subject)?.minimum;
    return `pool ${subject} must keep ${counted(minimum ?? 0, 'nodes')} in use`;
  },
};

/** Relaxing lets a workload end up on one node. */
export const keepSpread: RelaxableRule = {
  rule: 'keep-spread',
  subjects: ({ snapshot, options }) => {
    const isSpread = snapshot.workloads.some((workload) => countsOf(workload).size > 1);
    return (options.keepSpread ?? DEFAULT_KEEP_SPREAD) && isSpread ? ['keepSpread'] : [];
  },
  relax: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.has('keepSpread') ? { ...options, keepSpread: false } : options,
  }),
  words: () => 'workloads must stay on at least two nodes and zones (keepSpread)',
};

export const keepMajority: RelaxableRule = {
  rule: 'keep-majority',
  ...relaxByOption('keepMajority'),
  words: () => 'no node or zone may get half of a replicated group (keepMajority)',
};

function drainedNodes({ snapshot, options }: PlanRequest): string[] {
  return [...(options.drain?.nodes ?? []), ...evacuatedNodes(snapshot, options.evacuate)];
}
