import { money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { POLICY_PINS, type PolicyPin } from '../../src/model/warnings/assumptions.ts';
import { type Seen, withUnpinned } from '../cluster/source.ts';
import { embedded } from '../planner/embedded.ts';
import type { Asked } from '../planner/types.ts';
import { type Blocker, type Blockers, heldNodes, rankPins } from './pins.ts';

const TRIAL = { workLimit: 1_000_000, maxReplicas: 5_000 };
/** The three causes that keep the largest part of the bill, and what lifting each saves. */
export async function findBlockers(
  cluster: Seen,
  { options }: Asked,
  plan: Plan,
  mayTry: boolean,
): Promise<Blockers> {
  const { price, largest: ranked } = rankPins(cluster, plan);
  const held = heldNodes(cluster, plan);
  const candidates = POLICY_PINS.filter((pin) => held.has(pin));
  const left = heldNodes(withUnpinned(cluster, candidates), plan);
  const liftable = candidates.filter((pin) => left.get(pin)?.size !== held.get(pin)?.size);
  const isSmall =
    plan.placement.flatMap(({ nodes }) => Object.values(nodes)).reduce((sum, count) => sum + count, 0) <=
    TRIAL.maxReplicas;

  const trial = async (
    pins: readonly PolicyPin[],
    recreates: boolean,
  ): Promise<Pick<Blocker, 'remedy' | 'saving'>> => {
    const allowRecreate = plan.options.allowRecreate || recreates || needsRecreate(cluster, pins);
    const remedy = [
      pins.length > 0 && `--unpin ${pins.join(',')}`,
      allowRecreate && !plan.options.allowRecreate && '--allow-recreate',
    ]
      .filter(Boolean)
      .join(' ');
    if (!mayTry || !isSmall) return { remedy, saving: undefined };
    const { snapshot } = withUnpinned(cluster, pins);
    const { cost } = await embedded.plan({
      snapshot,
      options: { ...options, allowRecreate, workLimit: Math.min(TRIAL.workLimit, plan.options.workLimit) },
    });
    const saving = money(plan.cost.after) - money(cost.after);
    return { remedy, saving: saving > 0n ? saving : 0n };
  };

  const recreating = held.has('recreate') ? await trial([], true) : undefined;
  /** A pin gets no credit where --allow-recreate alone saves as much. */
  const unpinning = async (pins: readonly PolicyPin[]): ReturnType<typeof trial> => {
    const { remedy, saving } = await trial(pins, false);
    const isNeedless =
      saving !== undefined && needsRecreate(cluster, pins) && saving <= (recreating?.saving ?? 0n);
    return { remedy, saving: isNeedless ? 0n : saving };
  };

  const largest: Blocker[] = [];
  for (const blocker of ranked.slice(0, 3)) {
    const { cause } = blocker;
    const pins = liftable.filter((pin) => pin === cause);
    if (cause === 'recreate') largest.push({ ...blocker, ...recreating });
    else if (pins.length > 0) largest.push({ ...blocker, ...(await unpinning(pins)) });
    else largest.push(blocker);
  }
  const { remedy = '', saving = 0n } =
    liftable.length + Number(held.has('recreate')) > 1 ? await trial(liftable, held.has('recreate')) : {};
  return {
    price,
    largest,
    combined:
      largest.some((one) => (one.saving ?? 0n) >= saving) || saving === 0n ? undefined : { remedy, saving },
  };
}

function needsRecreate({ snapshot, immovable }: Seen, pins: readonly string[]): boolean {
  const freed = new Set(
    immovable.filter(({ reason }) => pins.includes(reason)).map(({ workload }) => workload),
  );
  return snapshot.workloads.some(
    (workload) => workload.mode === 'recreate' && freed.has(workloadKey(workload)),
  );
}
