/** What a request can ask for, and which purposes of `roles.ts` serve each goal. */
import { type Essential, type Purpose, type ROLES, roleOf } from './roles.ts';

export type Goal = 'save' | 'drain' | 'evacuate' | 'repair' | 'rebalance' | 'makeRoom' | 'target' | 'network';

interface GoalRules {
  /** Completes "a plan that …". */
  readonly optimizes: string;
  /** The standing options that a request for this goal does not inherit. */
  readonly omits: readonly Exclude<Purpose, Essential>[];
  /** The options that contradict the goal within one request. */
  readonly refuses?: readonly Purpose[];
  /** Other goals that a request may state all the same. */
  readonly allows?: readonly string[];
  /** Why every node stays. Such a plan states no saving. */
  readonly keepsNodes?: string;
}

/** A request with several goals has the first of them. */
export const GOALS: Readonly<Record<Goal, GoalRules>> = {
  rebalance: {
    optimizes: 'spreads replicas with the fewest moves',
    omits: ['goal', 'threshold', 'weight', 'strategy', 'search', 'purchase', 'removal', 'balance'],
    refuses: ['goal', 'strategy'],
    keepsNodes: 'a plan that rebalances removes no node',
  },
  makeRoom: {
    optimizes: 'makes room with the fewest moves',
    omits: ['goal', 'threshold', 'strategy', 'search'],
    refuses: ['goal', 'threshold', 'strategy'],
    allows: ['drain', 'evacuate', 'repair'],
    keepsNodes: 'a plan that makes room removes no node',
  },
  evacuate: {
    optimizes: 'empties nodes with the fewest moves',
    omits: ['goal', 'threshold', 'weight', 'strategy', 'search', 'removal'],
    refuses: ['goal', 'threshold'],
    allows: ['repair'],
    keepsNodes: 'an evacuation removes no node',
  },
  drain: { optimizes: 'empties nodes regardless of cost', omits: ['threshold'], refuses: ['threshold'] },
  repair: { optimizes: 'fixes violations regardless of cost', omits: ['threshold'], refuses: ['threshold'] },
  target: { optimizes: 'reaches a given placement', omits: ['threshold'] },
  network: { optimizes: 'shortens calls regardless of cost', omits: ['threshold'] },
  save: { optimizes: 'lowers the bill', omits: [] },
};

const NETWORK_POLICIES: readonly unknown[] = [
  'call-graph-aware',
  'latency-aware',
  'bandwidth-aware',
  'hybrid',
];

/** Options that may still be invalid. */
export type Asked = { readonly [Name in keyof typeof ROLES]?: unknown };

/** Whether a value asks for anything. */
export function isStated(name: string, value: unknown): boolean {
  if (name === 'drain') {
    const { nodes, selector, matchExpressions } = (value ?? {}) as {
      nodes?: unknown[];
      selector?: object;
      matchExpressions?: unknown[];
    };
    return Boolean(nodes?.length || selector || matchExpressions?.length);
  }
  return value !== undefined && value !== false && !(name === 'strategy' && value === 'auto');
}

/** The goal of a request or of a plan's echoed options. Every view asks this function. */
export function goalOf(options: Asked): Goal {
  const isAsked = (goal: Goal): boolean =>
    goal === 'network'
      ? NETWORK_POLICIES.includes(options.strategy)
      : goal !== 'save' && isStated(goal, options[goal]);
  return (Object.keys(GOALS) as Goal[]).find(isAsked) ?? 'save';
}

/** Whether the options ask for something other than a saving, so that no node is removed. */
export function keepsAllNodes(options: Asked): boolean {
  return GOALS[goalOf(options)].keepsNodes !== undefined;
}

/**
 * Whether `makeRoom` is combined with a drain, an evacuation, a repair or the rent of its reserve. Such a plan only
 * answers the question.
 */
export function isRoomAfterForcedGoal(options: Asked): boolean {
  return goalOf(options) === 'makeRoom' && (forcesMoves(options) || rentsReserve(options));
}

export function forcesMoves(options: Asked): boolean {
  return (['drain', 'evacuate', 'repair'] as const).some((goal) => isStated(goal, options[goal]));
}

/** Whether a plan that makes room also rents the nodes that its reserve lacks. */
export function rentsReserve({ makeRoom, repair, reserve }: Asked): boolean {
  return Boolean(makeRoom && reserve && (repair || Object(reserve).rent));
}

export function serves(goal: Goal, name: string): boolean {
  return !(GOALS[goal].omits as readonly Purpose[]).includes(roleOf(name).purpose);
}

export function contradicts(goal: Goal, name: string): boolean {
  const { refuses = [], allows = [] } = GOALS[goal];
  return name !== goal && !allows.includes(name) && refuses.includes(roleOf(name).purpose);
}

/** Whether the request's goal goes before the places of pending pods, and before their room in a rollout or a node's loss. */
export function mayTakePlaces({
  drain,
  repair,
  target,
}: Partial<Record<'drain' | 'repair' | 'target', unknown>>): boolean {
  return Boolean(drain || repair || target);
}
