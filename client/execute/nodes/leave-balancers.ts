/** Takes nodes out of their load balancers before a command shuts them down. A cordon does not end that traffic. */
import type { Node, Service } from 'kubernetes-types/core/v1';
import { throwUnless, throwUnlessDenied } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { RunContext } from '../context/context.ts';
import { markNode } from './apply-marks.ts';

type Context = Pick<RunContext, 'kube' | 'journal'>;

/** The time for a cloud's controller to deregister a node, and for open requests to end. AWS takes two to three minutes. */
const DEREGISTRATION_MS = { aws: 180_000, other: 30_000 };

/** When nodes got their label, by name, on the clock of `performance.now()`. */
export type Labelled = ReadonlyMap<string, number>;

/** Cordons and labels nodes together, so that they share one wait. A node whose label is refused is left out. */
export async function labelAll(context: Context, names: readonly string[]): Promise<Labelled> {
  const { kube, journal } = context;
  const labelled = new Map<string, number>();
  if (names.length < 2 || !(await mayHaveBalancers(kube))) return labelled;
  for (const name of names) {
    await markNode(kube, name, 'close', { journal });
    if ((await label(context, name)) !== 'refused') labelled.set(name, performance.now());
  }
  return labelled;
}

/** Labels a node, unless it still has its label. @returns when it forwards no more outside traffic */
export async function deregisteredAt(
  context: Context,
  { metadata: { name = '' } = {}, spec }: Node,
  labelled: Labelled | undefined,
): Promise<number | 'refused'> {
  if (context.journal.progress.shuttingDown?.includes(name) || !(await mayHaveBalancers(context.kube)))
    return 0;
  const outcome = await label(context, name);
  if (outcome === 'refused') return outcome;
  const since = (outcome === 'unchanged' ? labelled?.get(name) : undefined) ?? performance.now();
  return since + DEREGISTRATION_MS[spec?.providerID?.startsWith('aws://') ? 'aws' : 'other'];
}

/** Returns the nodes that no command has shut down to their load balancers. The end of the run repeats this if it fails. */
export async function unlabel({ kube, journal }: Context, names: Iterable<string>): Promise<void> {
  for (const name of names) await markNode(kube, name, 'include', { journal }).catch(() => undefined);
}

async function label({ kube, journal }: Context, name: string): Promise<'new' | 'unchanged' | 'refused'> {
  return markNode(kube, name, 'exclude', { journal }).then(
    (marks) => (marks ? 'new' : 'unchanged'),
    (error: unknown) => {
      throwUnlessDenied(error);
      return 'refused';
    },
  );
}

async function mayHaveBalancers(kube: Kube): Promise<boolean> {
  const list = await kube.get<{ items: Service[] }>('/api/v1/services').catch(throwUnless(403));
  return list?.items.some(({ spec }) => spec?.type === 'LoadBalancer' || spec?.type === 'NodePort') ?? true;
}
