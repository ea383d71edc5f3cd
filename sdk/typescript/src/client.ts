import { JobFailedError } from './errors.ts';
import { createClient } from './generated/client/index.ts';
import { Operations } from './generated/sdk.gen.ts';
import type { Job, JobMetadata, Plan, PlanRequest } from './generated/types.gen.ts';
import { createTransport, sleep, type TransportOptions } from './transport.ts';

export interface RestowOptions extends TransportOptions {
  /** Default: `RESTOW_URL`, then the page's origin in a browser, then http://127.0.0.1:8787. */
  url?: string | undefined;
  /** Default: `RESTOW_KEY`. */
  key?: string | undefined;
}

export interface WaitOptions {
  /** Called whenever the job's state, work or best plan changes. */
  onProgress?: (job: JobMetadata) => void;
  /** Ends the wait. The job keeps running until you call `stopJob`. */
  signal?: AbortSignal | null;
}

/** The Restow API, with one method per `operationId`. Failures throw `RestowError` or `ConnectionError`. */
export class Restow extends Operations {
  constructor({ url, key, ...transport }: RestowOptions = {}) {
    const env = (globalThis as { process?: { env?: Record<string, string | undefined> } }).process?.env ?? {};
    const baseUrl = url || env['RESTOW_URL'] || globalThis.location?.origin || 'http://127.0.0.1:8787';
    const token = (key ?? env['RESTOW_KEY'])?.trim();
    // Checked here, because the error of `Headers` would quote the key.
    if (token && !/^[!-~]+$/.test(token)) throw new TypeError('The API key contains invalid characters.');
    // Not the generated `auth` option: that would also put the key into the `ticket` query parameter.
    const headers = token ? { Authorization: `Bearer ${token}` } : {};
    super({
      client: createClient({ baseUrl, headers, throwOnError: true, fetch: createTransport(transport) }),
    });
  }

  /** Plans as a job and returns the final plan. @throws JobFailedError */
  async plan(request: PlanRequest, options: WaitOptions = {}): Promise<Plan> {
    const { data } = await this.createJob({ body: request, signal: options.signal ?? null });
    const job = await this.waitForJob(data.id, options);
    if (!job.plan) throw new JobFailedError(job);
    return job.plan;
  }

  /** Polls until a job has succeeded, stopped or failed, and returns it with its best plan. */
  async waitForJob(id: string, { onProgress, signal = null }: WaitOptions = {}): Promise<Job> {
    let last = '';
    for (let pause = 100; ; pause = Math.min(1_000, pause * 1.5)) {
      const { data: job } = await this.getJobMetadata({ path: { id }, signal });
      const current = JSON.stringify(job);
      if (current !== last) onProgress?.(job);
      last = current;
      if (job.endedAt) return (await this.getJob({ path: { id }, signal })).data;
      await sleep(pause, signal);
    }
  }
}

/** Yields the items of all pages: `paginate((query) => restow.listJobs({ query }))`. */
export async function* paginate<Item>(
  list: (query: { cursor?: string }) => Promise<{ data: { items: Item[]; next?: string } }>,
): AsyncGenerator<Item> {
  let cursor: string | undefined;
  do {
    const { data } = await list(cursor ? { cursor } : {});
    yield* data.items;
    cursor = data.next;
  } while (cursor);
}
