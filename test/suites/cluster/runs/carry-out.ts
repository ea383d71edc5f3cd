import type { Plan } from '../../../../src/model/plan.ts';
import { PROGRAM, startClient } from '../client.ts';
import { type Death, Proxy } from '../proxy.ts';
import type { Cluster } from '../start.ts';
import { savePlan } from './run.ts';

export type Ending = 'resume' | 'rollback';

/**
 * The plan for a scene of the kill matrix, and the command that applies it.
 * @param restarts the flags of `plan` that allow restarts
 */
export async function runWith(
  cluster: Cluster,
  flags: readonly string[] = [],
  restarts: readonly string[] = ['--allow-recreate'],
): Promise<{ readonly slots: Plan['slots']; readonly apply: readonly string[] }> {
  // An autoscaler owns its replica count, so it moves by adoption.
  await cluster.api.post('/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', {
    metadata: { name: 'adopted' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'adopted' },
      minReplicas: 2,
      maxReplicas: 9,
    },
  });
  const asked = [...restarts, '--nodes-per-slot', '1', '--strategy', 'heuristic'];
  const { plan, file } = await savePlan(cluster, ...asked);
  return { slots: plan.slots, apply: ['apply', file, '--yes', ...flags] };
}

interface CarriedOut {
  /** Its writes until it ended or was killed. */
  readonly writes: readonly string[];
  /** It was about to end the run, or has. */
  readonly hasEnded: boolean;
}

/**
 * Runs the client until it ends or is killed. It may end before its kill point.
 * @throws on any failure but a missing run, which an earlier killed client may have ended or never started
 */
export async function carryOut(
  cluster: Cluster,
  command: readonly string[],
  death?: Death,
  program: string = PROGRAM,
): Promise<CarriedOut> {
  const proxy = new Proxy(cluster.accessOf('restricted'), death, () => client?.process.kill('SIGKILL'));
  const address = await proxy.start();
  const client = startClient(cluster.kubeconfigOf('restricted', address), command, undefined, [program]);
  const { code, stderr } = await client.ended;
  proxy.stop();
  if (code && !stderr.includes('no run in progress'))
    throw new Error(`${command[0]} ended with ${code}\n${stderr}`);
  // Only the run changed the cluster, so everything must be undoable.
  if (stderr.includes('Not undone')) throw new Error(stderr);
  const { writes } = proxy;
  return { writes, hasEnded: writes.some((write) => /^DELETE .*configmaps\/restow-run$/.test(write)) };
}

/** The writes of an undisturbed run, in order. */
export async function writesOf(
  program: string | undefined,
  ...run: Parameters<typeof runWith>
): Promise<readonly string[]> {
  const [cluster] = run;
  const { apply } = await runWith(...run);
  return (await carryOut(cluster, apply, undefined, program)).writes;
}
