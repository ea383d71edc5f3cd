/** The further promises of a run: it keeps the settings and limits of its plan, and serves its goal. */
import { SERVICES } from './draw.ts';
import type { Drawn } from './drawn.ts';
import type { Finding } from './exceptions.ts';
import type { Entry, History } from './history.ts';
import { CALLS, heldCalls, statedCalls } from './network.ts';
import {
  failsToBegin,
  isCutByNewLimit,
  isGivenUp,
  isRefusedByOptions,
  kindOf,
  type RunPromise,
  straysToBroken,
  straysToSource,
} from './promises.ts';
import type { State } from './state.ts';

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Each pod that Restow has moved or evicted, except in a rollback. */
export function touched(history: History, drawn: Drawn): { app: string; node: string; isMove: boolean }[] {
  const forward = history.before(history.all('run').find(({ isBack }) => isBack));
  const steered = new Set(forward.all('placed').flatMap(({ uid, isSteered }) => (isSteered ? uid : [])));
  // A pod that a ReplicaSet has added during the batch is surplus, so its deletion moves nothing.
  const isSurplus = (stop: Entry<'stop'>): boolean =>
    kindOf(drawn, stop.app) === 'Deployment' &&
    !stop.isNeeded &&
    forward.before(stop).has('batch') &&
    forward
      .before(stop)
      .since('batch')
      .all('placed')
      .some(({ uid }) => uid === stop.uid);
  return forward
    .all('adopted', 'stop')
    .filter(
      (each) =>
        each.is === 'adopted' ||
        (!each.isCopy && each.hasStarted && !steered.has(each.uid) && !isSurplus(each)),
    )
    .map((each) => ({
      ...each,
      isMove:
        each.is === 'adopted' ? !each.isNeeded : each.isNeeded === (kindOf(drawn, each.app) !== 'Deployment'),
    }));
}

function* keepsSettings(history: History, drawn: Drawn): Iterable<Finding> {
  const { by, apps, settings } = drawn;
  const { excludeNodes = [], excludeWorkloads = [], maxMoves = Infinity, restarts, allowRecreate } = settings;
  const pods = touched(history, drawn);
  const evictsRest = by === 'evict-rest';
  const lost = history.all('change').find(({ change }) => change === 'lost-node')?.node;
  if (excludeNodes.some((node) => node !== lost && !history.last('end')?.nodes.includes(node)))
    yield ['an excluded node is gone'];
  if (pods.some(({ app, node }) => excludeWorkloads.includes(`shop/${app}`) || excludeNodes.includes(node)))
    yield ['an excluded pod moved'];
  const mayMove = (app: string): unknown =>
    kindOf(drawn, app) === 'StatefulSet'
      ? allowRecreate || (restarts && app === 'pg')
      : kindOf(drawn, app) === 'Deployment' && !apps[app]?.[2]?.isProtected;
  if (!pods.every(({ app }) => mayMove(app))) yield ['a pinned pod moved', { evictsRest }];
  const runs = history.all('run').filter(({ isBack }) => !isBack).length;
  if (pods.filter(({ isMove }) => isMove).length > runs * maxMoves)
    yield ['too many moves', { waivesLimits: evictsRest }];
}

/** Whether others have added or removed pods of these workloads. The successor of an evicted pod is the run's own. */
function movedByOthers(history: History, names: readonly string[], since?: Entry): boolean {
  const isSuccessor = (placed: Entry<'placed'>): boolean =>
    history
      .before(placed)
      .all('stop', 'placed')
      .findLast(({ pod }) => pod === placed.pod)?.is === 'stop';
  return (
    history
      .after(since)
      .all('placed')
      .some((each) => !each.isSteered && names.includes(each.app) && !isSuccessor(each)) ||
    history
      .after(since)
      .all('change')
      .some(({ change, app }) => change === 'lost-node' || (change === 'scale-down' && names.includes(app)))
  );
}

/** The agent may begin further runs after its rollback. They must break no limit of their own. */
function followsRollback(past: History): boolean {
  const back = past.all('run').findLast(({ isBack }) => isBack);
  const [next] = back ? past.after(back).all('run') : [];
  return past.isBack || (next !== undefined && !past.after(next).has('split'));
}

/** Whether an old node of these workloads has failed or taken other pods, or their pods cannot start there. */
function cannotReturn(past: History, names: readonly string[], { placed }: State): boolean {
  const isHome = ({ node }: { node: string }): boolean => names.some((name) => placed[name].includes(node));
  return (
    past.all('died', 'notice', 'deleted').some(isHome) ||
    past
      .all('change')
      .some((each) => (each.change === 'lost-node' ? isHome(each) : names.includes(each.app))) ||
    past
      .all('placed')
      .some((each) => isHome(each) && (names.includes(each.app) ? each.failure : past.has('change', 'died')))
  );
}

