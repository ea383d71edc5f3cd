/** The nine promises of docs/reference/runs.md. Each function yields the ways in which a history breaks one. */
import { destroysNothing } from '../acts/observer.ts';
import { MINUTE } from '../cluster.ts';
import type { Drawn } from './drawn.ts';
import type { Finding } from './exceptions.ts';
import type { Entry, History } from './history.ts';
import { CALLS, heldCalls, statedCalls } from './network.ts';

/** @param twin the same run without its passing disturbances, if it had no others */
export type RunPromise = (history: History, drawn: Drawn, twin?: History) => Iterable<Finding>;

const READY_TIMEOUT_MS = 10 * MINUTE;
/** How long a pod has to show each failure before a run must have noticed it. */
const NOTICED_MS = {
  CrashLoopBackOff: 0,
  ImagePullBackOff: 90_000,
  ContainerCreating: READY_TIMEOUT_MS,
  unready: READY_TIMEOUT_MS,
  rejected: Infinity,
};

export function kindOf({ apps }: Drawn, name: string): string {
  if (name.startsWith('daily')) return 'DaemonSet';
  return name === 'job' ? 'Job' : (apps[name]?.[2]?.kind ?? 'Deployment');
}

export function isGivenUp(history: History): boolean {
  return history.all('command').some(({ name }) => name === 'abort' || name === 'rollback');
}

/** Whether a command met a fault of the API server as it took a run over. The person then repeats it. */
export function failsToBegin(history: History, exit: Entry<'exit'>): boolean {
  const past = history.before(exit);
  const own = past.since('command');
  // A slow webhook prolongs the checks before a new journal.
  const begin = own.all('run')[0] ?? past.last('command');
  return exit.code === 1 && own.has('blip') && exit.at - begin.at < 1000;
}

function* gates(history: History, drawn: Drawn): Iterable<Finding> {
  const { by } = drawn;
  for (const closed of history.all('closed')) {
    const { gate, underWay } = closed;
    const opening = history
      .after(closed)
      .all('opened', 'command', 'run')
      .find((each) =>
        each.is === 'opened' ? each.gate === gate : gate === 'pause' && !(each.is === 'run' && each.isBack),
      );
    const meanwhile = history.before(opening).after(closed);
    if ((gate === 'pause' || gate === 'switch') && meanwhile.all('deleted').some(({ at }) => at > closed.at))
      yield [`a node is deleted after the ${gate}`];
    for (const begin of meanwhile.all('begin')) {
      // A batch that had passed the gates at that very moment is under way, although its journal did not say so yet.
      const [first] = history.after(closed).all('batch');
      const passed = first?.at - closed.at < 10 ? first.apps : [];
      if ([...underWay.apps, ...passed].includes(begin.app)) continue;
      const past = history.before(begin);
      const hasArrived = past
        .after(closed)
        .all('placed')
        .some(({ app, node, isSteered }) => app === begin.app && !isSteered && underWay.nodes.includes(node));
      const restores =
        past.has('split') &&
        statedCalls(drawn).some((i) => CALLS[i].includes(begin.app)) &&
        begin.at - closed.at < 60 * MINUTE;
      yield [
        `a move begins after the ${gate}`,
        {
          evictionRound: by === 'evict-rest' && closed.at === begin.at,
          arrival: hasArrived,
          overtime: by === 'agent' && gate === 'window' && restores,
          rollback: by !== 'agent' && past.isBack && gate !== 'pause',
        },
      ];
    }
  }
}

function* serves(history: History, drawn: Drawn): Iterable<Finding> {
  for (const gone of history
    .all('gone')
    .filter(({ isLoss, app }) => isLoss && kindOf(drawn, app) === 'Deployment')) {
    const isOfOthers = history
      .before(gone)
      .all('change')
      .some(({ change, app, at }) => (change === 'rollout' ? app === gone.app : at === gone.at));
    if (!isOfOthers || history.all('stop').some(({ uid }) => uid === gone.uid))
      yield ['a needed Ready pod is removed', { evictsRest: drawn.by === 'evict-rest' }];
  }
}

