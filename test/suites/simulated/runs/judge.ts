/** Plays a drawn run, and holds its history against every promise. */

import assert from 'node:assert/strict';
import { APPROVAL } from '../approvals/promise.ts';
import { SERVED_PROMISES } from '../served/promise.ts';
import type { Drawn } from './drawn.ts';
import type { History } from './history.ts';
import { PACE } from './pace.ts';
import { playRun } from './play.ts';
import { isGivenUp, PROMISES, SAFETY } from './promises.ts';
import { RULES } from './rules.ts';

/** The same run without its blips, signals and gates. Undefined if it had none, or also had lasting trouble. */
function twinOf(drawn: Drawn, { untilRest }: History): Drawn | undefined {
  const isComparable = !untilRest.isTroubled && !isGivenUp(untilRest);
  if (
    !isComparable ||
    !(
      untilRest.has('blip', 'signal', 'closed', 'unreachable') ||
      drawn.windowMin ||
      drawn.served?.uploadsMeanwhile
    )
  )
    return undefined;
  const events = drawn.events.filter((event) => event.do === 'slow');
  return { ...drawn, events, windowMin: undefined, soakMin: undefined, stop: undefined };
}

/**
 * @param check asserts the outcome of a fixed case
 * @returns who ran, and the exceptions that the run needed
 * @throws if it broke a promise
 */
export async function judgeRun(
  drawn: Drawn,
  log: (line: string) => void,
  check?: (history: History) => void,
): Promise<string> {
  log(JSON.stringify(drawn));
  const history = await playRun(drawn, log);
  const hasActs = drawn.events.some((event) => event.do === 'act');
  const calm = hasActs ? undefined : twinOf(drawn, history);
  const twin = calm && (await playRun(calm, () => undefined));
  const [broken, excepted] = [new Set<string>(), new Set<string>()];
  for (const [name, promise] of history.has('command')
    ? Object.entries(
        hasActs
          ? SAFETY
          : { ...PROMISES, ...RULES, ...PACE, ...APPROVAL, ...(drawn.served && SERVED_PROMISES) },
      )
    : [])
    for (const [how, unless = {}] of promise(history, drawn, twin)) {
      const [exception] = Object.entries(unless).find(([, applies]) => applies) ?? [];
      if (exception) excepted.add(`except ${exception}`);
      else broken.add(`${name}: ${how}`);
    }
  assert.ok(broken.size === 0, [...broken].join('; '));
  check?.(history);
  return [
    history.has('run') ? (drawn.approves ? 'approved' : drawn.served ? 'served' : drawn.by) : 'no run',
    ...excepted,
  ].join(', ');
}