function* keepsLimits(history: History, drawn: Drawn): Iterable<Finding> {
  const { by } = drawn;
  const [start] = history.all('command');
  for (const exit of history.all('exit').filter(({ code }) => code !== 'crash'))
    for (const [i, call] of CALLS.entries()) {
      if (!heldCalls(drawn).includes(i) || start.crossing[i] > 0 || exit.crossing[i] === 0) continue;
      const past = history.before(exit).after(start);
      const isHeldAtCommands = past.all('command').every(({ crossing }) => crossing[i] === 0);
      const unless = {
        waivesLimits: by === 'evict-rest',
        midBatch: exit.hasRun && call.some((app) => exit.surged.includes(app)),
        failsToBegin: failsToBegin(history, exit),
        brokenByOthers: movedByOthers(past, call, isHeldAtCommands ? past.last('command') : undefined),
      };
      const name = `shop/${call[0]} -> shop/${call[1]}`;
      if (exit.code !== 'killed' && !exit.said.includes(name)) yield ['a limit is broken in silence', unless];
      if (exit.hasRun && !exit.status.includes(name)) yield ['status omits a broken limit', unless];
      yield [
        'a run ends on a broken limit',
        {
          ...unless,
          pausesOnLimit: exit.hasRun || exit.name === 'abort',
          repeatedDrain: past
            .all('command')
            .some(({ name, crossing }) => name === 'drain' && crossing[i] > 0),
          rejected: past.has('rejected'),
          partialRollback: followsRollback(past) && cannotReturn(past, call, start),
        },
      ];
    }
}

function* keepsRoom(history: History, { by, goal, removes }: Drawn): Iterable<Finding> {
  for (const notice of history.all('notice'))
    if (
      history
        .after(notice)
        .all('adopted')
        .some(({ node, isNeeded, at }) => node === notice.node && !isNeeded && at > notice.at)
    )
      yield ['a pod moves to a node with a notice'];
  const exit = history.last('exit');
  const isChosen =
    by === 'drain' ||
    by === 'evict-rest' ||
    goal === 'evacuate' ||
    history.last('change')?.change === 'cordon';
  const [death] = history.all('died');
  const isAfterRuns = death?.hasRun === false && !history.after(death).has('run');
  if (exit?.needsCordoned && !isChosen && !removes && !isAfterRuns)
    yield ['a node is given up that the pods of a failed node need'];
}

function* sparesBrokenNode(history: History, { by }: Drawn): Iterable<Finding> {
  const broken = history.last('broken');
  for (const start of history.after(broken).all('placed')) {
    if (start.node !== broken?.node) continue;
    const stops = history.before(start).all('stop');
    if (start.isSteered || stops.some(({ pod, isNeeded }) => pod === start.pod && isNeeded))
      yield [
        'a pod moves to a broken node',
        { evictsRest: by === 'evict-rest', schedulersChoice: straysToBroken(history, start) },
      ];
  }
}

function* reopens(history: History, { sweeper }: Drawn): Iterable<Finding> {
  // After a run, only the sweeper opens nodes.
  if (sweeper && history.last('end')?.withheld.length)
    yield ['a pod stays Pending beside a cordon of Restow'];
}

function* rollsBack(history: History, { by, goal, sequel, nodes }: Drawn): Iterable<Finding> {
  const [[start], exit] = [history.all('command'), history.untilRest.last('exit')];
  if (exit?.name !== 'rollback' || sequel !== 'rollback' || exit.code === 'killed') return;
  const isRestored = SERVICES.every((name) => `${exit.placed[name]}` === `${start.placed[name]}`);
  if (exit.code === 0 && isRestored) return;
  yield [
    'a rollback is incomplete',
    {
      untold: isRestored && history.has('unreachable') && /the server was not told/.test(exit.said),
      partialRollback:
        history.isTroubled || goal === 'make-room' || exit.nodes.length < Object.keys(nodes).length,
      evictsRest: by === 'evict-rest',
    },
  ];
}

function losesRoom(history: History): boolean {
  return (
    history.has('died', 'notice', 'broken') ||
    history.all('change').some(({ change }) => change !== 'new-node')
  );
}