/** Whether the person has asked for this node to be emptied. */
function isNamed({ by, goal, drained = [] }: Drawn, node: string): boolean {
  return (by === 'drain' || by === 'evict-rest' || goal === 'evacuate') && drained.includes(node);
}

function* restartsOnce(history: History, drawn: Drawn): Iterable<Finding> {
  for (const stop of history.all('stop').filter(({ app }) => kindOf(drawn, app) === 'StatefulSet')) {
    const past = history.before(stop);
    const earlier = past
      .since('run')
      .all('stop')
      .filter(({ pod }) => pod === stop.pod);
    if (earlier.length === 0) continue;
    const failures = past
      .after(earlier[0])
      .failedStarts.filter(({ pod, failure }) => pod === stop.pod && failure !== 'unready');
    const isOwn = failures.some(({ uid }) => uid === stop.uid);
    const isLost = past.all('died').some(({ node }) => node === stop.node) || stop.node === '';
    const starts = past
      .after(earlier[0])
      .all('placed')
      .filter(({ pod }) => pod === stop.pod);
    const hasDied = past.all('died').some(({ node }) => starts.some((start) => start.node === node));
    const isSlow = starts.some(({ workS }) => 1000 * workS > READY_TIMEOUT_MS);
    const isAskedAgain = (failures.length > 0 || hasDied) && past.after(earlier.at(-1)).has('command');
    yield [
      `a pod is stopped again ${stop.isNeeded ? 'while it serves' : 'while it starts'}`,
      {
        failedSuccessor: (isOwn && earlier.at(-1)?.isNeeded) || isLost || isAskedAgain,
        givenUp: isGivenUp(past) && !stop.hasStarted,
        mustEmpty: isNamed(drawn, stop.node) && stop.app !== 'pg',
        evictsRest: drawn.by === 'evict-rest' && (failures.length > 0 || isSlow),
        unseenWork: drawn.hidesEvents && isSlow,
        longWork:
          starts.some(({ workS }) => workS > 3600) ||
          drawn.flags?.some((flag) => flag.startsWith('--ready-timeout')),
      },
    ];
  }
}

/** When a client must have seen that one of the run's new pods has failed. Infinite if the pod went earlier. */
function noticedAt(history: History, drawn: Drawn, start: Entry<'placed'>): number {
  const { failure = 'rejected', uid, pod, app, isSteered } = start;
  const isRestart = history
    .before(start)
    .all('stop')
    .some((each) => each.pod === pod);
  const isProbed = failure === 'unready' || (failure === 'ContainerCreating' && !isRestart);
  const at =
    start.at +
    1000 * start.workS +
    Math.max(NOTICED_MS[failure], isProbed ? (drawn.traits?.[app]?.probeMin ?? 0) * MINUTE : 0);
  const end = history
    .after(start)
    .all('gone', 'ready', 'exit')
    .find((each) => each.is === 'exit' || each.uid === uid);
  return (isSteered || isRestart) && at <= (end?.at ?? Infinity) ? at : Infinity;
}

function* avoidsFault(history: History, drawn: Drawn): Iterable<Finding> {
  for (const stop of history.all('stop').filter(({ isNeeded }) => isNeeded)) {
    const past = history.before(stop).since('command');
    const warning = past.failedStarts.findLast(
      (start) =>
        noticedAt(history, drawn, start) < stop.at ||
        (noticedAt(history, drawn, start) === stop.at && past.after(start).has('batch')),
    );
    const successor = history
      .after(stop)
      .all('placed')
      .find(({ app }) => app === stop.app);
    if (warning === undefined || successor?.failure === undefined) continue;
    const later = past.after(warning);
    const hasOtherStarted = later
      .all('placed')
      .some(
        ({ node, uid }) => node === successor.node && later.all('ready').some((each) => each.uid === uid),
      );
    // Another pod's start may mislead a run once, and only if the stopped pod can start again on its old node.
    const isOwnFailure = ({ app }: Entry<'placed'>): boolean => app === stop.app;
    const staysDown = history
      .after(stop)
      .failedStarts.some((each) => isOwnFailure(each) && each.node === stop.node);
    const evidence = hasOtherStarted && !past.failedStarts.some(isOwnFailure) && !staysDown;
    yield [
      `a serving pod is stopped into a known fault, in ${later.has('run') ? 'the next' : 'the same'} run`,
      { evictsRest: drawn.by === 'evict-rest', evidence },
    ];
  }
}

