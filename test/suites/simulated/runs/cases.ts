/** Runs that the generator draws too seldom. The judge reads them like any other, and each also states its outcome. */
import assert from 'node:assert/strict';
import { PINNED } from '../rules/scene.ts';
import { drawBasicRun, drawRun, drawTimedRun, STORE } from './draw.ts';
import type { Disturbance } from './drawn.ts';
import { type Case, fail, fixed } from './fixed.ts';
import type { History } from './history.ts';

const TOGETHER = { nodesPerSlot: 2 };
const PAUSE: Disturbance = { at: 'pod 1', afterS: 3, do: 'pause' };
const TWO = { web: 'a', api: 'b' };
const PAIRS = { web: 'a', api: 'a', cart: 'b', pay: 'b' };

/** A draw that is too intricate to write down. `said` fails it if a change of the generator makes it another run. */
function seeded(name: string, seed: number, said: RegExp, draw = drawBasicRun): Case {
  const check = (history: History): void =>
    assert.match(
      history
        .all('exit')
        .map((exit) => exit.said)
        .join('\n'),
      said,
    );
  return { name, drawn: draw(seed), check };
}

export const CASES: readonly Case[] = [
  seeded('--slots counts an undone batch that has moved pods', 8800061, /reached the --slots limit/, drawRun),
  seeded(
    'a drain that evicts returns no pod that it would evict again',
    1717148,
    /Evicting instead/,
    drawRun,
  ),
  seeded(
    'a restarted pod does not return to a broken node',
    1451030,
    /pg-0 did not become Ready on a, and is on/,
    drawRun,
  ),
  seeded(
    'a lost limit does not stop the rest of a rollback',
    5151028,
    /still missed.*Rolling back: \d+ move/s,
    (seed) => {
      // The default strategy would spare the restart of `db`, and so stay in one location.
      const drawn = drawRun(seed);
      return { ...drawn, settings: { ...drawn.settings, strategy: 'exact' } };
    },
  ),
  seeded('a repair waits until a quota has released its copies', 5151048, /Waiting for c: .*quota/, drawRun),
  seeded(
    'a repair waits for the host port of a withdrawn copy',
    1440016,
    /Waiting for b: .*host ports/,
    drawRun,
  ),
  seeded(
    'the deletion of a surplus pod from an excluded node is no move',
    700436,
    /feed-p19 is on y/,
    drawRun,
  ),
  seeded(
    'a gated pod whose target and old node are cordoned may land on a broken node',
    1451085,
    /db-0 did not become Ready on y, and is on x/,
    drawRun,
  ),
  seeded('so may one whose target is full', 1441089, /pg-0 did not become Ready on y, and is on x/, drawRun),
  seeded(
    'the pods that an undone batch has moved are soaked',
    1440035,
    /Undid the moves[^\n]*\nSoaking slot 2/,
    drawRun,
  ),
  seeded(
    'an undo keeps its copy in place of a pod on a dead node',
    50102,
    /pay-p5 is on d, which is not Ready/,
  ),
  seeded('an agent that restarts continues no rejected plan', 50506, /Incomplete: 0 of 2 slots/),
  seeded('a repair does not end a run on a limit that it broke', 51644, /the run cannot finish/),
  seeded(
    'a limit that others broke does not excuse one that the run broke',
    553,
    /Paused: the run cannot finish/,
    drawTimedRun,
  ),
  seeded(
    'an API error during an undo does not make a failed plan applied',
    8810217,
    /^(?!.*automatic applied).*Retrying/s,
    drawTimedRun,
  ),
  seeded(
    'a pause holds after the wait before a repair',
    8810446,
    /to terminate.*Paused: a pause was requested/s,
    drawTimedRun,
  ),
  seeded(
    'a resume outwaits a withdrawn copy that stops slowly',
    8810367,
    /are withdrawn.*Done: 5 moves/s,
    drawTimedRun,
  ),
  fixed(
    'a drain that evicts restarts a slow pod once',
    { web: 'a', db: 'a' },
    { by: 'evict-rest', sweeper: 'gates', traits: { db: { pullS: 700, probeMin: 30 } } },
    ['x', 1],
  ),
  ...(['apply', 'agent'] as const).flatMap((by) => [
    fixed(
      `${by} restarts no database while the registry is down`,
      { api: 'a', db: 'b' },
      { by, settings: TOGETHER, events: [fail('all')], sequel: 'abort' },
      ['abx', 0, /[Rr]estarts wait/],
    ),
    fixed(
      `${by} restarts a database once a copy has started on its target`,
      { api: 'a', web: 'b', db: 'b' },
      { by, settings: TOGETHER, events: [fail('api')], sequel: 'abort' },
      ['ax', 1],
    ),
    fixed(
      `${by} gives a pod that cannot mount its volume no time for its probe`,
      { db: 'a' },
      { by, traits: { db: { probeMin: 60 } }, events: [fail('x', 'ContainerCreating')], sequel: 'abort' },
      ['ax', 1],
    ),
  ]),
  fixed(
    'resume ends the wait of a restart',
    { api: 'a', db: 'b' },
    { settings: TOGETHER, events: [fail('api')] },
    ['ax', 1],
  ),
  fixed('a pause holds after a skip', TWO, { events: [fail('api'), PAUSE], sequel: 'abort' }, ['abx', 0]),
  fixed(
    'a window holds after a skip',
    TWO,
    { events: [fail('api', 'unready')], windowMin: 2, sequel: 'abort' },
    ['abx', 0],
  ),
  fixed(
    'the stop switch holds after a skip',
    TWO,
    { by: 'agent', events: [fail('api'), { ...PAUSE, do: 'switch' }] },
    ['abx', 0],
  ),
  fixed(
    'a repair brings no other node into a half-done slot after a pause',
    { web: 'a', api: 'bb' },
    { events: [PAUSE, { ...fail('api', 'CrashLoopBackOff'), at: 'pod 1', afterS: 1 }], sequel: 'abort' },
    ['abx', 0],
  ),
  fixed(
    'a pause survives a restart of the agent',
    TWO,
    { by: 'agent', events: [PAUSE, { at: 'pod 1', afterS: 10, do: 'signal', name: 'kill' }] },
    [2, 0],
  ),
  fixed(
    'a pause survives a retry',
    TWO,
    { events: [PAUSE, { at: 'pod 1', afterS: 17, do: 'blip', of: 'api', forS: 8 }], sequel: 'abort' },
    [2, 0],
  ),
  fixed(
    'the limit of --slots survives a retry',
    TWO,
    {
      stop: '--slots=1',
      events: [{ at: 'pod 1', afterS: 17, do: 'blip', of: 'api', forS: 8 }],
      sequel: 'abort',
    },
    [2, 0],
  ),
  fixed(
    'a rollback withdraws a pause',
    { web: 'abc' },
    {
      settings: { replicasPerSlot: 1 },
      nodes: { a: [6], b: [5], c: [4], x: [1], y: [1] },
      apps: { web: ['abc'], log: ['xy', 100, PINNED] },
      events: [{ ...PAUSE, at: 'pod 2' }],
      sequel: 'rollback',
    },
    ['abcxy', 0, /Undone with 2 moves/],
  ),
  fixed(
    'Ctrl-C and resume restart a database once',
    { web: 'a', db: 'a' },
    {
      traits: { web: { startS: 20, hasService: true } },
      events: [{ at: 'restart 1', afterS: 1, do: 'signal', name: 'SIGINT' }],
    },
    ['x', 1, /copies in progress are withdrawn/],
  ),
  fixed(
    "the sweeper's undo spares a pod that is starting",
    { db: 'a' },
    {
      sweeper: 'gates',
      traits: { db: { pullS: 240 } },
      events: [{ at: 'restart 1', afterS: 1, do: 'signal', name: 'kill' }],
      sequelS: 180,
    },
    ['x', 1],
  ),
  fixed(
    'a successor that has missed its gate stays',
    { db: 'a', queue: 'b' },
    { sweeper: 'gates', events: [{ at: 'eviction', do: 'signal', name: 'SIGINT' }] },
    ['x', 2],
  ),
  fixed(
    'a successor goes back that failed while no client ran',
    { db: 'a' },
    {
      by: 'agent',
      sweeper: 'gates',
      sequelS: 180,
      events: [fail('x'), { at: 'eviction', do: 'signal', name: 'kill' }],
    },
    ['ax', 1],
  ),
  fixed(
    'a pod keeps its time between two init containers',
    { db: 'a' },
    { traits: { db: { hasInit: true, startS: 720, probeMin: 30 } } },
    ['x', 1],
  ),
  fixed(
    'one failed restart does not repeat another',
    { db: 'a', queue: 'a' },
    { traits: { queue: { pullS: 240 } }, events: [fail('db')], sequel: 'abort' },
    ['ax', 2],
  ),
  ...([undefined, 'gates'] as const).flatMap((sweeper) => [
    ...(['apply', 'drain'] as const).map((by) =>
      fixed(
        `${by} sends a database back that cannot pull its image, ${sweeper ?? 'no gates'}`,
        { db: 'a' },
        { by, sweeper, events: [fail('x')], sequel: 'abort' },
        ['ax', 1],
      ),
    ),
    ...(['start', 'write 4'] as const).map((at) =>
      fixed(
        `a webhook that misses calls at ${at} costs no eviction, ${sweeper ?? 'no gates'}`,
        { web: 'a' },
        { by: 'evict-rest', sweeper, events: [{ at, do: 'blip', of: 'webhook', forS: 8 }] },
        ['x', 0],
      ),
    ),
  ]),
  fixed(
    'a closed terminal withdraws the copies',
    TWO,
    { events: [{ at: 'pod 1', do: 'signal', name: 'SIGHUP' }] },
    ['x', 0],
  ),
  fixed(
    'the agent begins a plan that is longer than its window',
    PAIRS,
    { by: 'agent', limited: [0, 2], windowMin: 15, soakMin: 20 },
    [2, 0],
  ),
  fixed(
    'a repair keeps the move that only restores a limit',
    {},
    {
      nodes: { a: [4], b: [4, 1], c: [4], d: [2, 1], e: [1], f: [2, 1] },
      apps: {
        web: ['ae'],
        api: ['c'],
        cart: ['bf'],
        pay: ['dcb', 500],
        feed: ['c'],
        tool: ['b', 500, PINNED],
      },
      settings: { latencyIn: 'end', excludeNodes: ['b'] },
      limited: [0, 2],
      events: [{ at: 'split', do: 'change', change: 'new-app', app: 'feed', node: 'a' }],
    },
    [4, 0, /Repaired the plan/],
  ),
  fixed(
    'a rollback waits for the scale-down of its undo',
    { web: 'aab' },
    {
      sweeper: 'gates',
      settings: { replicasPerSlot: 1 },
      nodes: { a: [6], b: [1], x: [1] },
      sequel: 'rollback',
      events: [
        { at: 'pod 2', afterS: 10, do: 'signal', name: 'SIGINT' },
        { at: 'write 31', do: 'blip', of: 'webhook', forS: 8 },
      ],
    },
    ['abx', 0, /Undone with 1 move/],
  ),
  fixed(
    'the agent sends a pod back although its run is paused',
    { db: 'a' },
    {
      by: 'agent',
      sweeper: 'gates',
      sequelS: 180,
      events: [fail('x'), PAUSE, { at: 'pod 1', afterS: 30, do: 'signal', name: 'SIGTERM' }],
    },
    ['ax', 1],
  ),
  fixed(
    'an API error during a rollback restarts no pod again',
    { db: 'a', web: 'b' },
    {
      sequel: 'rollback',
      sequelS: 180,
      events: [
        { at: 'restart 1', afterS: 3, do: 'signal', name: 'kill' },
        { at: 'restart 2', afterS: 0, do: 'blip', of: 'api', forS: 3 },
      ],
    },
    ['abx', 2, /Retrying/],
  ),
  fixed(
    'a run fails if the node is gone on which it was to make room',
    {},
    {
      goal: 'make-room',
      nodes: { a: [1], x: [1] },
      apps: { web: ['a'], log: ['x', 2000, PINNED] },
      events: [{ at: 'start', do: 'change', change: 'lost-node', app: 'web', node: 'a' }],
    },
    ['x', 0, /1 pending pod did not start/],
  ),
  fixed(
    'two repairs that undo each other do not stall the gates',
    {},
    {
      by: 'agent',
      removes: true,
      limited: [0],
      nodes: { a: [6], b: [5], c: [4], d: [3], x: [1], y: [1] },
      apps: {
        log: ['xy', 100, PINNED],
        web: ['aa'],
        api: ['b'],
        cart: ['a'],
        pay: ['dd'],
        feed: ['a'],
        db: ['a', 1000, STORE],
        queue: ['c', 1000, STORE],
      },
      settings: { replicasPerSlot: 2, nodesPerSlot: '100%' },
      events: [{ at: 'pod 1', do: 'change', change: 'fill', app: 'feed', node: 'a' }],
    },
    [3, 2],
  ),
];
