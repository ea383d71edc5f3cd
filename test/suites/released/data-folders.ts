import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, vi } from 'vitest';
import { startServer } from '../../../server/server.ts';
import type { Location } from '../../../server/storage.ts';
import { solverPool } from '../../unit/server/shared-pool.ts';
import { ask } from './inputs.ts';
import { RELEASES } from './releases.ts';
import { expectStoredFacts } from './stored-facts.ts';

/** The folders that `restow serve` left when it was killed, and its last responses. Never regenerate them. */
export const DATA_FOLDERS = RELEASES.slice(1).map(({ commit, number }) => [
  commit,
  number === 2 ? 'serve-data' : `serve-data-${number}`,
]);

const read = (folder: string, file: string) => readFileSync(join(import.meta.dirname, folder, file));

/** @returns a data folder that lasts as long as the test */
export function unpack(folder: string): string {
  const data = mkdtempSync(join(tmpdir(), 'restow-released-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  for (const file of ['restow.sqlite', 'restow.sqlite-wal'])
    writeFileSync(join(data, file), gunzipSync(read(folder, `${file}.gz`)));
  return data;
}

/** Expects a server to give the release's responses, to approve its open plan and to finish its open job. */
export async function expectReleasedAnswers(
  folder: string,
  location: Location,
  hasAllReports = true,
): Promise<void> {
  const released: {
    at: string;
    key: string;
    openJob?: string;
    agentLimits?: { options: object; recentlyMoved: string[] };
    responses: Record<string, object>;
  } = JSON.parse(read(folder, 'responses.json').toString());
  // Retention and the age of plans depend on the date.
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(released.at) });
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    ...location,
    threads: 1,
    solverPool,
    env: { KEYS: 'on' },
    log: () => {},
  });
  onTestFinished(async () => {
    vi.useRealTimers();
    await server.close();
  });
  const headers = {
    Authorization: `Bearer ${released.key}`,
    'Content-Type': 'application/json',
  };
  for (const [path, body] of Object.entries(released.responses))
    expect(await (await fetch(server.url + path, { headers })).json(), path).toMatchObject(body);
  await expectStoredFacts(folder, server.url, headers, hasAllReports);
  const open = Object.keys(released.responses).find((path) => path.includes('/boutique/plans/'));
  const approved = await fetch(`${server.url}${open}/approve`, { method: 'POST', headers, body: '{}' });
  expect(await approved.json()).toMatchObject({ state: 'approved' });
  if (!released.openJob) return;
  vi.setSystemTime(Date.parse(released.at) + 60_000);
  const job = async () => (await fetch(`${server.url}/v1/jobs/${released.openJob}`, { headers })).json();
  await expect.poll(job, { timeout: 100_000, interval: 100 }).toMatchObject({ state: 'succeeded' });
  if (!released.agentLimits) return;
  // No route returns an agent's limits, so a new plan has to show them.
  const plans = `${server.url}/v1/deployments/boutique/plans`;
  const { id } = await ask('POST', plans, { options: { workLimit: 1000 } }, headers);
  const { options, recentlyMoved } = released.agentLimits;
  await expect
    .poll(() => ask('GET', `${plans}/${id}`, undefined, headers), { timeout: 100_000 })
    .toMatchObject({ plan: { options: { ...options, exclude: { workloads: recentlyMoved } } } });
}