/** Whether a client was away for so long that the sweeper has cleaned up its run. */
function isSwept(history: History, { sweeper, sequelS = 0 }: Drawn): boolean {
  return sweeper !== undefined && history.has('signal') && sequelS > 90;
}

/**
 * Whether the scheduler has put a restarted pod on a broken node, after other trouble had ended its steering. A gated
 * pod keeps its mark then, but is released to the scheduler only if both its target and its old node are lost.
 */
export function straysToBroken(history: History, start: Entry<'placed'>): boolean {
  const past = history.before(start);
  if (past.last('broken')?.node !== start.node) return false;
  const stop = past.all('stop').findLast(({ pod, isNeeded }) => pod === start.pod && isNeeded);
  const since = past.after(stop);
  if (!start.isSteered) return since.isTroubled || since.has('signal');
  const lost = since.all('change').filter(({ change }) => ['cordon', 'fill', 'lost-node'].includes(change));
  // A person's cordon keeps the pod off its old node, even if it is older than the run.
  const isClosed = past.all('change').some(({ change, node }) => change === 'cordon' && node === stop?.node);
  return (
    (isClosed || lost.some(({ node }) => node === stop?.node)) && lost.some(({ node }) => node !== stop?.node)
  );
}

function* sendsBack(history: History, drawn: Drawn): Iterable<Finding> {
  for (const start of history.failedStarts.filter(({ failure }) => failure !== 'unready')) {
    const stop = history
      .before(start)
      .all('stop')
      .findLast(({ pod }) => pod === start.pod);
    if (!stop?.isNeeded || stop.node === start.node) continue;
    const later = history.after(start);
    const over = later
      .all('gone', 'ready', 'rest', 'placed')
      // A StatefulSet replaces a pod that its kubelet has refused.
      .find(
        (each) =>
          each.is === 'rest' || (each.is === 'placed' ? each.pod === start.pod : each.uid === start.uid),
      );
    const deadline = start.at + 1000 * start.workS + READY_TIMEOUT_MS + 3 * MINUTE;
    const exit = later.before(over).last('exit');
    if (over === undefined || (!exit && over.at <= deadline)) continue;
    const past = history.before(over);
    yield [
      exit ? 'a restarted pod is left down' : 'a restarted pod waits too long',
      {
        evictsRest: drawn.by === 'evict-rest',
        schedulersChoice: straysToBroken(history, start),
        budgetBlocks: past.all('refused').some(({ uid }) => uid === start.uid),
        noClient:
          (past.after(stop).has('signal') && (over.is !== 'rest' || isGivenUp(past))) ||
          /--timeout is up/.test(exit?.said ?? ''),
        sweptDrain: isNamed(drawn, stop.node) && isSwept(past.after(stop), drawn),
        noWayBack: past
          .all('died', 'notice', 'change')
          .some((each) =>
            each.is === 'change' && each.change !== 'lost-node'
              ? each.change === 'cordon' && each.node === stop.node
              : [stop.node, start.node].includes(each.node),
          ),
      },
    ];
  }
}

export function outcomeOf(history: History): { inUse: string; restarts: number; code: unknown } {
  const { untilRest } = history;
  return {
    inUse: history.last('rest')?.inUse ?? '',
    restarts: untilRest.all('begin').filter(({ way }) => way === 'restart').length,
    code: untilRest.last('exit')?.code,
  };
}

/** Whether a drain stopped its first serving pod only when the time for moves was over. */
function evictsAfterHalfTime(history: History, { timeoutS = Infinity }: Drawn): boolean {
  const first = history.all('stop').find(({ isNeeded }) => isNeeded);
  return (
    first !== undefined &&
    first.at - (history.before(first).last('command')?.at ?? first.at) >= 500 * timeoutS
  );
}

