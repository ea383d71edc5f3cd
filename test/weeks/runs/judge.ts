/** Judges a drawn run from outside: by pods, nodes and exit codes. */
import type { Pod } from 'kubernetes-types/core/v1';
import { appOf } from '../cluster.ts';
import type { App } from '../ordinary/apps.ts';
import { ZONES } from '../ordinary/placement.ts';
import type { Scene } from '../rules/scene.ts';
import { type Drawn, SERVICES } from './draw.ts';

export const CALLS = [
  ['web', 'api'],
  ['api', 'cart'],
  ['cart', 'pay'],
];

/** The nodes of each workload's pods. */
export type Placement = Readonly<Record<string, readonly string[]>>;

export interface Outcome {
  /** Whenever a command began. */
  readonly starts: Placement[];
  /** The pods that Restow moved or evicted, except in a rollback. */
  readonly touched: { app: App; node: string; stoppedFirst: boolean }[];
  code?: number | undefined;
  hasChanged?: boolean;
  isBack?: boolean;
  /** Whether the last command kept the journal, and the pods that it left on the drained node. */
  isPaused?: boolean;
  left?: string[];
  /** Whether the plan itself could not reach its goal. */
  isShort?: boolean;
}

export function isCopy({ site }: Scene, pod: Pod): boolean {
  return (
    site.cluster.apps.get(appOf(pod))?.kind === 'Deployment' && !pod.metadata?.labels?.['pod-template-hash']
  );
}

