import { DO_NOT_DISRUPT, SCALE_DOWN_DISABLED, SHIELDED } from '../../../src/kubernetes/input/annotations.ts';

export type Entries = Readonly<Record<string, string | undefined>>;

const SCALE_DOWN_BLOCKERS = [SCALE_DOWN_DISABLED, DO_NOT_DISRUPT[0]] as const;

/** The annotations of a shielded node. The marker records their earlier values. */
export function shieldAnnotations(run: string, others: Entries = {}): Record<string, string> {
  return {
    ...Object.fromEntries(SCALE_DOWN_BLOCKERS.map((key) => [key, 'true'])),
    [SHIELDED]: JSON.stringify({ run, before: blockersIn(others) }),
  };
}

export function blockersIn(annotations: Entries): Entries {
  return Object.fromEntries(SCALE_DOWN_BLOCKERS.map((key) => [key, annotations[key]]));
}
