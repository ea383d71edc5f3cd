import type { EventType } from '../store/events.ts';

const PLAN_TYPES: readonly EventType[] = ['plan.ready', 'plan.rejected', 'plan.applied', 'plan.failed'];

/** A chat is read by people, so by default it hears only of new plans, their ends, and a refused cluster. */
export const CHAT_TYPES: readonly EventType[] = [...PLAN_TYPES, 'cluster.refused'];

/** Whether a chat's stored types are the default ones. Those of version 0.16 lack `cluster.refused`. */
export function wantsOnlyNews(types: string): boolean {
  const chosen = new Set(types.trim().split(' '));
  return chosen.isSupersetOf(new Set(PLAN_TYPES)) && chosen.isSubsetOf(new Set(CHAT_TYPES));
}
