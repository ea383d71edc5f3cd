/** Checks a deployment's plan against the safeguards that its request has changed. */
import { brokenGuards } from '../approval/loosened.ts';
import type { Options } from '../model/options.ts';
import { parseStoredPlan } from '../model/upgrade/plan.ts';
import { planOfJob, setLoosened } from '../store/deployment-plans.ts';
import { deploymentByName, latestSnapshot, snapshotById } from '../store/deployments.ts';
import { jobText, type StoredJob } from '../store/jobs.ts';
import type { Statement, TenantStore } from '../store/tenant-store.ts';
import { readTexts } from '../store/texts.ts';

/**
 * Statements for the batch that ends the job. Without them, every changed safeguard counts as broken.
 * @param options those of the job's request
 * @param json the plan, unless an earlier step has stored it
 */
export async function narrowLoosened(
  store: TenantStore,
  job: StoredJob,
  options: Options,
  json: string | undefined,
): Promise<Statement[]> {
  // If this check has exhausted the memory twice, the job must still end.
  const record = job.deployment && job.attempts <= 2 ? await planOfJob(store, job.id) : undefined;
  const known =
    record?.loosened && job.deployment ? await deploymentByName(store, job.deployment) : undefined;
  const planned = record && known && (await snapshotById(store, record.deployment, record.snapshot));
  if (!record?.loosened || !known || !planned) return [];
  const [standing, stated] = await readTexts(
    store,
    { job: job.id, kind: 'safeguards' },
    { job: job.id, kind: 'stated' },
  );
  const text = json ?? (await jobText(store, job.id, 'plan'));
  if (!standing || !text) return [];
  const asked = {
    snapshot: await latestSnapshot(store, { ...known, snapshot: planned }),
    options: stated ? JSON.parse(stated) : options,
  };
  const broken = brokenGuards(
    parseStoredPlan(text),
    asked,
    JSON.parse(standing),
    JSON.parse(record.loosened),
    options,
  );
  return [setLoosened(store, record.id, broken)];
}
