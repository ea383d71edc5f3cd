/** A deployment stores what its user allowed. What that means depends on the latest upload. */
import type { Options } from '../model/options.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { type Permissions, withPermissions } from './solve-request.ts';

export interface StoredOptions extends Options {
  /** The kinds of the snapshot's offers that plans may use, beside those in `openable`. */
  permitted?: Pick<Permissions, 'catalog' | 'spot' | 'arm'> | undefined;
}

/** The options with the permitted offers of this snapshot in `openable`. */
export function withPermittedOffers(snapshot: Snapshot, { permitted, ...options }: StoredOptions): Options {
  return permitted ? withPermissions({ snapshot, options }, permitted).options : options;
}
