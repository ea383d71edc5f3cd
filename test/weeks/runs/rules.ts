/** The further promises of a run: it keeps the settings and limits of its plan, and serves its goal. */
import { type Drawn, SERVICES } from './draw.ts';
import type { Finding } from './exceptions.ts';
import type { History } from './history.ts';
import { CALLS } from './network.ts';
import { failsToBegin, isGivenUp, kindOf, type RunPromise } from './promises.ts';
import type { State } from './state.ts';

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Each pod that Restow has moved or evicted, except in a rollback. */
export function touched(history: History, drawn: Drawn): { app: string; node: string; isMove: boolean }[] {
  const forward = history.before(history.all('run').find(({ isBack }) => isBack));
  const steered = new Set(forward.all('placed').flatMap(({ uid, isSteered }) => (isSteered ? uid : [])));
  return forward
    .all('adopted', 'stop')
    .filter((each) => each.is === 'adopted' || (!each.isCopy && each.hasStarted && !steered.has(each.uid)))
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

/** Whether the scheduler or a person has placed or removed pods of these workloads. */
function movedByOthers(history: History, names: readonly string[]): boolean {
  return (
    history.all('placed').some(({ app, isSteered }) => !isSteered && names.includes(app)) ||
    history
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

function* keepsLimits(history: History, { by, settings, limited = [] }: Drawn): Iterable<Finding> {
  const [start] = history.all('command');
  for (const exit of history.all('exit').filter(({ code }) => code !== 'crash'))
    for (const [i, call] of CALLS.entries()) {
      if (!(settings.keepLatency || limited.includes(i)) || start.crossing[i] > 0 || exit.crossing[i] === 0)
        continue;
      const past = history.before(exit).after(start);
      const isHeldAtCommands = past.all('command').every(({ crossing }) => crossing[i] === 0);
      const unless = {
        waivesLimits: by === 'evict-rest',
        midBatch: exit.hasRun && call.some((app) => exit.surged.includes(app)),
        failsToBegin: failsToBegin(history, exit),
        brokenByOthers: movedByOthers(isHeldAtCommands ? past.since('command') : past, call),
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
          partialRollback: followsRollback(past) && past.isTroubled,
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

function* rollsBack(history: History, { by, goal, sequel, nodes }: Drawn): Iterable<Finding> {
  const [[start], exit] = [history.all('command'), history.untilRest.last('exit')];
  if (exit?.name !== 'rollback' || sequel !== 'rollback' || exit.code === 'killed') return;
  if (exit.code === 0 && SERVICES.every((name) => `${exit.placed[name]}` === `${start.placed[name]}`)) return;
  yield [
    'a rollback is incomplete',
    {
      partialRollback:
        history.isTroubled || goal === 'make-room' || exit.nodes.length < Object.keys(nodes).length,
      evictsRest: by === 'evict-rest',
    },
  ];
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
  const during = history.after(start);
  const isMet = {
    save: () =>
      bill(end) < bill(start) ||
      (by === 'agent' && (bill(end) === bill(start) || history.has('closed', 'signal'))),
    rebalance: () => crowding(end) <= crowding(start) || sum(end.crossing) < sum(start.crossing),
    'make-room': () => end.placed['large'].length > start.placed['large'].length,
    hybrid: () => history.all('command').some(({ crossing }) => sum(end.crossing) <= sum(crossing) + 0.01),
  };
  if (goal === 'make-room' && exit.code === 0 && exit.placed['large'].length === 0)
    yield ['no room is made, and the run exits with 0'];
  if (touched(history, drawn).length === 0 || isMet[goal]()) return;
  yield [
    `the goal ${goal} is missed`,
    goal === 'hybrid'
      ? { pausesOnLimit: exit.hasRun, brokenByOthers: movedByOthers(during, CALLS.flat()) }
      : { repaired: during.isTroubled || history.has('died') },
  ];
}

export const RULES: Record<string, RunPromise> = {
  keepsSettings,
  keepsLimits,
  keepsRoom,
  rollsBack,
  servesGoal,
};
