import { random } from '../../generate/random.ts';
import { Bed } from '../bed.ts';
import type { Cases } from '../cases.ts';
import type { Death } from '../proxy.ts';
import { abandon } from './abandon.ts';
import { carryOut, type Ending, runWith, writesOf } from './carry-out.ts';
import { judged } from './run.ts';
import { ALL_KINDS } from './scenes.ts';

/** A crash scenario: `apply` is killed, and the command that ends its run may be killed and repeated too. */
interface CrashScenario {
  readonly deaths: readonly Death[];
  readonly ending: Ending;
  readonly flags?: readonly string[];
}

const ENDINGS: readonly Ending[] = ['resume', 'rollback'];
/** One in this many recovery commands is killed too. */
const TWICE = 8;
/** Without gates, the Deployments move by adoption and the StatefulSet by eviction. */
const UNGATED = ['--adopt'];

/**
 * Kills `apply` before and after each write, then resumes or rolls back the run.
 * @param share the seeded share of kill points to test, each with one ending; 1 tests all, with both
 * @param width the number of parallel control planes
 */
export async function testKills(cases: Cases, seed: number, share: number, width: number): Promise<void> {
  const beds = Array.from({ length: width }, () => new Bed());
  try {
    const writes = await beds[0].play(ALL_KINDS, (cluster) => writesOf(cluster, []));
    const ungated = await beds[0].play(ALL_KINDS, (cluster) => writesOf(cluster, UNGATED));
    console.log(`       a run writes ${writes.length} times with gates, and ${ungated.length} without`);
    const open = [
      ...storiesOf(writes.length, seed, share),
      ...storiesOf(ungated.length, seed, share === 1 ? 1 : share / 4).map((each) => ({
        ...each,
        flags: UNGATED,
      })),
    ];
    await Promise.all(
      beds.map(async (bed) => {
        for (let story = open.shift(); story !== undefined; story = open.shift())
          await play(cases, bed, story);
      }),
    );
    await abandon(cases, beds[0], writes);
  } finally {
    await Promise.all(beds.map((bed) => bed.stop()));
  }
}

function storiesOf(writes: number, seed: number, share: number): CrashScenario[] {
  const { shuffled, int, pick } = random(seed);
  const all = Array.from({ length: writes }, (_, i) => i + 1).flatMap((write): Death[] => [
    { write, when: 'before' },
    { write, when: 'after' },
  ]);
  const drawn = shuffled(all).slice(0, Math.round(all.length * share));
  const once = drawn.flatMap((death): CrashScenario[] => {
    const endings = share === 1 ? ENDINGS : [pick(ENDINGS)];
    return endings.map((ending) => ({ deaths: [death], ending }));
  });
  const twice = once.slice(-Math.ceil(once.length / TWICE)).map(({ deaths, ending }): CrashScenario => {
    const second = { write: int(1, Math.ceil(writes / 2)), when: 'after' as const };
    return { deaths: [...deaths, second], ending };
  });
  return [...once, ...twice];
}

/** Plays a scenario. The cluster must end as planned or as it started, and never lack a replica. */
async function play(cases: Cases, bed: Bed, { deaths, ending, flags = [] }: CrashScenario): Promise<void> {
  const told = deaths.map(
    ({ when, write }, i) => `${i === 0 ? ['apply', ...flags].join(' ') : ending} dies ${when} write ${write}`,
  );
  await cases.run([...told, ending].join(', then '), () =>
    bed.play(ALL_KINDS, async (cluster) => {
      const { slots, apply } = await runWith(cluster, flags);
      // Killed before there is a run.
      const promised = { slots, end: 'start' as 'start' | 'planned', downtime: { 'default/stateful': 1 } };
      return judged(cluster, promised, async () => {
        const commands = [apply, ...deaths.map(() => [ending, '--take-over'])];
        for (const [i, command] of commands.entries()) {
          const { hasEnded } = await carryOut(cluster, command, deaths[i]);
          if (hasEnded) promised.end = command[0] === 'rollback' ? 'start' : 'planned';
        }
      });
    }),
  );
}
