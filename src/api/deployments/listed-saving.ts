/**
 * The possible saving in the list of deployments. It is the figure of a plan's review, found by the cleanup or when the
 * list is first read after a change, so that neither uploads nor scrapes of the metrics pay for it.
 */

import { judgeApproval, judgeClaim } from '../../approval/claim.ts';
import { type Judged, planOf, whyWithdrawn } from '../../approval/stored.ts';
import type { Verdict } from '../../approval/verdict.ts';
import type { Best } from '../../jobs/progress.ts';
import { keepsAllNodes } from '../../model/options/goals.ts';
import { withBill } from '../../model/upgrade/plan.ts';
import { usesEstimates } from '../../planning/report/estimates.ts';
import { SOLVER_VERSION } from '../../solver/version.ts';
import {
  type OverviewRow,
  outdatedVerdicts,
  setListedSaving,
  verdictKey,
} from '../../store/deployment-overview.ts';
import { plansById, type StoredDeploymentPlan, stateNow } from '../../store/deployment-plans.ts';
import {
  deploymentByName,
  deploymentText,
  type KnownDeployment,
  latestSnapshot,
} from '../../store/deployments.ts';
import { databaseFault } from '../../store/fault.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import { latestBill } from './stored-bills.ts';

interface Figures extends Pick<Verdict, 'saving' | 'needsRepair'> {
  readonly isRefused: boolean;
  /** Whether the plan opens nodes at estimated prices. */
  readonly isEstimated?: boolean | undefined;
  /** That of the judged snapshot. Default: that of the plan. */
  readonly currency?: string | undefined;
}

/** A plan's verdict, as its row stores it. */
interface ListedSaving extends Figures {
  /** What the verdict rests on, beginning with the snapshot's ID. */
  readonly inputs: readonly unknown[];
  /** A `verdictKey`. Absent for a claim, and in releases up to 0.18. */
  readonly key?: string | undefined;
  readonly at: number;
}

export interface PossibleSaving {
  readonly perHour?: string | undefined;
  readonly needsRepair?: boolean | undefined;
  readonly isEstimated?: boolean | undefined;
  /** -1 if the newest plan is counted as waiting but cannot be approved, and 1 if it needs a new approval. */
  readonly moreWaiting?: number;
}

/** One request or cleanup judges plans on this many replicas in all, which takes a few seconds. The next request goes on. */
const MAX_JUDGED_REPLICAS = 100_000;
/** A verdict takes about 20 queries, and a Worker's request may make 1,000. So it counts as at least this many replicas. */
const MIN_JUDGED_REPLICAS = 5_000;
/** Verdicts also depend on a plan's age, and on whether an agent has come or gone. */
const VALID_MS = 3_600_000;

export function listedSaving(
  inputs: readonly unknown[],
  at: number,
  { saving, needsRepair, objection }: Verdict,
  more: Pick<ListedSaving, 'key' | 'currency' | 'isEstimated'> = {},
): string {
  return JSON.stringify({
    ...more,
    inputs,
    at,
    saving,
    needsRepair,
    isRefused: objection !== undefined,
  } satisfies ListedSaving);
}

function costOf(replicas: number): number {
  return Math.max(MIN_JUDGED_REPLICAS, replicas);
}

/** A plan whose verdict the cleanup renews. */
export interface DueVerdict {
  readonly tenant: string;
  readonly deployment: string;
  readonly plan: string;
}

/** The plans of all tenants that were judged longest ago, as far as one budget reaches. */
export async function dueVerdicts(db: D1Database, now: number): Promise<DueVerdict[]> {
  const outdated = await outdatedVerdicts(db, now, now - VALID_MS, MAX_JUDGED_REPLICAS / MIN_JUDGED_REPLICAS);
  let left = MAX_JUDGED_REPLICAS;
  return outdated.filter(({ replicas }) => {
    const isWithin = left > 0;
    left -= costOf(replicas);
    return isWithin;
  });
}

