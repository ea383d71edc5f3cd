import type { Plan } from '../../../src/model/plan.ts';
import { startClient } from '../client.ts';
import { type Death, Proxy } from '../proxy.ts';
import type { Cluster } from '../start.ts';
import { savePlan } from './run.ts';

export type Ending = 'resume' | 'rollback';

/** The plan for `ALL_KINDS`, and how it is carried out. */
export async function runWith(
  cluster: Cluster,
): Promise<{ readonly slots: Plan['slots']; readonly apply: readonly string[] }> {
  // Who scales it decides about its replicas, so that copies of it are adopted.
  await cluster.api.post('/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', {
    metadata: { name: 'adopted' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'adopted' },
      minReplicas: 2,
      maxReplicas: 9,
    },
  });
  const asked = ['--allow-recreate', '--nodes-per-slot', '1', '--strategy', 'heuristic'];
  const { plan, file } = await savePlan(cluster, ...asked);
  return { slots: plan.slots, apply: ['apply', file, '--yes'] };
}

interface CarriedOut {
  /** Until it died. */
  readonly writes: readonly string[];
  /** It was about to end the run, or has. */
  readonly hasEnded: boolean;
}

/**
 * Runs the client until it ends or dies. It need not have come to the write at which it was to die.
 * @throws when it fails otherwise than because there is no run: whoever died had ended it, or not begun
 */
export async function carryOut(
  cluster: Cluster,
  command: readonly string[],
  death?: Death,
): Promise<CarriedOut> {
  const proxy = new Proxy(cluster.accessOf('restricted'), death, () => client?.process.kill('SIGKILL'));
  const address = await proxy.start();
  const client = startClient(cluster.kubeconfigOf('restricted', address), command);
  const { code, stderr } = await client.ended;
  proxy.stop();
  if (code && !stderr.includes('no run in progress'))
    throw new Error(`${command[0]} ended with ${code}\n${stderr}`);
  // Nothing has changed but by us, so that all can be undone.
  if (stderr.includes('Not undone')) throw new Error(stderr);
  const { writes } = proxy;
  return { writes, hasEnded: writes.some((write) => /^DELETE .*configmaps\/restow-run$/.test(write)) };
}

/** Writes of a run that nothing disturbs, in order. */
export async function writesOf(cluster: Cluster): Promise<readonly string[]> {
  const { apply } = await runWith(cluster);
  return (await carryOut(cluster, apply)).writes;
}
