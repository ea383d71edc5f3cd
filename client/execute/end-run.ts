import { counted } from '../../src/model/counted.ts';
import { colour } from '../terminal/terminal.ts';
import { finish } from './finish.ts';
import { giveBack } from './nodes/remove-nodes.ts';
import type { Tools } from './run.ts';
import { ofNodes, tell } from './status/events.ts';

/**
 * What comes after the last slot: the run waits for `kubectl restow commit` where that was asked for, gives emptied nodes back, and ends. Interrupted
 * anywhere, it can be called again.
 * @throws Paused when a command for a node fails
 */
export async function endRun(tools: Tools): Promise<void> {
  const { journal, say } = tools;
  const { slots, terms } = journal.commission;
  const emptied = [...new Set(slots.flatMap((slot) => slot.emptied))];
  if (terms?.commit && !journal.progress.isCommitted) {
    await journal.write({ waits: { for: 'commit' } });
    say(
      `${colour('green', 'All slots are done')}. kubectl restow commit ends the run${emptied.length > 0 ? ` and gives back ${counted(emptied.length, 'nodes')}` : ''}; until then kubectl restow rollback undoes all of it`,
    );
    return;
  }
  const { given, left } = await giveBack(tools, emptied);
  await finish(tools);
  await tell(tools, ofNodes(given, 'GivenBack', 'it is empty and was given back'));
  const moves = slots.reduce((sum, slot) => sum + slot.moves.length, 0);
  say(`${colour('green', 'Done')}: ${counted(moves, 'moves')}`);
  if (given.length > 0) say(`Given back: ${given.join(', ')}`);
  if (left.length === 0) return;
  const next = terms?.emptied === 'cluster-autoscaler' ? 'for the Cluster Autoscaler' : 'to be given back';
  say(`Empty and cordoned, ${next}: ${left.join(', ')}`);
}