export async function renewVerdict(store: TenantStore, due: DueVerdict, now: number): Promise<void> {
  const [known, [plan]] = [await deploymentByName(store, due.deployment), await plansById(store, [due.plan])];
  if (known && plan?.deployment === known.deployment.id) await judge(store, known, plan, now);
}

/** Judges a plan as its review does, and stores the verdict. */
async function judge(
  store: TenantStore,
  known: KnownDeployment,
  plan: StoredDeploymentPlan,
  now: number,
): Promise<ListedSaving> {
  const { deployment } = known;
  const found = { ...known, plan, now };
  const state = stateNow(plan, deployment, now);
  const isApproved = state === 'approved' && !(await whyWithdrawn(store, found));
  const verdict = await (isApproved ? judgeClaim : judgeApproval)(store, found);
  const json = listedSaving([deployment.snapshot, state, SOLVER_VERSION], now, verdict, {
    key: verdictKey(deployment, plan),
    currency: (await latestBill(store, known))?.currency,
    isEstimated: (await opensAtEstimates(store, found)) || undefined,
  });
  await store.db.batch([setListedSaving(store, plan, json)]).catch((error) => {
    // The list must also work on a full disk.
    if (databaseFault(error) === null) throw error;
  });
  return JSON.parse(json);
}

/** A summary does not list the new nodes, but they raise its peak price. */
function mayOpenNodes(plan: StoredDeploymentPlan): boolean {
  const { peak, before } = summaryOf(plan).cost;
  return Number(peak) > Number(before);
}

async function opensAtEstimates(store: TenantStore, found: Judged): Promise<boolean> {
  if (!mayOpenNodes(found.plan)) return false;
  const plan = await planOf(store, found, found.plan.id);
  if (!plan?.opened?.length) return false;
  return usesEstimates({
    request: { snapshot: await latestSnapshot(store, found), options: plan.options },
    plan,
  });
}

/** Finds the possible savings for one request. */
export class PossibleSavings {
  readonly #store: TenantStore;
  readonly #now: number;
  /** The newest solved plans, by deployment. */
  readonly #newest: ReadonlyMap<string, StoredDeploymentPlan>;
  /** If not, an outdated verdict stands, or else the plan's own saving. */
  readonly #judges: boolean;
  #replicasLeft = MAX_JUDGED_REPLICAS;

  private constructor(
    store: TenantStore,
    now: number,
    newest: readonly StoredDeploymentPlan[],
    judges: boolean,
  ) {
    this.#judges = judges;
    this.#store = store;
    this.#now = now;
    this.#newest = new Map(newest.map((plan) => [plan.deployment, plan]));
  }

  static async read(
    store: TenantStore,
    rows: readonly OverviewRow[],
    now: number,
    judges: boolean,
  ): Promise<PossibleSavings> {
    return new PossibleSavings(
      store,
      now,
      await plansById(
        store,
        rows.flatMap(({ planId }) => planId ?? []),
      ),
      judges,
    );
  }

