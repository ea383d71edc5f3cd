/** What `apply --service` promises beside the promises of every run. */
import type { Drawn } from '../runs/drawn.ts';
import type { Finding } from '../runs/exceptions.ts';
import type { History } from '../runs/history.ts';
import type { RunPromise } from '../runs/promises.ts';
import { touched } from '../runs/rules.ts';

function* keepsNewOptions(history: History, drawn: Drawn): Iterable<Finding> {
  const { excludeWorkloads = [], keep, maxMoves = Infinity } = drawn.served?.changes ?? {};
  const pods = touched(history, drawn);
  if (pods.some(({ app }) => excludeWorkloads.includes(`shop/${app}`)))
    yield ['a workload moves that was excluded after the approval'];
  if (pods.filter(({ isMove }) => isMove).length > maxMoves)
    yield ['more pods move than the options now allow'];
  const released = history.all('emptied', 'deleted').map(({ node }) => node);
  if (released.some((node) => keep?.nodes.includes(node)))
    yield ['a node goes that was kept after the approval'];
}

function* keepsClaim(history: History): Iterable<Finding> {
  for (const exit of history.all('exit')) {
    if (/revoked the claim/.test(exit.said)) yield ['a run loses its claim, although nobody has rejected it'];
    const [record] = history.after(exit).all('recorded');
    if (record === undefined || exit.code === 'killed') continue;
    const own = history.before(exit).since('command');
    const isGivenUp = history.before(exit).isBack || exit.name === 'abort';
    const hasEnded = history.before(exit).has('run') && !exit.hasRun;
    if (hasEnded && exit.code === 0 && !isGivenUp && record.state !== 'applied')
      yield [`the command succeeds, and the plan is ${record.state}`];
    if (record.state === 'applied' && (history.before(exit).isBack || /^Incomplete/m.test(exit.said)))
      yield ['an incomplete run is recorded as applied'];
    if (hasEnded && ['claimed', 'approved'].includes(record.state))
      yield [
        'the run has ended, and the server does not know',
        { untold: isGivenUp && own.has('unreachable') },
      ];
  }
}

export const SERVED_PROMISES: Record<string, RunPromise> = { keepsNewOptions, keepsClaim };
