/** The `reason` of a plan that a policy has approved. */
export const APPROVED_BY_POLICY = 'Approved by policy.';

export const APPROVERS = ['person', 'policy'] as const;
export type Approver = (typeof APPROVERS)[number];

interface Approved {
  readonly approvedBy?: Approver | null | undefined;
}

export function isByPolicy({ approvedBy }: Approved): boolean {
  return approvedBy === 'policy';
}

/** How many approvals of people outlast an upload, and how many approved plans an agent chooses from. */
export const MAX_APPROVED = 20;

/** The order in which an agent takes approved plans. A claim ends all other approvals, so a person's come first. */
export function byPrecedence<Each extends Approved>(newestFirst: readonly Each[]): Each[] {
  return newestFirst.toSorted((a, b) => Number(isByPolicy(a)) - Number(isByPolicy(b)));
}
