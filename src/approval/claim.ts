/** Decides what the claim of an approved plan covers, for every executor alike. */

import { stillHolds } from '../later-checks/later-check.ts';
import { scopeOf } from '../later-checks/run-scope.ts';
import { movesOf } from '../later-checks/slot-check.ts';
import { formatMoney, money } from '../model/decimal.ts';
import type { Options } from '../model/options.ts';
import { limitsAmong } from '../model/request/agent-limits.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { StoredOptions } from '../planning/stored-options.ts';
import { mayHaveRun, type StoredDeploymentPlan } from '../store/deployment-plans.ts';
import { complianceOf } from '../store/deployment-targets.ts';
import { latestSnapshot, snapshotById, storedOptions } from '../store/deployments.ts';
import { optionDatesOf } from '../store/option-dates.ts';
import type { TenantStore } from '../store/tenant-store.ts';
import { coverageOf } from './coverage.ts';
import { rentOf, whyRentRose } from './offers.ts';
import { protectedChanges, withWoken } from './protected.ts';
import { repricedSaving, savesOnly, whyFallen } from './saving.ts';
import {
  agentRepairs,
  asPermitted,
  atTodaysOffers,
  type Judged,
  judgeForPerson,
  judgeStored,
  minimumSavingOf,
  NO_MOVES,
  planOf,
  whyWithdrawn,
} from './stored.ts';
import { type ClaimTerms, underLimits } from './terms.ts';
import type { Verdict } from './verdict.ts';

/** It has terms unless it has an objection. */
export interface ClaimVerdict extends Verdict {
  readonly terms?: ClaimTerms;
}

/** @param repairs what the claimant declares. By default, what the deployment's agent has declared. */
export async function judgeClaim(
  store: TenantStore,
  found: Judged,
  repairs?: boolean,
): Promise<ClaimVerdict> {
  const withdrawn = await whyWithdrawn(store, found);
  const verdict = withdrawn
    ? { holds: false, objection: withdrawn }
    : await judgeStored(store, found, repairs);
  if (verdict.objection) return verdict;
  const fallen = await whyPricedWorse(store, found);
  if (fallen) return { ...verdict, objection: fallen };
  const latest = asPermitted(await latestSnapshot(store, found), found.plan);
  const terms = await termsOf(store, found, latest);
  if (!terms) return NO_MOVES;
  return (await refusedByOptions(store, found, terms, latest, repairs)) ?? { ...verdict, terms };
}

/** Whether a person may approve the plan. One that cannot start under today's options would only lapse at its claim. */
export async function judgeApproval(store: TenantStore, found: Judged): Promise<Verdict> {
  const verdict = await judgeForPerson(store, found);
  if (verdict.objection) return verdict;
  const changed = await limitsSince(store, found, await storedOptions(store, found.deployment));
  if (Object.keys(changed).length === 0) return verdict;
  const latest = asPermitted(await latestSnapshot(store, found), found.plan);
  const terms = await termsOf(store, found, latest);
  return terms ? ((await refusedByOptions(store, found, terms, latest)) ?? verdict) : NO_MOVES;
}

async function refusedByOptions(
  store: TenantStore,
  found: Judged,
  { plan, changedOptions }: ClaimTerms,
  latest: Snapshot,
  repairs?: boolean,
): Promise<Verdict | undefined> {
  const broken = protectedChanges(
    changedOptions,
    latest,
    movesOf(plan.slots),
    scopeOf(plan, latest),
    'options',
  );
  if (Object.keys(changedOptions).length > 0 && !(repairs ?? (await agentRepairs(store, found)))) {
    const check = stillHolds(latest, plan);
    broken.push(...('errors' in check ? check.errors : check.violations).map(({ message }) => message));
  }
  return broken.length > 0
    ? { holds: false, objection: `the deployment's options have changed: ${broken[0]}` }
    : undefined;
}

/** @returns undefined if the plan's moves are no longer stored */
export async function termsOf(
  store: TenantStore,
  found: Judged,
  latest: Snapshot,
): Promise<ClaimTerms | undefined> {
  const approved = await planOf(store, found, found.plan.id);
  if (!approved) return undefined;
  const stored = await storedOptions(store, found.deployment);
  const changedOptions = await limitsSince(store, found, stored);
  return {
    plan: withWoken(underLimits(approved, changedOptions, latest), stored.exclude, latest),
    changedOptions,
    restarts: coverageOf(approved, latest).restarts,
    compliance: await complianceOf(store, found.deployment.id),
    minimumSaving: minimumSavingOf(found),
  };
}

/** The amounts that an approval of this plan stores. */
export async function amountsToApprove(
  store: TenantStore,
  found: Judged,
): Promise<Pick<StoredDeploymentPlan, 'approvedSaving' | 'approvedRent'>> {
  const priced = await pricedNow(store, found);
  return {
    approvedSaving: priced?.saving === undefined ? null : formatMoney(priced.saving),
    approvedRent: priced ? formatMoney(priced.rent) : null,
  };
}

/** A run that has begun is not judged again, because its own work changes the cluster. */
async function whyPricedWorse(store: TenantStore, found: Judged): Promise<string | undefined> {
  const { approvedSaving, approvedRent, snapshot, plannedOptions } = found.plan;
  const isAsPlanned = snapshot === found.snapshot.id && plannedOptions === (found.deployment.options ?? '');
  const priced = !mayHaveRun(found.plan) && !isAsPlanned && (await pricedNow(store, found));
  if (!priced) return undefined;
  const { saving, rent, plannedRent, currency } = priced;
  const fallen =
    approvedSaving !== null && saving !== undefined && whyFallen(approvedSaving, saving, currency);
  return fallen || whyRentRose(approvedRent === null ? plannedRent : money(approvedRent), rent, currency);
}

interface Priced {
  /** Undefined unless a saving is the plan's purpose. */
  readonly saving?: bigint;
  readonly rent: bigint;
  readonly plannedRent: bigint;
  readonly currency: string;
}

/** @returns undefined if the plan's moves are no longer stored */
async function pricedNow(store: TenantStore, found: Judged): Promise<Priced | undefined> {
  const { deployment } = found;
  const stored = await planOf(store, found, found.plan.id);
  if (!stored) return undefined;
  const { currency } = stored.cost;
  if (!savesOnly(stored) && !stored.options.openable) return { rent: 0n, plannedRent: 0n, currency };
  // Only one snapshot's workloads are in memory at a time.
  const latest = await latestSnapshot(store, found).then(({ workloads: _, ...rest }) => rest);
  const isPlanned = found.plan.snapshot === found.snapshot.id;
  const plan = await atTodaysOffers(store, found, stored, isPlanned ? undefined : latest);
  const rents = { rent: rentOf(plan), plannedRent: rentOf(stored), currency };
  const snapshot = savesOnly(plan) && (await snapshotById(store, deployment.id, found.plan.snapshot));
  if (!snapshot) return rents;
  const planned = await latestSnapshot(store, { deployment, snapshot });
  return { ...rents, saving: repricedSaving(plan, planned, latest) };
}

/** The deployment's limits that were set after the plan was made. Its request may have overridden earlier ones on purpose. */
async function limitsSince(
  store: TenantStore,
  { deployment, plan }: Judged,
  { permitted: _, ...options }: StoredOptions,
): Promise<Options> {
  if (!deployment.options) return {};
  const dates = await optionDatesOf(store, deployment);
  return Object.fromEntries(
    Object.entries(limitsAmong(options)).filter(([name]) => (dates[name] ?? 0) > plan.createdAt),
  );
}
