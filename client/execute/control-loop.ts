import type { Pod } from 'kubernetes-types/core/v1';
import { countMoves } from '../agent/counters.ts';
import { ApiError } from '../cluster/api-error.ts';
import { act, type Hands } from './act/act.ts';
import { nextSteps } from './decide/next-steps.ts';
import type { Stage, Step } from './decide/step.ts';
import { Overruled, Stuck } from './errors.ts';
import { hindered } from './guard/placement.ts';
import { troubleOf } from './observe/blockers.ts';
import { copiesOf } from './observe/copies.ts';
import { isOfOneVersion } from './observe/owners.ts';
import { hopeless, isLive, isReady, unschedulable } from './observe/pods.ts';
import { Doubt } from './observe/stall.ts';
import { Watcher } from './observe/watcher.ts';
import type { Group } from './plan/group.ts';

/** How long is waited for what, in milliseconds. */
export interface Patience {
  /** For a copy to be Ready. */
  readonly ready: number;
  /** For a budget to allow an eviction. */
  readonly eviction: number;
}

/** Once may be a person who scales. */
const CONTESTED = 2;
const UNSCHEDULABLE_MS = 20_000;
const QUIET_MS = 10_000;
/** Nothing is missed for longer, whatever a watch did not say. */
const LOOK_AGAIN_MS = 1_000;

/**
 * All groups through a stage. When one can't arrive, the others stop where they are, as all is taken back; old copies that can go still do.
 * It throws once nothing is at work any more: what goes on behind would do again what is being undone.
 * @throws Stuck, Away, LeaseLost, Interrupted
 */
export async function settleAll(
  hands: Hands,
  groups: readonly Group[],
  stage: Stage,
  patience: Patience,
): Promise<void> {
  const stop = new AbortController();
  await allEnded(
    groups.map((group) =>
      settle(hands, group, stage, patience, stop.signal).catch((error: unknown) => {
        if (stage === 'arrive' || !(error instanceof Stuck)) stop.abort();
        throw error;
      }),
    ),
  );
}

/** As `Promise.all`, but an error waits for the others to end. */
async function allEnded<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

/**
 * Looks and acts until a group is through a stage. Each step gives it time anew, but not for ever: where others undo what is done, as a second
 * controller might, it ends once every replica could have had its time.
 * @throws Stuck, Away, LeaseLost, Interrupted
 */
async function settle(
  hands: Hands,
  group: Group,
  stage: Stage,
  patience: Patience,
  signal: AbortSignal,
): Promise<void> {
  const watcher = new Watcher(hands, group);
  try {
    let acted = performance.now();
    const doubt = new Doubt(hands, group, stage);
    const end = acted + (group.errands.length + 1) * Math.max(patience.ready, patience.eviction);
    while (!signal.aborted) {
      // Also while there is nothing to be done but to wait.
      hands.lease.assert();
      const changed = watcher.next(LOOK_AGAIN_MS);
      const isQuiet = performance.now() - Math.max(acted, watcher.changed) > QUIET_MS;
      const observed = watcher.look(isQuiet, doubt.isBlocked);
      const { isDone, steps } = nextSteps(group, stage, observed);
      if (isDone) {
        if (stage === 'leave') countMoves(copiesOf(group, observed.pods).values());
        return;
      }
      assertHope(hands, group, stage, observed.pods, watcher);
      const made = await allEnded(steps.map((step) => attempt(hands, group, stage, step)));
      if (made.includes('made')) acted = performance.now();
      const refusal = made.find((outcome) => outcome instanceof ApiError);
      await doubt.ask(acted, observed, watcher.deployment, refusal);
      const limit = refusal ? patience.eviction : patience.ready;
      if (performance.now() - acted > limit || performance.now() > end)
        throw new Stuck(`${group.title}: ${LATE[stage]}${doubt.reason}`);
      if (!made.includes('made')) await changed;
    }
  } finally {
    watcher.end();
  }
}

const LATE: Readonly<Record<Stage, string>> = {
  arrive: 'the new copies are not Ready in time',
  leave: 'the old copies do not go in time',
  undo: 'the new copies do not go in time',
};

/** An ApiError is that of a disruption budget which refuses an eviction. */
type Outcome = 'made' | 'outdated' | ApiError;

/** What is refused because something changed, or because nobody answers, is decided anew. @throws what will not pass */
async function attempt(hands: Hands, group: Group, stage: Stage, step: Step): Promise<Outcome> {
  const obstacle = hindered(hands, group, stage, step);
  if (obstacle?.isPassing) return 'outdated';
  // A copy that others have deleted is made again where it can be: the old ones are on their way already.
  const isSpoiled = obstacle !== undefined && stage === 'leave' && group.way === 'scale';
  if (obstacle !== undefined && !isSpoiled)
    throw new Stuck(`${group.title} can't go to ${obstacle.node}: it ${obstacle.why}`);
  try {
    const isOfSet = group.controller.kind === 'StatefulSet' && stage === 'leave' && step.do === 'evict';
    if (isOfSet && !(await isOfOneVersion(hands.kube, group))) return 'outdated';
    await act(hands, group, isSpoiled && step.do === 'steer' ? { do: 'release', pod: step.pod } : step);
    return 'made';
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return outcomeOf(error, group, stage, step);
  }
}

/** @throws Stuck where the API server will say the same again */
function outcomeOf(error: ApiError, { title }: Group, stage: Stage, step: Step): Outcome {
  if (step.do === 'evict' && error.status === 429 && error.causes.length > 0) return error;
  // Of a pod with several budgets: https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/
  const isLasting = step.do === 'evict' && error.status === 500 && error.message.includes('DisruptionBudget');
  // What is to be taken back has another way to go.
  if (isLasting && stage === 'undo') return error;
  if (!isLasting && (error.isOutdated || error.isPassing)) return 'outdated';
  throw new Stuck(`${title}: ${error.message}`);
}

/** @throws Stuck when a copy can't get Ready: there is no use in waiting */
function assertHope(
  { nodes }: Hands,
  group: Group,
  stage: Stage,
  pods: readonly Pod[],
  watcher: Watcher,
): void {
  // What is recreated arrives only once the old one has left.
  if (stage === 'undo' || (stage === 'leave' && group.way !== 'recreate')) return;
  if (watcher.overruled >= CONTESTED) throw new Overruled(group, watcher.deployment);
  for (const [id, pod] of copiesOf(group, pods.filter(isLive))) {
    const to = group.errands.find((errand) => errand.id === id)?.to;
    const name = `${group.namespace}/${pod.metadata?.name}`;
    const why = hopeless(pod);
    if (why !== undefined && !isReady(pod)) throw new Stuck(`${name} does not start on ${to}: ${why}`);
    const node = pod.spec?.nodeName;
    if (stage === 'arrive' && node !== undefined && to !== undefined && node !== to) {
      const trouble = troubleOf(nodes.all, to);
      throw new Stuck(`${name} is on ${node}, not on ${to}, which ${trouble ?? 'had no room for it'}`);
    }
    const nowhere = unschedulable(pod);
    if (nowhere !== undefined && watcher.ageOf(pod) > UNSCHEDULABLE_MS)
      throw new Stuck(`${name} finds no place: ${nowhere}`);
  }
}
