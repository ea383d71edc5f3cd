import type { Alert } from './alert.ts';

/** The outcomes of a delivery. Each has exactly one. */
export const OUTCOMES = [
  'job',
  'duplicate',
  'joined',
  'resolved',
  'below-threshold',
  'snapshot-too-old',
  'options-unfit',
  'unknown-deployment',
] as const;
export type OutcomeName = (typeof OUTCOMES)[number];

export interface Outcome {
  outcome: OutcomeName;
  /** For `joined`: the job that was already running. */
  job?: string;
  /** For `duplicate`: the first delivery of this incident. */
  duplicateOf?: string;
}

/** An incident that was reported before. */
export interface Told {
  delivery: string;
  outcome: OutcomeName;
}

/** An endpoint's state when an alert arrives. */
export interface Known {
  /** The earlier report of each of the alert's identities that has one. */
  incidents: ReadonlyMap<string, Told>;
  /** The last job that an alert started, unless it failed. */
  lastJob: { id: string; createdAt: number } | null;
  /** When the deployment's snapshot was taken; null: there is no such deployment. */
  snapshotAt: number | null;
}

export interface Rules {
  /** Budget alerts below this percentage are ignored. */
  threshold: number;
  coolDownSeconds: number;
  maxSnapshotAgeSeconds: number;
}

/** Decides an alert's outcome. It starts a job unless it is a duplicate or a new plan would not help. */
export function decide(alert: Alert, rules: Rules, known: Known, now: number): Outcome {
  const { state, percentOfBudget, identities } = alert;
  // An unknown percentage does not count as below the threshold.
  if (state === 'below-threshold' || (percentOfBudget !== null && percentOfBudget < rules.threshold))
    return { outcome: 'below-threshold' };
  if (state === 'resolved') return { outcome: 'resolved' };

  const told = identities.map((identity) => known.incidents.get(identity));
  if (told.every((each) => each !== undefined)) {
    const first = told.find(({ outcome }) => outcome !== 'resolved');
    // Deliveries may be reordered, so only the incident's resolution may have arrived before.
    return first ? { outcome: 'duplicate', duplicateOf: first.delivery } : { outcome: 'resolved' };
  }
  const { lastJob, snapshotAt } = known;
  if (lastJob && now - lastJob.createdAt < rules.coolDownSeconds * 1000)
    return { outcome: 'joined', job: lastJob.id };
  if (snapshotAt === null) return { outcome: 'unknown-deployment' };
  if (now - snapshotAt > rules.maxSnapshotAgeSeconds * 1000) return { outcome: 'snapshot-too-old' };
  return { outcome: 'job' };
}
