/**
 * - `error`: no plan can be made, or none can be carried out.
 * - `warning`: something stays where it is, or what a plan does may be undone.
 * - `info`: it works, though not in the way that one may expect.
 */
export const SEVERITIES = ['error', 'warning', 'info'] as const;

/** A problem for planning or for applying plans. */
export interface Finding {
  readonly severity: (typeof SEVERITIES)[number];
  /** Stable, for programs. */
  readonly code: string;
  /** The affected objects, such as `Deployment shop/web`. */
  readonly objects: readonly string[];
  readonly reason: string;
  /** The remedy, as a sentence. */
  readonly remedy: string;
}
