import type { Metric } from '../../src/network/metrics-text.ts';
import { realizedSaving } from '../../src/planning/realized-saving.ts';
import type { Kube } from '../cluster/kube.ts';
import { starvedPods } from '../execute/nodes/emptied.ts';
import { namesOf } from './back-off.ts';
import type { Figures } from './published.ts';
import { agentStatus } from './status.ts';

type Sample = readonly [labels: Record<string, string>, value: number | string | boolean | undefined];

function gauge(name: string, help: string, ...samples: Sample[]): Metric {
  return {
    name: `restow_${name}`,
    help,
    type: 'gauge',
    samples: () =>
      samples.flatMap(([labels, value]) =>
        value === undefined ? [] : [['', labels, Number(value)] as const],
      ),
  };
}

/** The figures of the latest planning cycle. A figure that is unknown has no sample. */
export function reportMetrics(figures: Figures, now: number): Metric[] {
  const { mode, at, isStopped, currency, billPerHour, nodes, surplusNodes, movesToday, bills, report } =
    figures;
  const realized = bills && realizedSaving(bills, now, figures.meter);
  const money = { currency };
  const by = (label: string, amounts: Readonly<Record<string, string>> = {}) =>
    Object.entries(amounts).map(([key, amount]): Sample => [{ ...money, [label]: key }, amount]);
  return [
    gauge('agent_mode', 'The mode of the agent, as a label.', [{ mode }, 1]),
    gauge('agent_stopped', 'Whether restow pause or the annotation restow.dev/paused stops the agent.', [
      {},
      isStopped,
    ]),
    gauge('last_plan_timestamp_seconds', 'Unix time of the last planning cycle.', [{}, at / 1000]),
    gauge('nodes', 'Number of nodes.', [{}, nodes]),
    gauge('bill_per_hour', 'Hourly bill of all nodes that have a price, with commitments.', [
      money,
      billPerHour,
    ]),
    gauge('prices_estimated', 'Whether some prices are estimates.', [{}, report?.isEstimated]),
    gauge('possible_saving_per_month', "Saving of the report's plan.", [money, report?.monthlySaving]),
    gauge('removable_nodes', "Number of nodes that the report's plan removes.", [{}, report?.removableNodes]),
    gauge(
      'step_saving_per_month',
      'Cumulative saving of each step of the report.',
      ...by('step', report?.steps),
    ),
    gauge(
      'blocked_cost_per_month',
      'Price of the nodes that each cause keeps in use.',
      ...by('cause', report?.blockers),
    ),
    gauge(
      'reserve_shortfalls',
      'Number of rollouts, node losses and scale-ups that the reserve should cover, and that have no room now.',
      ...Object.entries(report?.shortfalls ?? {}).map(([part, count]): Sample => [{ part }, count]),
    ),
    gauge(
      'places_without_room',
      'Number of zones, regions or clouds whose loss the reserve should cover, and that would leave pods Pending now.',
      ...Object.entries(figures.placesWithoutRoom ?? {}).map(([level, count]): Sample => [{ level }, count]),
    ),
    gauge('surplus_nodes', 'Number of nodes that the agent removes if they stay surplus.', [
      {},
      surplusNodes,
    ]),
    gauge('moves_last_day', 'Number of moves in the last 24 hours.', [{}, movesToday]),
    gauge(
      'baseline_bill_per_hour',
      'The mean bill before the first run, against which the realized saving is measured.',
      [money, bills?.baseline.currency === currency ? bills?.baseline.perHour : undefined],
    ),
    gauge('baseline_timestamp_seconds', 'Unix time of the baseline.', [{}, bills && bills.since / 1000]),
    gauge(
      'realized_saving_per_hour',
      "The baseline less the mean bill of whole days since a run. It includes changes in load and the autoscaler's own savings.",
      [money, realized?.perHour],
    ),
    gauge('realized_saving', 'The realized saving, summed over time.', [money, realized?.total]),
  ];
}

/** The agent's status. There are no samples before an agent has reported. */
export async function statusMetrics(kube: Kube): Promise<Metric[]> {
  const status = await agentStatus(kube);
  if (status === undefined) return [];
  const { reason, backOffs, cordoned, closing = [], outstayed = [] } = status;
  const pending = cordoned.length + closing.length > 0 ? (await starvedPods(kube)).size : 0;
  return [
    gauge('agent_reason', 'Why the agent acts or waits, as a label.', [{ reason: reason.code }, 1]),
    gauge(
      'backed_off',
      'Number of workloads, target nodes and plans that wait after a failure.',
      ...(['workload', 'node', 'plan'] as const).map(
        (kind): Sample => [{ kind }, namesOf(backOffs, kind).length],
      ),
    ),
    gauge('cordoned_nodes', 'Number of empty nodes that the agent has left cordoned.', [{}, cordoned.length]),
    gauge('outstayed_nodes', 'Number of emptied nodes that were reopened because nothing removed them.', [
      {},
      outstayed.length,
    ]),
    gauge('pending_pods_beside_cordons', 'Number of unschedulable pods while the agent has cordoned nodes.', [
      {},
      pending,
    ]),
  ];
}