/** Whether a pod that was evicted before a signal got a node while no client steered it, and keeps that node in use. */
function straysAtStop(
  history: History,
  { sequelS = 2 }: Drawn,
  isUnwanted: (node: string) => boolean,
): boolean {
  return history.all('signal').some((signal) =>
    history
      .after(signal)
      .all('placed')
      .some(
        ({ app, node, isSteered, at }) =>
          !isSteered &&
          at - signal.at < 1000 * sequelS &&
          isUnwanted(node) &&
          history
            .before(signal)
            .all('stop')
            .some((stop) => stop.app === app && stop.isNeeded),
      ),
  );
}

/** Whether such a pod is on a node that the plan empties. It stays, because it has had its restart. */
export function straysToSource(history: History, drawn: Drawn): boolean {
  const { empties = [] } = history.last('planned') ?? {};
  return straysAtStop(history, drawn, (node) => empties.includes(node) && !isNamed(drawn, node));
}

function* passes(history: History, drawn: Drawn, twin?: History): Iterable<Finding> {
  for (const exit of history
    .all('exit')
    .filter(({ said }) => /^error: (socket hang up|the server is restarting)/m.test(said)))
    yield ['a command gives up', { failsToBegin: failsToBegin(history, exit) }];
  if (twin === undefined) return;
  const { by, windowMin = 0, settings } = drawn;
  if (by === 'agent' && (windowMin > 0 || history.has('closed'))) {
    const hasTime =
      windowMin >= 15 && !settings.latencyIn && history.all('closed').every(({ gate }) => gate === 'window');
    // A plan that is older than its limits can break them for several slots, each with its soak.
    const shortWindow =
      drawn.approves?.hasNewSettings && drawn.limited?.length && (drawn.soakMin ?? 0) >= windowMin;
    if (hasTime && twin.has('run') && !history.has('run')) yield ['the agent never begins', { shortWindow }];
    return;
  }
  const [is, was] = [history, twin].map(outcomeOf);
  const unless = {
    abandoned: by === 'agent' && isSwept(history, drawn),
    killedAtStart: by === 'agent' && history.last('signal')?.name === 'kill' && !history.has('run'),
    drainTimeout:
      by === 'evict-rest' &&
      (evictsAfterHalfTime(history, drawn) ||
        history.all('exit').some(({ said }) => /for --timeout|--timeout is up/.test(said))),
  };
  if (is.restarts > was.restarts) yield ['more pods restart', unless];
  if (is.inUse.length > was.inUse.length && was.code === 0 && (is.code !== 0 || by === 'agent'))
    yield [
      'fewer nodes are emptied',
      { ...unless, unsteered: straysAtStop(history, drawn, (node) => !was.inUse.includes(node)) },
    ];
  if (was.code === 0 && is.code === 1)
    yield ['the run fails', { ...unless, unsteered: straysToSource(history, drawn) }];
}

/** Whether the server has refused a plan that breaks an option from after its approval. */
export function isRefusedByOptions(history: History, { served }: Drawn): boolean {
  const { said = '' } = history.untilRest.last('exit') ?? {};
  return (
    Object.keys(served?.changes ?? {}).length > 0 && !history.has('run') && /options have changed/.test(said)
  );
}

/** Whether the deployment's limit on moves has fallen below those of the approved plan. */
export function isCutByNewLimit(history: History, { served }: Drawn): boolean {
  return (served?.changes.maxMoves ?? Infinity) < (history.last('approved')?.moves ?? 0);
}

