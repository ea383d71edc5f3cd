/**
 * Sizes above which input is refused. They are checked here, because the platform's 128 MB limit is not enforced
 * locally.
 */
export const LIMITS = {
  nodes: 20_000,
  workloads: 200_000,
  replicas: 300_000,
  calls: 200_000,
  /** Externals, the locations of each, and its share in one location. */
  externals: 1_000,
  externalLocations: 100,
  externalShare: 1_000,
  /** Paths with a latency limit, and workloads along each. */
  paths: 2_000,
  pathWorkloads: 20,
  latencyPairs: 500_000,
  trafficPrices: 250_000,
  /** Commitments, and instance types with their own discount in each. */
  commitments: 200,
  typeDiscounts: 2_000,
  bandwidthPairs: 500_000,
  /** Pairs of nodes that two workloads are on, over all hops of paths, and over all calls where there are bandwidths. */
  hops: 2_000_000,
  /** Locations that latency pairs name and nodes are in: the delay matrix is dense. */
  latencyLocations: 2_000,
  resources: 64,
  /** Requested resources × (nodes + workloads): these tables are dense. */
  amounts: 2_000_000,
  /** Labels of a node or workload, and values of a selector's requirement. */
  labels: 250,
  selectorValues: 1_000,
  /** Requirements of a term, terms of an affinity, taints and tolerations. */
  selectorTerms: 100,
  /** Quotas and disruption budgets. */
  namespaceRules: 50_000,
  /** Volumes of a workload, and of a replica. */
  volumes: 20,
  /** Host ports of a workload. */
  hostPorts: 20,
  /** Distinct sets of node constraints × nodes: that table is dense. */
  arrivals: 20_000_000,
  /** Candidate workloads and replicas, summed over all distinct pod selectors. */
  podMatches: 20_000_000,
  /** Node pools with a minimum, or that may be opened. */
  pools: 1_000,
  /** Conversion warnings that a snapshot carries. */
  warnings: 200,
  /** Slots of a plan to be checked. The answer has numbers for each. */
  slots: 2_000,
  /** Points of a saving curve: each is a plan to be checked. */
  curvePoints: 20,
  /** Moves in each slot: as many as there may be replicas. */
  moves: 300_000,
} as const;