export function placementOf(scene: Scene): Placement {
  const hostsOf = (name: string): string[] =>
    scene.site
      .podsOf(name)
      .flatMap((pod) => (isCopy(scene, pod) ? [] : (pod.spec?.nodeName ?? [])))
      .sort();
  return Object.fromEntries(Array.from(scene.site.cluster.apps.keys(), (name) => [name, hostsOf(name)]));
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

class Measures {
  readonly #scene: Scene;
  readonly #drawn: Drawn;

  constructor(scene: Scene, drawn: Drawn) {
    this.#scene = scene;
    this.#drawn = drawn;
  }

  #zone(node: string): unknown {
    return (
      this.#drawn.nodes[node]?.[1] ?? ZONES.indexOf(this.#scene.site.cluster.machines.get(node)?.zone ?? '')
    );
  }

  /** The share of each call that crosses zones. */
  crossing(placed: Placement): number[] {
    return CALLS.map(([from, to]) => {
      const pairs = placed[from].flatMap((a) =>
        placed[to].map((b) => Number(this.#zone(a) !== this.#zone(b))),
      );
      return sum(pairs) / (pairs.length || 1);
    });
  }

  /** Pairs of replicas that share a node, and ten times those that share a zone. */
  crowding(placed: Placement): number {
    return sum(
      Object.values(placed).flatMap((hosts) =>
        hosts.flatMap((a) =>
          hosts.map((b) => Number(a === b) + 10 * Number(this.#zone(a) === this.#zone(b))),
        ),
      ),
    );
  }

  bill(placed: Placement): number {
    return sum(
      Array.from(new Set(Object.values(placed).flat()), (node) => this.#drawn.nodes[node]?.[0] ?? 2),
    );
  }
}

/** Whether the scheduler placed pods of these workloads while a command ran, so that Restow is not to blame for them. */
function isRacing(
  { when, change, victim }: Drawn,
  { hasChanged }: Outcome,
  names: readonly string[],
): boolean {
  if (!hasChanged || !(when === 'during' || (when === 'stopped' && change === 'rollout'))) return false;
  return change === 'lost-node' || (names.includes(victim) && /scale|rollout|restart/.test(change));
}

function brokenRules(scene: Scene, drawn: Drawn, outcome: Outcome): Record<string, unknown> {
  const { settings, goal, hasLimit, change, other, stop } = drawn;
  const { touched, starts, isPaused, hasChanged } = outcome;
  const { excludeNodes = [], excludeWorkloads = [], maxMoves = Infinity } = settings;
  const [{ site }, measures] = [scene, new Measures(scene, drawn)];
  const always = {
    'an excluded node is gone': excludeNodes.some(
      (node) =>
        !site.cluster.nodes.some(({ metadata }) => metadata?.name === node && !metadata.deletionTimestamp) &&
        !(change === 'lost-node' && node === other),
    ),
    'an excluded pod moved': touched.some(
      ({ app, node }) => excludeWorkloads.includes(`shop/${app.name}`) || excludeNodes.includes(node),
    ),
    'marks remain':
      site.hasRun ||
      site.muted ||
      site.exposed.length > 0 ||
      site.cluster.pods.some((pod) => isCopy(scene, pod)) ||
      site.nodes(({ spec }) => spec?.taints?.length),
  };
  if (goal === 'evict-rest') return always;
  // A kill may leave a limit broken, which the next command must mend. The scheduler's pods are not its fault.
  const since = (call: string[]): Placement[] =>
    isRacing({ ...drawn, when: 'during' }, outcome, call) ? starts : starts.slice(0, 1);
  const isBroken = (share: number, i: number): boolean =>
    (settings.keepLatency === true || (hasLimit && i === 0)) &&
    share > 0 &&
    since(CALLS[i]).every((placed) => measures.crossing(placed)[i] === 0) &&
    !isRacing(drawn, outcome, CALLS[i]);
  const isOneRun = goal !== 'agent' && (goal !== 'drain' || stop === 'none');
  return {
    ...always,
    'a pinned pod moved': touched.some(
      ({ app }) =>
        app.isProtected ||
        ['Pod', 'Job'].includes(app.kind) ||
        (app.kind === 'StatefulSet' && !settings.restarts),
    ),
    'a pod stopped first':
      !hasChanged && touched.some(({ app, stoppedFirst }) => stoppedFirst && app.kind === 'Deployment'),
    'too many moves':
      isOneRun &&
      touched.filter(({ app, stoppedFirst }) => !stoppedFirst || app.kind !== 'Deployment').length > maxMoves,
    'a latency limit is broken without a pause':
      !isPaused && measures.crossing(placementOf(scene)).some(isBroken),
  };
}

/** A drain may wait for a Job, an exclusion, and a budget that covers two pods of the node or may be used up. */
function isEasy({ apps, node, settings, stop }: Drawn, { left = [], hasChanged }: Outcome): boolean {
  return left.every((name) => {
    const [hosts = '', , more] = apps[name] ?? [];
    const waits = more?.hasBudget && (hasChanged || stop !== 'none' || hosts.split(node).length > 2);
    return name !== 'job' && !waits && !settings.excludeWorkloads?.includes(`shop/${name}`);
  });
}

function missedGoals(scene: Scene, drawn: Drawn, outcome: Outcome): Record<string, unknown> {
  const { goal, when, change } = drawn;
  const { starts, touched, code, hasChanged, isBack, isShort, isPaused, left = [] } = outcome;
  const [measures, [start], end] = [new Measures(scene, drawn), starts, placementOf(scene)];
  if (isBack) {
    const isWhole = !hasChanged && goal !== 'evict-rest' && goal !== 'make-room';
    return {
      'a rollback is incomplete without a change':
        isWhole && (code !== 0 || SERVICES.some((name) => `${end[name]}` !== `${start[name]}`)),
    };
  }
  const isForeseen = touched.length > 0 && (!hasChanged || (when === 'before' && change !== 'bad-image'));
  const isDrained = code !== 0 || left.length === 0;
  const [before, after] = [start, end].map((placed) => measures.crossing(placed));
  const isMet: Record<Drawn['goal'], () => boolean> = {
    save: () => !isForeseen || measures.bill(end) < measures.bill(start),
    agent: () => hasChanged || measures.bill(end) <= measures.bill(start),
    evacuate: () => isDrained,
    drain: () => isDrained,
    'evict-rest': () => (code === 0 ? isDrained : !isEasy(drawn, outcome)),
    rebalance: () =>
      !isForeseen || measures.crowding(end) <= measures.crowding(start) || after[0] < before[0],
    'make-room': () =>
      end['large'].length > 0 ? !isForeseen || start['large'].length === 0 : code !== 0 && !isForeseen,
    hybrid: () =>
      isPaused ||
      touched.length === 0 ||
      isRacing(drawn, outcome, CALLS.flat()) ||
      starts.some((placed) => sum(after) <= sum(measures.crossing(placed)) + 0.01),
  };
  return {
    [`the goal ${goal} is missed`]: !isMet[goal](),
    'it fails without a change': code !== 0 && !hasChanged && !isShort && goal !== 'evict-rest',
  };
}

export function faultsOf(scene: Scene, drawn: Drawn, outcome: Outcome): string[] {
  const all = { ...brokenRules(scene, drawn, outcome), ...missedGoals(scene, drawn, outcome) };
  return Object.keys(all).filter((fault) => all[fault]);
}
