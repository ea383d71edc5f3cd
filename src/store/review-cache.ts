/** The results behind a plan's review, each with a digest of its inputs. They are a text that is deleted with the plan's. */
import { sha256 } from '../model/canonical.ts';
import type { StoredDeploymentPlan } from './deployment-plans.ts';
import { databaseFault } from './fault.ts';
import type { TenantStore } from './tenant-store.ts';
import { deleteText, insertText, readTexts } from './texts.ts';

/** A review's text has the plan's ID and this suffix as its key. */
export const REVIEW_SUFFIX = ' review';

/** Computes a result, unless it has been computed from equal inputs. The result must survive JSON. */
export type Cached = <Result>(
  name: string,
  inputs: unknown,
  compute: () => Promise<Result>,
) => Promise<Result>;

/** Runs a review with its stored results, and stores those that it had to compute. */
export async function withReviewCache<Review>(
  store: TenantStore,
  { id, deployment }: StoredDeploymentPlan,
  review: (cached: Cached) => Promise<Review>,
): Promise<Review> {
  const address = { deployment, key: id + REVIEW_SUFFIX };
  const [json] = await readTexts(store, address);
  const entries: Record<string, { digest: string; result: unknown }> = JSON.parse(json ?? '{}');
  let hasChanged = false;
  const answer = await review(
    async <Result>(name: string, inputs: unknown, compute: () => Promise<Result>) => {
      const digest = await sha256(JSON.stringify(inputs));
      if (entries[name]?.digest !== digest) {
        entries[name] = { digest, result: await compute() };
        hasChanged = true;
      }
      return entries[name].result as Result;
    },
  );
  if (hasChanged)
    await store.db
      .batch([deleteText(store, address), ...insertText(store, address, JSON.stringify(entries))])
      .catch((error) => {
        // A review must also work on a full disk, and while its deployment is being deleted.
        if (databaseFault(error) === null) throw error;
      });
  return answer;
}