  /** The deployments in the order in which their newest plans were last judged. */
  oldestFirst(rows: readonly OverviewRow[]): OverviewRow[] {
    const times = new Map(rows.map(({ id }) => [id, storedOf(this.#newest.get(id))?.at ?? 0]));
    return rows.toSorted((a, b) => (times.get(a.id) ?? 0) - (times.get(b.id) ?? 0));
  }

  /** That of the newest plan if it can still be approved or run, or else that of an approved one. */
  async of(row: OverviewRow, currency: string): Promise<PossibleSaving> {
    const newest = this.#newest.get(row.id);
    if (!newest) return {};
    const verdict = await this.#verdict(row, newest);
    const isCounted =
      newest.state === 'proposed' && !newest.isObsolete && summaryOf(newest).objective.moves > 0;
    const isLapsed = stateNow(newest, row, this.#now) === 'lapsed' && verdict?.isRefused === false;
    const moreWaiting = Number(isLapsed) - Number(isCounted && verdict?.isRefused === true);
    const found = await this.#shown(newest, verdict, currency);
    if (found || !row.approvedPlan) return { ...found, moreWaiting };
    const [approved] = await plansById(this.#store, [row.approvedPlan]);
    const other = approved && (await this.#shown(approved, await this.#verdict(row, approved), currency));
    return { ...other, moreWaiting };
  }

  /** Undefined unless the plan is one for a saving. */
  async #shown(
    plan: StoredDeploymentPlan,
    verdict: Figures | undefined,
    currency: string,
  ): Promise<PossibleSaving | undefined> {
    const { saving, needsRepair, isRefused, isEstimated } = verdict ?? {};
    const { cost, objective } = summaryOf(plan);
    if (
      isRefused ||
      saving === undefined ||
      saving.startsWith('-') ||
      (verdict?.currency ?? cost.currency) !== currency
    )
      return undefined;
    // A summary lacks the options. The whole plan is read only where money does not come first.
    if (['weighted', 'price'].includes(objective.levels[0].name))
      return { perHour: saving, needsRepair, isEstimated };
    const json = await deploymentText(this.#store, plan.deployment, plan.id);
    return json && !keepsAllNodes(JSON.parse(json).options)
      ? { perHour: saving, needsRepair, isEstimated }
      : undefined;
  }

  async #verdict(row: OverviewRow, plan: StoredDeploymentPlan): Promise<Figures | undefined> {
    const state = stateNow(plan, row, this.#now);
    if (!['proposed', 'lapsed', 'approved', 'claimed'].includes(state)) return undefined;
    const own = { saving: summaryOf(plan).bill.whole.saved, isRefused: false };
    // Other options may offer the new nodes at other prices.
    const isAsPlanned =
      plan.snapshot === row.snapshot && (state === 'claimed' || !hasOtherOptions(plan, row));
    // Only a verdict knows whether the prices of new nodes are estimates.
    if (isAsPlanned && !mayOpenNodes(plan)) return own;
    const judged = await this.#judged(row, plan, state, own);
    return isAsPlanned ? { ...own, isEstimated: judged?.isEstimated } : judged;
  }

  async #judged(
    row: OverviewRow,
    plan: StoredDeploymentPlan,
    state: string,
    own: Figures,
  ): Promise<Figures | undefined> {
    const [store, now, stored] = [this.#store, this.#now, storedOf(plan)];
    // A run is not judged again. After an upload, the bill shows a part of its saving.
    if (state === 'claimed') return stored?.inputs[0] === row.snapshot ? stored : undefined;
    if (!this.#judges) return stored ?? own;
    const isCurrent =
      stored?.key === verdictKey(row, plan) &&
      now - stored.at < VALID_MS &&
      stored.inputs.join() === [row.snapshot, state, SOLVER_VERSION].join();
    const known = !isCurrent && this.#replicasLeft > 0 && (await deploymentByName(store, row.name));
    if (!known) return stored;
    this.#replicasLeft -= costOf(known.snapshot.replicas);
    return judge(store, known, plan, now);
  }
}

/** Plans of earlier releases do not say which options they were made under. */
export function hasOtherOptions(
  { plannedOptions }: StoredDeploymentPlan,
  { options }: Pick<OverviewRow, 'options'>,
): boolean {
  return plannedOptions !== null && plannedOptions !== (options ?? '');
}

function summaryOf({ summary }: StoredDeploymentPlan): ReturnType<typeof withBill<Best>> {
  return withBill<Best>(JSON.parse(summary ?? '{}'));
}

function storedOf(plan: StoredDeploymentPlan | undefined): ListedSaving | undefined {
  return plan?.listedSaving ? JSON.parse(plan.listedSaving) : undefined;
}
