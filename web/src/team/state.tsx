import type { JSX } from 'preact';
import type { PlanState } from '../../../sdk/typescript/src/index.ts';

const STATES: Record<PlanState, [label: string, tone: string]> = {
  planning: ['Planning', ''],
  proposed: ['Awaiting approval', 'warn'],
  approved: ['Approved', 'good'],
  claimed: ['Applying', 'good'],
  applied: ['Applied', 'good'],
  lapsed: ['Approval lapsed', 'warn'],
  rejected: ['Rejected', ''],
  failed: ['Failed', 'bad'],
};

export const WAITING: readonly PlanState[] = ['proposed', 'lapsed'];

export function StateBadge({ state }: { state: PlanState }): JSX.Element {
  const [label, tone] = STATES[state];
  return <span class={`badge ${tone}`}>{label}</span>;
}
