/** The exceptions to the promises of a run. Each quotes the page of the manual that makes it. */
const RUNS = 'reference/runs.md';
const MAINTENANCE = 'guides/maintenance.md';
const AGENT = 'guides/agent.md';

export const EXCEPTIONS = {
  overtime: [AGENT, 'If the window closes first, the agent continues the moves that restore those limits'],
  arrival: [RUNS, 'with any pod that has come to its source nodes'],
  rollback: [RUNS, 'Your `rollback` ignores windows and health checks'],
  evictsRest: [RUNS, '`--evict-rest` evicts what cannot move'],
  evictionRound: [RUNS, 'The evictions that it sends together count as one slot'],
  waivesLimits: [MAINTENANCE, 'it waives these limits if they block the move'],
  failedSuccessor: [RUNS, 'if its replacement fails'],
  mustEmpty: [RUNS, 'it must leave a node that you drain or evacuate'],
  unseenWork: [RUNS, 'that has not started after ten minutes goes back'],
  longWork: [RUNS, 'It gets up to an hour'],
  budgetBlocks: [RUNS, 'no disruption budget refuses its eviction'],
  poolBudget: [AGENT, "respects each NodePool's disruption budgets"],
  givenUp: [RUNS, 'you abort or roll back'],
  evidence: [RUNS, "becomes Ready on the restart's target"],
  noWayBack: [RUNS, 'if its old node can take it'],
  schedulersChoice: [RUNS, 'it may land on another broken node'],
  avoidsTarget: [RUNS, 'avoids that target node'],
  noClient: [RUNS, 'The return needs a running command or agent'],
  sweptDrain: [RUNS, 'a drained node stays cordoned'],
  failsToBegin: [RUNS, 'Repeat a command that cannot reach the API server as it begins'],
  midBatch: [RUNS, 'Limits on latency, load and spread hold after whole slots'],
  abandoned: [RUNS, 'The agent backs off if the sweeper has undone its run'],
  killedAtStart: [RUNS, 'if it was killed just as the run began'],
  unsteered: [RUNS, 'A pod evicted just before a stop may land on any node'],
  shortWindow: [AGENT, 'only if it expects the limits to hold again within the window'],
  repeatedDrain: [MAINTENANCE, 'only warns of a latency limit that the first left broken'],
  drainWaits: [MAINTENANCE, 'waits for Jobs, rollouts and unready pods'],
  drainRefuses: [MAINTENANCE, 'If any other pod cannot move, it changes nothing'],
  drainBudgets: [MAINTENANCE, 'evicts the others within their disruption budgets'],
  drainExclusion: [MAINTENANCE, 'Stays, so the drain is refused'],
  slowPod: [RUNS, 'A drain fails if a pod does not stop'],
  drainTimeout: [MAINTENANCE, 'all moves share the first half of `--timeout`'],
  agentHolds: [AGENT, 'Any other reason to wait pauses such a run'],
  rejected: [AGENT, 'even if that leaves a latency limit broken'],
  brokenByOthers: [RUNS, 'A rule that the cluster already breaks may get no worse'],
  pausesOnLimit: [RUNS, 'If it cannot finish, it pauses'],
  pausesOnFailure: [RUNS, 'or if a pod is down or a limit would stay broken'],
  repaired: ['guides/apply.md', 'The run may therefore free fewer nodes than planned'],
  newOptions: ['guides/apply.md', "or breaks the deployment's current options, is not claimed"],
  untold: ['guides/apply.md', '`rollback` and `abort` also work without the server'],
  force: [MAINTENANCE, 'Is evicted only with `--force`'],
  usedAsOwn: [RUNS, 'removes it only if it has moved pods to it'],
  stuckRollout: [RUNS, 'the extra replica stays'],
  partialRollback: [RUNS, 'If only some pods can return'],
} as const;

/** A broken promise, unless one of the exceptions applies. */
export type Finding = readonly [how: string, unless?: Partial<Record<keyof typeof EXCEPTIONS, unknown>>];
