/** What an upload keeps of the facts that a person has stated before. */

import {
  type DormantPins,
  dormantPins,
  liftedPins,
  withAgentCodes,
  withDormant,
  withStatedFacts,
  withStatedPins,
} from '../../approval/keep-stated.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { someOf } from '../../model/values/prose.ts';
import { type KnownDeployment, latestSnapshot } from '../../store/deployments.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import { validate } from '../http/body.ts';
import { readUpload } from './option-changes.ts';

/** An executor's report keeps all stated facts, and an agent's upload the pins. A person's replaces all that it lists. */
export type Uploader = 'executor' | 'agent' | 'person';

/**
 * @returns the snapshot to store, the pins that it has no place for, and the names of those that it lifts
 * @throws RequestProblem if the upload contradicts the stated facts
 */
export async function keepingStated(
  store: TenantStore,
  before: KnownDeployment | undefined,
  given: Snapshot,
  uploader: Uploader,
): Promise<{ snapshot: Snapshot; dormant: string | null; lifted?: string[] }> {
  const hasPins = before?.snapshot.hasStatedPins !== 0 || before.deployment.dormantPins !== null;
  if (!before || (!hasPins && uploader !== 'executor')) return { snapshot: given, dormant: null };
  const stored = await latestSnapshot(store, before);
  // Earlier releases stored an agent's own pins without their code.
  const last =
    before.snapshot.hasStatedPins === null && uploader !== 'executor' ? withAgentCodes(stored) : stored;
  const earlier: DormantPins = JSON.parse(before.deployment.dormantPins ?? '{"nodes":[],"workloads":[]}');
  const pins = withDormant(last, earlier);
  const left = dormantPins(given, pins, uploader === 'person');
  const dormant = left ? JSON.stringify(left) : null;
  if (uploader === 'person') return { snapshot: given, dormant, lifted: liftedPins(given, pins) };
  if (uploader === 'agent') return { snapshot: withStatedPins(given, pins), dormant };
  const snapshot = withStatedPins(withStatedFacts(given, last), pins);
  return { snapshot: validate({ snapshot }, readUpload).snapshot, dormant };
}

/** Enough characters for some dozens of names. */
const NAMES_LENGTH = 1_000;

export function liftedPinWarnings(names: readonly string[] = []): string[] {
  if (names.length === 0) return [];
  return [
    `This upload lifts the pins of ${someOf(names, NAMES_LENGTH)}. To keep them, state them in each upload, or store them as the options exclude and keep.`,
  ];
}
