import type { Pod } from 'kubernetes-types/core/v1';
import type { Kube } from '../cluster/kube.ts';
import { Journal } from '../execute/journal/journal.ts';
import { Lease } from '../execute/journal/lease.ts';
import { isGated, isLive, podsWithoutNode } from '../execute/observe/pods.ts';
import { ABANDONED, needsClient } from './abandoned-run.ts';
import { COUNTED } from './counters.ts';
import { Gauge, metricsText } from './metrics.ts';
import { isSweeperAlive } from './sweeper-lease.ts';

/** What is true of the cluster, and not of one agent. */
interface Observed {
  readonly journal: Pick<Journal, 'progress' | 'commission'> | undefined;
  /** All that have no node. */
  readonly pods: readonly Pod[];
  readonly isSwept: boolean;
  /** Whether a client holds the run's lease. */
  readonly isWorkedOn?: boolean;
}

/** The metrics of an agent. What can be is read from the cluster, so that all agents say the same, and runs of people count, too. */
export async function observe(kube: Kube): Promise<string> {
  const [journal, pods, isSwept, isWorkedOn] = await Promise.all([
    Journal.read(kube),
    podsWithoutNode(kube),
    isSweeperAlive(kube),
    Lease.isTaken(kube),
  ]);
  return exposition({ journal, pods, isSwept, isWorkedOn }, Date.now());
}

/** @param now in milliseconds since 1970 */
export function exposition({ journal, pods, isSwept, isWorkedOn }: Observed, now: number): string {
  const { slot = 0, paused } = journal?.progress ?? {};
  const gated = pods.filter((pod) => isLive(pod) && isGated(pod));
  const oldest = Math.min(now, ...gated.map(({ metadata }) => Date.parse(metadata?.creationTimestamp ?? '')));
  return metricsText([
    new Gauge(
      'restow_run_open',
      'Whether there is a run that is not finished.',
      Number(journal !== undefined),
    ),
    new Gauge('restow_run_paused', 'Whether it waits for somebody to decide.', Number(paused !== undefined)),
    new Gauge(
      'restow_run_abandoned',
      'Whether the run has lost its client.',
      Number(journal !== undefined && !isWorkedOn && (paused === ABANDONED || needsClient(journal.progress))),
    ),
    new Gauge('restow_run_slots', 'Slots of the run.', journal?.commission.slots.length ?? 0),
    new Gauge('restow_run_slots_done', 'Slots of the run that are done.', slot),
    new Gauge('restow_gated_pods', 'Pods that wait for their node.', gated.length),
    new Gauge(
      'restow_oldest_gated_pod_age_seconds',
      'For how long the first of them has been there.',
      (now - oldest) / 1000,
    ),
    new Gauge(
      'restow_sweeper_alive',
      'Whether somebody would let them go if a client died.',
      Number(isSwept),
    ),
    ...COUNTED,
  ]);
}
