/** The testbed and runs as the paper states them (section VIII). */
export const GIVEN = {
  coresPerNode: 4,
  memoryPerNode: '32Gi',
  /** Each is held for two minutes in every phase of eight minutes. */
  rates: [30, 10, 50, 70],
  rateSeconds: 120,
  /** Targets for the average response time, in ms, by the number of nodes. */
  targets: { 5: 100, 10: 150, 15: 200 },
  /** In the second case study, for every size. */
  delayTarget: 300,
  /** `mal` of its phases: low, high, medium. */
  delayPhases: [10, 30, 20],
} as const;
export type Size = keyof typeof GIVEN.targets;
export const SIZES = [5, 10, 15] as const satisfies readonly Size[];

/**
 * Assumptions where the paper is silent. Like the model and the claims, they were fixed before any policy but the
 * default scheduler was run. A claim counts as confirmed only if it also holds with each of them halved and
 * doubled.
 */
export const PARAMETERS = {
  /**
   * Of Algorithm 2. `bl` is the paper's. It names no `mal` for the first case study; of its values 10, 20 and 30 this is the one that comes
   * closest in call graph 2, in which alone its targets are missed: 175, 170 and 181 ms under the default scheduler, the mean of 30
   * placements on 5, 10 and 15 nodes, where Table III has 189, 169 and 231. The other call graphs are slower here than there, by half or so.
   */
  baseMilliseconds: 5,
  additionalMilliseconds: 30,
  /** Mean processor time of one visit to a microservice, its proxy included; exponential. */
  cpuMilliseconds: 1,
  /** Cores that each node uses for other things. */
  backgroundCores: 0.5,
  /**
   * The share of read pages that have posts. Pages start anywhere in the first hundred, and most timelines are
   * shorter.
   */
  foundShare: 0.2,
  /** The share of reads that miss a cache. */
  missShare: 0.2,
  /** Size of a message that carries posts, where any other has 1 kB. */
  postKilobytes: 8,
  /** Request of a pod: the default of the application's Helm chart. */
  podCpuMilli: 100,
  /** Time over which the average response time is watched. */
  windowSeconds: 60,
  /** From one slot of a plan to the next: a pod starts and becomes ready. */
  slotSeconds: 30,
};
export type Parameters = typeof PARAMETERS;

/** The parameters as they are, and with each halved and doubled. */
export const VARIANTS: Readonly<Record<string, Parameters>> = {
  base: PARAMETERS,
  ...Object.fromEntries(
    Object.entries(PARAMETERS).flatMap(([name, value]) => [
      [`${name} × ½`, { ...PARAMETERS, [name]: value / 2 }],
      [`${name} × 2`, { ...PARAMETERS, [name]: value * 2 }],
    ]),
  ),
};
