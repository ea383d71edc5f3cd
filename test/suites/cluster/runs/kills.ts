import assert from 'node:assert/strict';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { random } from '../../../generate/random.ts';
import type { Api, KubernetesObject, List } from '../api.ts';
import { Bed } from '../bed.ts';
import type { Cases } from '../cases.ts';
import { programWithParts } from '../client.ts';
import type { Death } from '../proxy.ts';
import type { Customize } from '../scene.ts';
import { until } from '../scene.ts';
import { WITHOUT_POLICIES } from '../start.ts';
import { abandon } from './abandon.ts';
import { carryOut, type Ending, runWith, writesOf } from './carry-out.ts';
import { judged } from './run.ts';
import { EVICTED, UNTIDY_KINDS, withRecreateStrategy } from './scenes.ts';

/** A crash scenario: `apply` is killed, and the command that ends its run may be killed and repeated too. */
interface CrashScenario {
  readonly deaths: readonly Death[];
  readonly ending: Ending;
}

/** The run that is killed. */
interface Variant {
  readonly title: string;
  readonly scene: Snapshot;
  readonly customize?: Customize;
  /** The flags of `plan` that allow restarts. */
  readonly restarts?: readonly string[];
  /** The flags of `apply`. */
  readonly flags?: readonly string[];
  /** Replaces the client. */
  readonly program?: string;
  /** Selects the writes at which the client is killed. Default: all. */
  readonly killsAt?: RegExp;
}

const ENDINGS: readonly Ending[] = ['resume', 'rollback'];
/** One in this many recovery commands is killed too. */
const TWICE = 8;
const GATED: Variant = { title: 'apply', scene: UNTIDY_KINDS };
/** Without gates, the Deployments move by adoption and the StatefulSet by eviction. */
const UNGATED: Variant = { title: 'apply --adopt', scene: UNTIDY_KINDS, flags: ['--adopt'] };
const EVICTING: Variant = {
  title: 'apply with evictions',
  scene: EVICTED,
  customize: withRecreateStrategy,
  restarts: ['--restarts', 'replicated'],
};

/**
 * Kills `apply` before and after each write, then resumes or rolls back the run.
 * @param share the seeded share of kill points to test, each with one ending; 1 tests all, with both
 * @param width the number of parallel control planes
 */
export async function testKills(cases: Cases, seed: number, share: number, width: number): Promise<void> {
  const beds = Array.from({ length: width }, () => new Bed());
  try {
    const writes = await killAtWrites(cases, beds, GATED, seed, share);
    await killAtWrites(cases, beds, UNGATED, seed, share === 1 ? 1 : share / 4);
    await abandon(cases, beds[0], writes);
  } finally {
    await Promise.all(beds.map((bed) => bed.stop()));
  }
}

/** Like `testKills`, under `--restarts replicated` in a cluster without admission policies. */
export async function testEvictionKills(
  cases: Cases,
  seed: number,
  share: number,
  width: number,
): Promise<void> {
  const beds = Array.from({ length: width }, () => new Bed(WITHOUT_POLICIES));
  try {
    const writes = await killAtWrites(cases, beds, EVICTING, seed, share);
    await cases.run('the run with evictions evicts both kinds of workload', async () => {
      const evicted = writes.flatMap(
        (write) => /pods\/(stateful|recreated)-[\w-]+\/eviction$/.exec(write)?.[1] ?? [],
      );
      assert.deepEqual(new Set(evicted), new Set(['recreated', 'stateful']));
      return [];
    });
  } finally {
    await Promise.all(beds.map((bed) => bed.stop()));
  }
}

/** Like `testKills`, at the writes of a journal whose plan and batches lie in parts. */
export async function testPartKills(cases: Cases, seed: number, share: number, width: number): Promise<void> {
  const beds = Array.from({ length: width }, () => new Bed());
  const variant = {
    title: 'apply with parts',
    scene: UNTIDY_KINDS,
    program: programWithParts(),
    killsAt: /^POST .*\/configmaps$|\/restow-run-\w+-\d+$|^DELETE .*configmaps/,
  };
  try {
    const writes = await killAtWrites(cases, beds, variant, seed, share);
    await cases.run('the run with parts gives them an owner, and deletes them', async () => {
      const methods = writes.flatMap((write) => /^(\w+) .*\/restow-run-/.exec(write)?.[1] ?? []);
      assert.deepEqual(new Set(methods), new Set(['PATCH', 'DELETE']));
      return [];
    });
  } finally {
    await Promise.all(beds.map((bed) => bed.stop()));
  }
}

/** @returns the writes of an undisturbed run */
async function killAtWrites(
  cases: Cases,
  beds: readonly Bed[],
  variant: Variant,
  seed: number,
  share: number,
): Promise<readonly string[]> {
  const { title, scene, customize, flags, restarts, program, killsAt = /./ } = variant;
  const writes = await beds[0].play(
    scene,
    (cluster) => writesOf(program, cluster, flags, restarts),
    customize,
  );
  console.log(`       ${title} writes ${writes.length} times`);
  const points = writes.flatMap((write, i) => (killsAt.test(write) ? i + 1 : []));
  const open = storiesOf(points, writes.length, seed, share).values();
  await Promise.all(
    beds.map(async (bed) => {
      for (const story of open) await play(cases, bed, variant, story);
    }),
  );
  return writes;
}

function storiesOf(points: readonly number[], writes: number, seed: number, share: number): CrashScenario[] {
  const { shuffled, int, pick } = random(seed);
  const all = points.flatMap((write): Death[] => [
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
async function play(
  cases: Cases,
  bed: Bed,
  { title, scene, customize, flags, restarts, program }: Variant,
  { deaths, ending }: CrashScenario,
): Promise<void> {
  const told = deaths.map(({ when, write }, i) => `${i === 0 ? title : ending} dies ${when} write ${write}`);
  await cases.run([...told, ending].join(', then '), () =>
    bed.play(
      scene,
      async (cluster) => {
        const { slots, apply } = await runWith(cluster, flags, restarts);
        const downtime = { 'default/stateful': 1, 'default/recreated': 1 };
        // Killed before there is a run.
        const promised = { slots, end: 'start' as 'start' | 'planned', downtime };
        return judged(cluster, promised, async () => {
          const commands = [apply, ...deaths.map(() => [ending, '--take-over'])];
          for (const [i, command] of commands.entries()) {
            const { hasEnded } = await carryOut(cluster, command, deaths[i], program);
            if (hasEnded) promised.end = command[0] === 'rollback' ? 'start' : 'planned';
          }
          if (program) await until('Kubernetes has deleted the last parts', () => hasNoPart(cluster.api));
        });
      },
      customize,
    ),
  );
}

async function hasNoPart(api: Api): Promise<boolean> {
  const { items } = await api.get<List<KubernetesObject>>('/api/v1/namespaces/restow-system/configmaps');
  return !items.some(({ metadata }) => metadata.name.startsWith('restow-run-'));
}
