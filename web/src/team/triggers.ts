import { type DeploymentPlan, paginate } from '../../../sdk/typescript/src/index.ts';
import { api } from '../api/session.ts';

const MAX_SCANNED = 500;
/** An alert is stored together with its plan, but their timestamps may differ slightly. */
const SLACK_MS = 60_000;

/** The head of a list that is sorted newest first. */
async function since<T extends { createdAt: string }>(time: number, items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items)
    if (Date.parse(item.createdAt) < time || found.push(item) >= MAX_SCANNED) break;
  return found;
}

/** The alerts and missed latency targets that asked for these plans, by plan ID. */
export async function triggersOf(
  name: string,
  plans: readonly DeploymentPlan[],
): Promise<Map<string, string[]>> {
  if (plans.length === 0) return new Map();
  const oldest = Math.min(...plans.map(({ createdAt }) => Date.parse(createdAt))) - SLACK_MS;
  const found: { job?: string; text: string }[] = [];
  for await (const { id, deployment, source } of paginate((query) => api().listWebhookEndpoints({ query }))) {
    if (deployment !== name) continue;
    const alerts = await since(
      oldest,
      paginate((query) => api().listWebhookDeliveries({ path: { id }, query: { ...query, limit: '100' } })),
    );
    found.push(...alerts.reverse().map(({ job, summary }) => ({ job, text: `${summary} (${source})` })));
  }
  for (const { plan, missed } of await since(
    oldest,
    paginate((query) => api().listDecisions({ path: { name }, query })),
  ))
    found.push({
      job: plan.job,
      text: `Missed latency target: ${missed.map((target) => target.name).join(', ')}`,
    });
  return new Map(
    plans.map((plan) => [
      plan.id,
      [...new Set(found.filter(({ job }) => job === plan.job).map(({ text }) => text))],
    ]),
  );
}