/** A fault of some workloads may cost only their own nodes, once the person has resumed or the agent has had another day. */
function* savesTheRest(history: History, drawn: Drawn): Iterable<Finding> {
  const { by, apps, nodes, settings, events, poolBudget } = drawn;
  const [rest, { untilRest }] = [history.last('rest'), history];
  const fault = events.find((event) => event.do === 'fail');
  const broken = Object.keys(apps).filter((name) =>
    [name, apps[name][2]?.registry ?? 'docker.io'].includes(fault?.where.split(' ')[0] ?? ''),
  );
  const hasFailed = untilRest.failedStarts.length > 0;
  const isDaily = ({ app }: Entry<'placed'>): boolean => kindOf(drawn, app) === 'DaemonSet';
  const hasOutlived = history
    .after(history.failedStarts.findLast((each) => !isDaily(each)))
    .all('placed')
    .some(isDaily);
  // In a migration, the pods of each node fit on the cheap ones, whatever else has moved.
  if (
    !rest ||
    !('x' in nodes) ||
    losesRoom(history) ||
    isGivenUp(untilRest) ||
    settings.maxMoves ||
    (hasFailed && broken.length === 0)
  )
    return;
  if (
    by === 'agent'
      ? history.has('closed', 'signal', 'rejected') ||
        drawn.windowMin ||
        !settings.reserve ||
        (hasFailed && !hasOutlived)
      : by !== 'apply' || drawn.goal
  )
    return;
  const tied = heldCalls(drawn).flatMap((i) => CALLS[i]);
  for (const node of history.last('planned')?.empties.filter((each) => rest.inUse.includes(each)) ?? []) {
    const hosts = (names: readonly string[]): boolean =>
      names.some((name) => rest.placed[name].includes(node));
    yield [
      'a planned node stays in use',
      {
        newLimit: isCutByNewLimit(history, drawn),
        newOptions: isRefusedByOptions(history, drawn),
        repaired: hasFailed && (hosts(broken) || hosts(tied)),
        unsteered: straysToSource(history, drawn),
        avoidsTarget: untilRest.failedStarts.some(({ failure }) => failure === 'rejected'),
        pausesOnFailure: by === 'apply' && hasFailed && rest.hasRun,
        unseenWork: drawn.hidesEvents && history.all('placed').some(({ workS }) => workS > 600),
        poolBudget: poolBudget === '0' || (poolBudget && hosts(tied)),
      },
    ];
  }
}

function* servesGoal(history: History, drawn: Drawn): Iterable<Finding> {
  const { by, goal = 'save', nodes } = drawn;
  const { untilRest } = history;
  const [[start], exit, end] = [history.all('command'), untilRest.last('exit'), history.last('end')];
  if (!exit || !end || isGivenUp(untilRest) || by === 'drain' || by === 'evict-rest' || goal === 'evacuate')
    return;
  const bill = ({ placed }: State): number =>
    sum(Array.from(new Set(Object.values(placed).flat()), (node) => nodes[node]?.[0] ?? 2));
  // Replicas that share a zone count ten times as much as those that share a node.
  const nearness = (a: string, b: string): number =>
    Number(a === b) + 10 * Number((nodes[a]?.[1] ?? 0) === (nodes[b]?.[1] ?? 0));
  const crowding = ({ placed }: State): number =>
    sum(Object.values(placed).flatMap((hosts) => hosts.flatMap((a) => hosts.map((b) => nearness(a, b)))));
  const traffic = ({ crossing }: State): number => sum(statedCalls(drawn).map((i) => crossing[i]));
  const during = history.after(start);
  const isMet = {
    save: () =>
      bill(end) < bill(start) ||
      (by === 'agent' && (bill(end) === bill(start) || history.has('closed', 'signal'))),
    rebalance: () => crowding(end) <= crowding(start) || traffic(end) < traffic(start),
    'make-room': () => end.placed['large'].length > start.placed['large'].length,
    hybrid: () => history.all('command').some((command) => traffic(end) <= traffic(command) + 0.01),
  };
  if (goal === 'make-room' && exit.code === 0 && exit.placed['large'].length === 0)
    yield ['no room is made, and the run exits with 0'];
  if (touched(history, drawn).length === 0 || isMet[goal]()) return;
  yield [
    `the goal ${goal} is missed`,
    goal === 'hybrid'
      ? { pausesOnLimit: exit.hasRun, brokenByOthers: movedByOthers(during, CALLS.flat()) }
      : {
          repaired: losesRoom(history) || during.failedStarts.length > 0,
          unsteered: straysToSource(history, drawn),
        },
  ];
}

export const RULES: Record<string, RunPromise> = {
  keepsSettings,
  keepsLimits,
  keepsRoom,
  sparesBrokenNode,
  reopens,
  rollsBack,
  servesGoal,
  savesTheRest,
};
