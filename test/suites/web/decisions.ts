/** Only a person's click decides, and the list of deployments tells what is still open. */
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { adminKey, button, type Cases, region, see, signIn } from './harness.ts';
import { open, proposeShop, uploadShop } from './shop.ts';
import { call } from './team.ts';

function requestsTo(page: Page, pattern: RegExp) {
  const urls: string[] = [];
  page.on('request', (request) => pattern.test(request.url()) && urls.push(request.url()));
  return urls;
}

export const decisions: Cases = {
  async 'decisions: signing in does not repeat an approval that has failed'(page) {
    const path = await proposeShop('revoked');
    const { id, key } = await call('POST', 'keys', { name: 'leaving', scopes: ['read', 'approve'] });
    const approvals = requestsTo(page, /approve$/);
    await open(page, path, key);
    await page.route('**/approve', (route) => call('DELETE', `keys/${id}`).then(() => route.continue()));
    await button(page, 'Approve').click();
    await see(page.getByRole('alert'), 'expired or was revoked');
    const reloaded = page.waitForResponse((response) => response.ok() && response.url().endsWith(path));
    await signIn(page, adminKey);
    await reloaded;
    assert.deepEqual([approvals.length, (await call('GET', path)).state], [1, 'proposed']);
  },

  async 'decisions: a rejection does not stop a run that has begun unseen'(page) {
    const path = await proposeShop('overtaken');
    await call('POST', `${path}/approve`, {});
    await open(page, path);
    await page.route('**/reject', (route) =>
      call('POST', `${path}/claims`, { seconds: 600 }).then(() => route.continue()),
    );
    await button(page, 'Reject').click();
    await see(region(page, 'Decision'), 'The rejection has failed. The run goes on.');
    assert.equal((await call('GET', path)).state, 'claimed');
  },

  async 'decisions: a plan that arrives late does not replace the open one'(page) {
    const path = await proposeShop('staying');
    await open(page, 'deployments/staying');
    const released = Promise.withResolvers<void>();
    await page.route('**/staying/plans', (route) =>
      route.request().method() === 'POST' ? released.promise.then(() => route.continue()) : route.continue(),
    );
    await button(page, 'Plan now').click();
    await region(page, 'Waiting for a decision').getByRole('link').click();
    await see(region(page, 'Decision'), 'Awaiting approval');
    const answered = page.waitForResponse((response) => response.request().method() === 'POST');
    released.resolve();
    await answered;
    await page.waitForResponse((response) => response.url().endsWith(path));
    assert.ok(page.url().endsWith(path));
    assert.equal(await page.title(), 'Plan for staying - Restow');
  },

  async 'decisions: the list keeps an approved saving, drops a finished plan, and asks for no row'(page) {
    await call('POST', `${await proposeShop('labelled')}/approve`, {});
    await uploadShop('labelled', ({ nodes }) => {
      nodes[0].labels = { team: 'shop' };
    });
    await proposeShop('finished');
    await uploadShop('finished', ({ nodes, workloads }) => {
      for (const workload of workloads.slice(0, 2)) workload.replicas = { 'fra-1': 1 };
      nodes.pop();
    });
    const perRow = requestsTo(page, /\/plans/);
    await open(page, 'deployments');
    const row = (name: string) => page.getByRole('row').filter({ hasText: name });
    await see(row('labelled').locator('[data-title="Planned saving"]'), '292');
    await see(row('finished'), 'Done by others');
    assert.equal(await row('finished').locator('[data-title="Waiting"]').textContent(), '0');
    await page.getByRole('button', { name: 'Bill per month' }).click();
    assert.deepEqual(perRow, []);
  },
};
