import type { Snapshot } from '../../src/model/snapshot.ts';
import { PLUGIN_WEIGHTS } from '../../src/solver/baselines/scheduler.ts';

/** Label of a node: its price. */
const PRICE = 'price';
const LOCATION = 'topology.kubernetes.io/zone';
/** The largest weight of a preferred term. */
const MAX_TERM = 100;

/** kube-scheduler as the paper has it for its baselines, and as `src/solver/baselines/` imitates it. */
export const PROFILE = {
  schedulerName: 'default-scheduler',
  plugins: {
    score: {
      disabled: [{ name: '*' }],
      enabled: [
        { name: 'NodeResourcesFit', weight: PLUGIN_WEIGHTS.nodeResourcesFit },
        { name: 'NodeAffinity', weight: PLUGIN_WEIGHTS.nodeAffinity },
        { name: 'InterPodAffinity', weight: PLUGIN_WEIGHTS.interPodAffinity },
      ],
    },
  },
  pluginConfig: [
    {
      name: 'NodeResourcesFit',
      args: {
        scoringStrategy: {
          type: 'MostAllocated',
          resources: ['cpu', 'memory'].map((name) => ({ name, weight: 1 })),
        },
      },
    },
  ],
};

/** Adds scheduler preferences for cheaper nodes, and for the locations of call partners. */
export function withPreferences(snapshot: Snapshot): Snapshot {
  const prices = [...new Set(snapshot.nodes.map(({ pricePerHour }) => String(pricePerHour)))].sort(
    (a, b) => Number(a) - Number(b),
  );
  const weightOf = (i: number) =>
    prices.length === 1 ? MAX_TERM : MAX_TERM - Math.floor(((MAX_TERM - 1) * i) / (prices.length - 1));
  const cheap = prices.map((price, i) => ({
    weight: weightOf(i),
    preference: { matchExpressions: [{ key: PRICE, operator: 'In' as const, values: [price] }] },
  }));
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((node) => ({ ...node, labels: { [PRICE]: String(node.pricePerHour) } })),
    workloads: snapshot.workloads.map((workload) => {
      const partners = (snapshot.calls ?? []).flatMap(({ from, to }) =>
        from === workload.name ? [to] : to === workload.name ? [from] : [],
      );
      const near = [...new Set(partners)].map((app) => ({
        weight: MAX_TERM,
        podAffinityTerm: { labelSelector: { matchLabels: { app } }, topologyKey: LOCATION },
      }));
      const affinity = {
        nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: cheap },
        podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: near },
      };
      return { ...workload, affinity };
    }),
  };
}
