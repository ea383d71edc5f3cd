import type { Collected } from '../cluster/collect.ts';
import type { Kube } from '../cluster/kube.ts';
import { read } from '../cluster/source.ts';
import { Gatekeeper } from '../execute/act/gatekeeper.ts';
import type { RunSpec } from '../execute/journal/journal.ts';
import { namespaceOf } from '../execute/observe/lookup.ts';
import { approvalOf, movesOf } from '../execute/plan/approval.ts';
import { preflight } from '../execute/plan/preflight.ts';
import { Failure } from '../terminal/failure.ts';
import type { Policy } from './policy.ts';

/** Why this agent cannot apply a plan. */
export async function preflightFailure(
  kube: Kube,
  runSpec: Pick<RunSpec, 'slots'> & Partial<RunSpec>,
  collected: Collected,
  { adopt = false }: Policy,
): Promise<Failure | undefined> {
  const whole = {
    options: {},
    prices: {},
    start: [],
    ...runSpec,
    approval: { ...approvalOf(runSpec), adopt },
  };
  const ungated = await (await Gatekeeper.of(kube, {})).objection(movesOf(whole.slots).map(namespaceOf));
  try {
    await preflight(kube, read(collected, whole.prices, 'the cluster'), whole, ungated);
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error;
    throw error;
  }
}

/** The released form of `preflightFailure`. */
export async function noWay(...args: Parameters<typeof preflightFailure>): Promise<string | undefined> {
  return (await preflightFailure(...args))?.message;
}
