/**
 * How the journal stores its progress, its plan and its batch. The sweeper may create no ConfigMap, so its two changes
 * of a value in parts are noted in the reference.
 */
import type { OwnerReference } from 'kubernetes-types/meta/v1';
import type { Kube } from '../../cluster/kube.ts';
import { withoutCredentials } from '../../terminal/credentials.ts';
import { type Group, needsGate } from '../groups/group.ts';
import type { RunSlot } from './approval.ts';
import { CONFIG_MAP_BYTES, compress, decompress } from './compression.ts';
import { withoutFacts } from './facts.ts';
import { createParts, newParts, type Parts, partsIn, readParts, referenceTo } from './parts.ts';
import type { Progress, RunSpec, UnderWay } from './records.ts';
import { fromStoredBatch, fromStoredRunSpec, toStoredBatch, toStoredRunSpec } from './stored-keys.ts';

export const JOURNAL_NAME = 'restow-run';
/** In characters. Each of the three values may take a quarter of the ConfigMap. */
const INLINE_VALUE_LENGTH = CONFIG_MAP_BYTES / 4;

/** A target node's name, and the name that replaces it. */
export type Renaming = readonly [from: string, to: string];

interface PlanParts extends Parts {
  readonly renamed?: readonly Renaming[];
}

interface BatchParts extends Parts {
  /** The indices of the groups that remain. */
  readonly only?: readonly number[];
}

/** @returns the text itself, or the reference to its new parts */
export async function storeValue(
  kube: Kube,
  text: string,
  owner: OwnerReference | undefined,
): Promise<string> {
  if (text.length <= INLINE_VALUE_LENGTH) return text;
  const parts = newParts(JOURNAL_NAME, text);
  await createParts(kube, parts, text, owner);
  return referenceTo(parts);
}

async function readValue(kube: Kube, stored: string): Promise<object | undefined> {
  const parts = partsIn(stored);
  const text = parts ? await readParts(kube, parts) : stored;
  return text === undefined ? undefined : decompress(text);
}

/** The sweeper writes the progress too, so it never has parts. Its lists of nodes compress well. */
export function formatProgress(progress: Progress): string {
  const text = JSON.stringify(progress);
  return Buffer.byteLength(text) <= CONFIG_MAP_BYTES / 4 ? text : compress(progress);
}

export function parseProgress(stored: string): Progress {
  return stored.startsWith('{') ? JSON.parse(stored) : decompress(stored);
}

export function formatPlan(runSpec: RunSpec): string {
  return compress(toStoredRunSpec(withoutSecrets(runSpec.factParts ? withoutFacts(runSpec) : runSpec)));
}

/** @returns undefined if a part is gone */
export async function readPlan(kube: Kube, stored: string): Promise<RunSpec | undefined> {
  const value = await readValue(kube, stored);
  const { renamed = [] } = partsIn<PlanParts>(stored) ?? {};
  return value && renamed.reduce(withTargetRenamed, fromStoredRunSpec(value));
}

export function withTargetRenamed(runSpec: RunSpec, [from, to]: Renaming): RunSpec {
  const rename = (slots: readonly RunSlot[] = []): RunSlot[] =>
    slots.map((slot) => ({
      ...slot,
      moves: slot.moves.map((move) => (move.to === from ? { ...move, to } : move)),
    }));
  return { ...runSpec, slots: rename(runSpec.slots), deferred: rename(runSpec.deferred) };
}

/** The stored form of the plan after a renaming. It needs no new part. */
export function renamedPlan(stored: string, runSpec: RunSpec, renaming: Renaming): string {
  const parts = partsIn<PlanParts>(stored);
  return parts
    ? referenceTo({ ...parts, renamed: [...(parts.renamed ?? []), renaming] })
    : formatPlan(withTargetRenamed(runSpec, renaming));
}

export function formatBatch(underWay: UnderWay | undefined): string {
  return underWay ? compress(toStoredBatch(underWay)) : '';
}

/** @returns undefined if a part is gone */
export async function readBatch(kube: Kube, stored: string): Promise<UnderWay | undefined> {
  const value = await readValue(kube, stored);
  const batch = value && fromStoredBatch(value);
  const { only } = partsIn<BatchParts>(stored) ?? {};
  return batch && only ? batchOf(only.map((index) => batch.groups[index])) : batch;
}

export function batchOf(groups: readonly Group[]): UnderWay {
  return { groups, isGated: groups.some(needsGate) };
}

/** The stored form of a batch that keeps only some of its groups. It needs no new part. */
export function narrowedBatch(stored: string, all: readonly Group[], kept: readonly Group[]): string {
  const parts = partsIn<BatchParts>(stored);
  if (parts === undefined) return formatBatch(batchOf(kept));
  const indices = new Map(all.map((group, index) => [group, parts.only?.[index] ?? index]));
  return referenceTo({ ...parts, only: kept.map((group) => indices.get(group)) });
}

function withoutSecrets(runSpec: RunSpec): RunSpec {
  const { runPolicy } = runSpec;
  if (runPolicy?.healthQuery === undefined) return runSpec;
  const healthQuery = {
    ...runPolicy.healthQuery,
    prometheus: withoutCredentials(runPolicy.healthQuery.prometheus),
  };
  return { ...runSpec, runPolicy: { ...runPolicy, healthQuery } };
}
