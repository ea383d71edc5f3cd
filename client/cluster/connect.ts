import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { DUMP_COMMAND } from '../../src/kubernetes/warnings.ts';
import { Failure } from '../terminal/failure.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { ClusterValues } from './flags.ts';
import type { Kube } from './kube.ts';

/** Goes to standard error, so that it accompanies every output format. */
export function sayCluster({ title }: Pick<Kube, 'title'>, terminal: Terminal): void {
  terminal.say(`Cluster: ${title}`);
}

/** @param terminal is told which cluster it is */
export async function connect(values: ClusterValues, terminal?: Terminal): Promise<Kube> {
  const home = join(homedir(), '.kube', 'config');
  const { KUBECONFIG, KUBERNETES_SERVICE_HOST } = process.env;
  if (!values.kubeconfig && !KUBECONFIG && !KUBERNETES_SERVICE_HOST && !existsSync(home))
    throw new Failure(
      `no kubeconfig was found. Pass --kubeconfig FILE.\nTo plan without access, export your cluster and give the dump as FILE:\n  ${DUMP_COMMAND} > dump.json`,
      2,
    );
  // The Kubernetes client takes as long to load as a small dump takes to plan.
  const kube = new (await import('./kube.ts')).Kube(values);
  if (terminal) sayCluster(kube, terminal);
  return kube;
}