function* finishes(history: History, drawn: Drawn): Iterable<Finding> {
  const { by, settings, windowMin, drained = [], apps } = drawn;
  const { untilRest } = history;
  for (const { name } of history.all('hangs'))
    yield [`${name} hangs`, { drainWaits: by !== 'apply' && name === 'resume' && history.isTroubled }];
  if (history.has('spins')) yield ['a loop neither waits nor changes the cluster'];
  for (const signal of history.all('signal'))
    if (history.after(signal).all('exit')[0].at - signal.at > 25_000)
      yield [`${signal.name} does not stop the client in time`];
  const exit = untilRest.last('exit');
  const { isShort, savedPercent = 0 } = history.last('planned') ?? {};
  if (by === 'agent' && exit?.hasRun)
    yield ['the agent does not end its run', { agentHolds: history.has('closed', 'died') }];
  if (untilRest.isTroubled || exit === undefined || isShort || isGivenUp(untilRest)) return;
  if (
    by === 'agent' &&
    savedPercent > 10 &&
    settings.reserve &&
    !windowMin &&
    !history.has('begin', 'closed', 'signal')
  )
    yield [
      'the agent is idle',
      { poolBudget: drawn.poolBudget === '0' || (drawn.poolBudget && heldCalls(drawn).length > 0) },
    ];
  if (exit.code !== 1) return;
  const left = Object.keys(apps).filter((name) => exit.placed[name].some((node) => drained.includes(node)));
  const isLate = /--timeout is up/.test(exit.said);
  yield [
    'an undisturbed run fails',
    {
      unsteered: straysToSource(history, drawn),
      newOptions: isRefusedByOptions(history, drawn),
      newLimit: isCutByNewLimit(history, drawn),
      drainRefuses:
        by === 'drain' && !untilRest.since('command').has('run') && /Cannot drain/.test(exit.said),
      drainExclusion:
        by === 'evict-rest' && left.some((name) => settings.excludeWorkloads?.includes(`shop/${name}`)),
      slowPod:
        isLate &&
        exit.stopping.some((node) => drained.includes(node)) &&
        Object.values(apps).some(([, , more]) => (more?.stop?.needsS ?? 0) > (drawn.timeoutS ?? Infinity)),
      drainBudgets: by === 'evict-rest' && isLate && left.some((name) => apps[name][2]?.hasBudget),
    },
  ];
}

function* abortEnds(history: History): Iterable<Finding> {
  const { code } = history.since('rest').last('exit') ?? {};
  if (history.last('end')?.hasRun || (history.last('rest')?.hasRun && code)) yield ['abort fails'];
  for (const { name } of history.all('exit').filter((each) => each.code === 'crash'))
    yield [`${name} crashes`];
}

function* tellsTruth(history: History): Iterable<Finding> {
  const { empties = [] } = history.last('planned') ?? {};
  // An abort waits for no pod. It must only not call its node empty.
  const abort = history.all('command').find(({ name }) => name === 'abort');
  if (history.before(abort).has('offeredEarly'))
    yield ['a node is labelled as emptied while a pod stops on it'];
  for (const { name, code, said, placed, cordoned, stopping, hasRun } of history.all('exit')) {
    if (name === 'agent') continue;
    const inUse = Object.values(placed).flat();
    const named = /^Empty and cordoned.*: (.*)/m.exec(said)?.[1].split(', ') ?? [];
    if (named.some((node) => inUse.includes(node) || !cordoned.includes(node)))
      yield ['a node is called empty and cordoned, and is not'];
    if (named.some((node) => stopping.includes(node)))
      yield ['a node is called empty while a pod stops on it'];
    if (code !== 0 || name === 'abort' || name === 'rollback' || /End the run with/.test(said)) continue;
    if (hasRun || empties.some((node) => inUse.includes(node))) yield ['an unfinished run exits with 0'];
    if (name === 'drain' && empties.some((node) => stopping.includes(node)))
      yield ['a drain exits with 0 while a pod stops'];
  }
}

function* cleansUp(history: History, { sweeper = 'standby' }: Drawn): Iterable<Finding> {
  const { marks = [], copies = 0 } = history.last('end') ?? {};
  const isNamed = history.all('exit').some(({ said }) => /keeps its \d+ replicas/.test(said));
  const hasRollout = history.all('change').some(({ change }) => change === 'rollout');
  for (const mark of [...marks, ...(copies > 0 ? ['copy'] : [])])
    yield [`a ${mark} remains`, { stuckRollout: mark === 'extra replica' && hasRollout && isNamed }];
  for (const exit of history.all('exit'))
    if (sweeper === 'standby' && exit.copies > 0 && history.before(exit).last('signal')?.name !== 'kill')
      yield ['a client leaves a copy without a controller'];
}

/** These hold whatever a person does to pods and nodes. The others assume that workloads keep their controllers. */
export const SAFETY: Record<string, RunPromise> = { destroysNothing, abortEnds, cleansUp };

export const PROMISES: Record<string, RunPromise> = {
  ...SAFETY,
  gates,
  serves,
  restartsOnce,
  avoidsFault,
  sendsBack,
  passes,
  finishes,
  tellsTruth,
};
