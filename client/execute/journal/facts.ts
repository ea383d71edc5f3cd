/**
 * The usage and latencies of a large cluster never change during a run, and only repairs need them. So they have parts
 * of their own, which are written once and read on demand.
 */
import type { OwnerReference } from 'kubernetes-types/meta/v1';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { compress, decompress } from './compression.ts';
import { countParts, createParts, deleteParts, type Parts, readParts } from './parts.ts';
import type { RunSpec } from './records.ts';

type Facts = Pick<RunSpec, 'network' | 'rules' | 'witnesses'>;

const NAME = 'restow-run-facts';
/** In characters. Smaller facts stay with the plan, which every repair rewrites. */
const MOST_INLINE = 32 * 1024;

export function factPartsOf({ factParts = 0 }: Pick<RunSpec, 'factParts'>): Parts {
  return { name: NAME, count: factParts };
}

export function withoutFacts({ network, rules, witnesses, ...rest }: RunSpec): RunSpec {
  return rest;
}

/** The caller holds the lease, and no run exists. @returns the plan, which names the parts if it has any */
export async function storeFacts(
  kube: Kube,
  runSpec: RunSpec,
  owner: OwnerReference | undefined,
): Promise<RunSpec> {
  const { network = {}, rules, witnesses } = runSpec;
  const text = compress({ network, rules, witnesses });
  if (text.length <= MOST_INLINE) return runSpec;
  const stored = { ...runSpec, factParts: countParts(text) };
  // The names are fixed, and a crash may have left the parts of another plan.
  await deleteParts(kube, factPartsOf(stored));
  await createParts(kube, factPartsOf(stored), text, owner, 'facts').catch(
    kube.isDryRun ? throwUnless(409) : undefined,
  );
  return stored;
}

/** @throws Failure if a part is gone, because the run could then break its rules */
export async function readFacts(kube: Kube, runSpec: RunSpec): Promise<Facts> {
  const text = await readParts(kube, factPartsOf(runSpec));
  if (text === undefined)
    throw new Failure(`a ConfigMap ${NAME}-N with the run's rules is gone; roll the run back or abort it`);
  return decompress(text);
}
