/** Open pages follow runs, outages and revoked keys. Calls to the API stand in for the executor. */
import assert from 'node:assert/strict';
import { audit, button, type Cases, region, see } from './harness.ts';
import { open, planShop, proposeShop, uploadShop } from './shop.ts';
import { call } from './team.ts';

async function claimed(name: string, seconds: number) {
  const path = await proposeShop(name);
  await call('POST', `${path}/approve`, { reason: 'Change 42' });
  await call('POST', `${path}/claims`, { seconds, reason: 'Slot 1 of 1: moving web.' });
  return path;
}

function moveAll({ workloads }) {
  for (const workload of workloads.slice(0, 2)) workload.replicas = { 'fra-1': 1 };
}

export const runs: Cases = {
  async 'runs: an executor that dies leaves an interrupted run, and the open page follows the saving'(page) {
    const path = await claimed('dying', 10);
    await open(page, path);
    await see(region(page, 'Decision'), /^Interrupted.*moving web.*stopped reporting/);
    assert.doesNotMatch(await region(page, 'Decision').textContent(), /Waiting for the agent/);

    await call('POST', `${path}/claims`, { seconds: 600 });
    await page.getByRole('link', { name: 'dying' }).click();
    await see(region(page, 'Approved or running'), 'Applying');
    await call('POST', `${path}/claims/2/end`, { result: 'applied' });
    await uploadShop('dying', moveAll);
    await see(region(page, 'History'), 'Applied');
    await see(region(page, 'Change in the bill'), /584.00 → 584.00.*An emptied node is billed until/);
    await uploadShop('dying', (snapshot) => {
      moveAll(snapshot);
      snapshot.nodes.pop();
    });
    await see(region(page, 'Change in the bill'), '584.00 → 292.00');
    await see(region(page, 'Bill').locator('.mark'), 'Plan applied on');
    assert.equal(await region(page, 'Bill').locator('.mark').count(), 1);
    await audit(page, 'applied');
  },

  async 'runs: the list shows a run, and a rejection without an answer waits for another click'(page) {
    const path = await claimed('stopped', 600);
    await call('POST', `${await planShop('stopped', { maxMoves: 5 })}/reject`, {});
    await open(page, 'deployments');
    const row = page.getByRole('row').filter({ hasText: 'stopped' });
    await see(row, /Applying.*Rejected/);
    assert.equal(await row.locator('[data-title="Planned saving"]').textContent(), '–');

    await row.getByRole('link', { name: 'Applying' }).click();
    await see(region(page, 'Decision'), /moving web.*was approved by “.+”: Change 42/);
    await button(page, 'Reject').click();
    await page.route('**/reject', (route) => route.abort('connectionreset'));
    await button(page, 'Stop the run').click();
    await see(region(page, 'Decision'), 'The result of the rejection is unknown');
    assert.equal((await call('GET', path)).state, 'claimed');
    await page.unrouteAll();
    assert.equal(await button(page, 'Try again').count(), 0);
    await button(page, 'Reject').click();
    await button(page, 'Stop the run').click();
    await see(region(page, 'Decision'), /^Rejected.*after its run had begun.*was rejected by “\w/);
    await uploadShop('stopped');
    await see(region(page, 'Decision'), '0 of 2 planned moves made');
    await uploadShop('stopped', ({ workloads }) => {
      workloads[1].replicas = { 'fra-1': 1 };
    });
    await see(region(page, 'Decision'), '1 of 2 planned moves made');
    await uploadShop('stopped', moveAll);
    await see(region(page, 'Decision'), /All moves were made.*2 of 2/);
  },

  async 'runs: an outage, a server that hangs and a revoked key each get one card'(page) {
    await uploadShop('outage');
    const path = await planShop('outage', { evacuate: { nodes: ['fra-1'] } });
    const { id, key } = await call('POST', 'keys', { name: 'viewer', scopes: ['read'] });
    await page.clock.install();
    await open(page, path, key);
    await see(region(page, 'Decision'), 'Cannot be done');
    const alerts = page.getByRole('alert');
    // The plan and its review are polled apart, so by the second round both have failed.
    const twoRounds = async () => {
      for (const _ of [1, 2])
        await page.waitForEvent('requestfailed', (request) => request.url().endsWith('/outage'));
      for (const _ of [1, 2])
        await page.waitForEvent('requestfailed', (request) => request.url().endsWith(path));
    };
    await page.route('**/v1/**', (route) => route.abort('connectionreset'));
    await twoRounds();
    await see(alerts, 'Connection lost');
    assert.equal(await alerts.count(), 1);
    await page.unrouteAll();
    await alerts.waitFor({ state: 'detached' });

    await page.route('**/v1/**', () => {});
    for (let seconds = 0; (await alerts.count()) === 0; seconds += 5) {
      assert.ok(seconds < 75, 'a server that hangs gets no message');
      await page.clock.runFor(5_000);
    }
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await button(page, 'Try again').click();
    await alerts.waitFor({ state: 'detached' });

    // The poll of the review makes two requests, and ends at the first refusal.
    const refusals = [['/outage', '/review'], [path]].map((ends) =>
      page.waitForResponse(
        (response) => response.status() === 401 && ends.some((end) => response.url().endsWith(end)),
      ),
    );
    await call('DELETE', `keys/${id}`);
    await page.clock.runFor(45_000);
    await Promise.all(refusals);
    await see(alerts, 'expired or was revoked');
    assert.equal(await page.getByLabel('API key').count(), 1);
  },
};
