/** Checks what `record-facts.ts` has stored, on a server of today. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { slowZoneSnapshot } from '../../generate/slow-zone.ts';
import { ask } from './inputs.ts';

/** The fields of responses that no conversion of a stored form may change. */
const LASTING = new Set(
  'state approvedBy approvalReason approver approvable objection coverage claim best items monthlySaving nodesToRemove'.split(
    ' ',
  ),
);

/**
 * Does nothing for the releases that recorded no facts.
 * @param hasAllReports whether to open the report of every plan, or only the first. A report solves its steps anew.
 */
export async function expectStoredFacts(
  folder: string,
  url: string,
  headers: Record<string, string>,
  hasAllReports: boolean,
): Promise<void> {
  const file = join(import.meta.dirname, folder, 'facts.json.gz');
  if (!existsSync(file)) return;
  const released: Record<string, Record<string, unknown>> = JSON.parse(
    gunzipSync(readFileSync(file)).toString(),
  );
  const send = (method: string, path: string, body?: object) => ask(method, url + path, body, headers);
  const leftOut = hasAllReports
    ? []
    : Object.keys(released)
        .filter((path) => path.endsWith('/report'))
        .slice(1);
  for (const [path, body] of Object.entries(released).filter(([each]) => !leftOut.includes(each))) {
    const answer = await send('GET', path);
    // The total of a saving grows with time.
    const lasting = Object.entries(body).filter(([key]) => LASTING.has(key) && !path.endsWith('/savings'));
    expect(answer, path).toMatchObject(Object.fromEntries(lasting));
    if (body['best']) expect(answer.best, path).toEqual(body['best']);
    if (path.endsWith('/review')) expect(answer.objection, path).toBeUndefined();
  }
  // A plan's digest was computed before its snapshot had facts.
  for (const path of Object.keys(released).filter((each) => each.endsWith('/input'))) {
    const { plan } = await send('GET', path.replace(/\/input$/, ''));
    const { snapshot } = released[path];
    expect((await send('POST', '/v1/checks', { snapshot, plan })).violations, path).toEqual([]);
  }
  expect(await send('GET', '/v1/deployments/applied/savings')).toMatchObject({
    realized: { billBefore: '1.344', billNow: '0.576', perHour: '0.768' },
  });

  const approved = Object.keys(released).filter((path) => released[path]['state'] === 'approved');
  expect(approved).toHaveLength(7);
  for (const path of approved)
    expect(await send('POST', `${path}/claims`, { seconds: 60 }), path).toMatchObject({
      state: 'claimed',
      approvedBy: 'person',
    });

  const upload = (name: string, clusterId: string) =>
    send('PUT', `/v1/deployments/${name}/snapshot`, { ...slowZoneSnapshot(), clusterId });
  await expect(upload('first', 'cluster-3')).rejects.toThrow('bound to the cluster cluster-1');
  await expect(upload('named', 'cluster-1')).rejects.toThrow('bound to the cluster cluster-2');
  await upload('first', 'cluster-1');
  await upload('any', 'cluster-3');
}
