/** A deployment answers questions, and its pages show the outlook of the API. */
import assert from 'node:assert/strict';
import { SHOP, ZONES } from '../../unit/worker/deployments/shop.ts';
import { audit, button, type Cases, downloaded, planAgain, region, see, upload } from './harness.ts';
import { open, planShop, proposeShop, uploadShop } from './shop.ts';
import { alert, call } from './team.ts';

export const questions: Cases = {
  async "an alert's report offers a step, which is asked, planned, approved and claimed"(page) {
    const options = { reserve: { zoneLoss: true }, workLimit: 20_000 };
    await open(page, await alert('asked', 'Over budget', { snapshot: SHOP, options }));
    await button(page, 'Plan this step: Cheaper instance types').click();
    await see(page.locator('main'), 'This answers a question');
    const saving = await region(page, 'Summary').locator('.headline').textContent();
    await audit(page, 'question');
    assert.equal((await call('GET', 'deployments/asked/plans')).items.length, 1);

    await button(page, 'Request this plan').click();
    await see(region(page, 'Decision'), 'Awaiting approval');
    assert.equal(await region(page, 'Summary').locator('.headline').textContent(), saving);
    await button(page, 'Approve').click();
    await see(region(page, 'Decision'), 'Waiting for the agent');
    const { terms } = await call('POST', 'deployments/asked/plans/latest/claims', { seconds: 600 });
    assert.ok(terms.plan.opened.length > 0);
    assert.equal(terms.plan.options.reserve.zoneLoss, true);
    await see(region(page, 'Decision'), 'Applying');
    assert.deepEqual(await call('GET', 'deployments/asked/options'), options);
  },

  async "the planner's controls start from a deployment's options, and a loosened safeguard is named"(page) {
    const options = { reserve: { zoneLoss: true }, workLimit: 20_000 };
    await call('PUT', 'deployments/guarded/snapshot', { snapshot: SHOP, options });
    await open(page, 'deployments/guarded');
    await page.getByRole('link', { name: 'Ask a question' }).click();
    await page.getByLabel('Keep room to lose a zone').waitFor();
    assert.ok(await page.getByLabel('Keep room to lose a zone').isChecked());
    await upload(page, 'prices.json', { nodePrices: { n1: 10 } }, 'Choose a price file');
    await planAgain(page, 2);
    await see(page.locator('main'), /No plan can be requested.*7,580/s);

    await button(page, 'Change options or prices').click();
    await button(page, 'Remove prices.json').click();
    await page.getByLabel('Keep room to lose a zone').uncheck();
    await page.getByLabel('Keep workloads spread').uncheck();
    await planAgain(page, 3);
    await button(page, 'Request this plan').click();
    await see(region(page, 'Decision'), 'has loosened: the reserve, the spread.');
    await button(page, 'Approve').click();
    await see(region(page, 'Decision'), /Waiting for the agent.*has loosened/s);
  },

  async "a review shows today's risks and outages, and a new kind of risk refuses the approval"(page) {
    await call('PUT', 'deployments/zones/snapshot', ZONES.before);
    await open(page, await planShop('zones'));
    await see(region(page, 'Outages').getByRole('row'), /One zone.*Enough room.*Enough room/);
    const worsen = () => call('PUT', 'deployments/zones/snapshot', ZONES.after);
    await page.route('**/approve', (route) => worsen().then(() => route.continue()), { times: 1 });
    await button(page, 'Approve').click();
    await see(page.getByRole('alert'), 'The plan differs from its review: it has a new risk');
    await see(region(page, 'Outages').getByRole('row'), /One zone.*Enough room.*No room/);
    await see(region(page, 'Summary'), /Risks today.*zone.*Risks when it was planned/s);
    await audit(page, 'new-risk');
    await button(page, 'Approve').click();
    await see(region(page, 'Decision'), 'Waiting for the agent');
  },

  async "a review shows the saving at a new node's changed price"(page) {
    const offering = (pricePerHour: number) => ({
      openable: [{ name: 'small', count: 1, pricePerHour, allocatable: { cpu: 4 } }],
    });
    const nodes = [{ name: 'big', pricePerHour: 1, allocatable: { cpu: 16 } }];
    const snapshot = { nodes, workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { big: 1 } }] };
    await call('PUT', 'deployments/offered/snapshot', { snapshot, options: offering(0.2) });
    const path = await planShop('offered');
    await call('PUT', 'deployments/offered/options', offering(0.5));
    await open(page, path);
    await see(region(page, 'Decision'), "At today's prices, this plan saves 365.00 USD");
    await see(region(page, 'Summary'), /^When it was planned: Save 584/);
  },

  async 'open pages follow a change of the options, and a download says that it is old'(page) {
    const offering = (pricePerHour: number) => ({
      openable: [{ name: 'small', count: 1, pricePerHour, allocatable: { cpu: 4 } }],
    });
    const nodes = [{ name: 'big', pricePerHour: 1, allocatable: { cpu: 16 } }];
    const snapshot = { nodes, workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { big: 1 } }] };
    await call('PUT', 'deployments/followed/snapshot', { snapshot, options: offering(0.2) });
    await open(page, await planShop('followed'));
    await see(region(page, 'Decision'), 'An approval allows');
    await call('PUT', 'deployments/followed/options', offering(0.9));
    await see(region(page, 'Decision'), "At today's prices, this plan saves 73.00 USD");
    await call('PUT', 'deployments/followed/options', offering(1.5));
    await see(region(page, 'Decision'), 'cannot be approved');
    await see(region(page, 'Summary'), /^When it was planned: Save 584/);
    assert.match(await downloaded(page, 'Markdown'), /When it was planned: Save 584/);
  },

  async 'a question removes a stored option, and follows a change of the others'(page) {
    await call('PUT', 'deployments/lifted/snapshot', {
      snapshot: SHOP,
      options: { maxSlots: 0, workLimit: 20_000 },
    });
    await open(page, 'deployments/lifted/ask');
    await page.getByRole('button', { name: /^Remove .*: 0$/ }).click();
    await planAgain(page, 2);
    await see(region(page, 'Summary'), /^Save/);
    await call('PUT', 'deployments/lifted/options', { maxSlots: 0, maxMoves: 0, workLimit: 20_000 });
    await see(region(page, 'Summary'), /^When it was planned: Save/);
    await button(page, 'Ask again').click();
    await button(page, 'Plan 3').waitFor();
    await see(region(page, 'Summary'), /^(?!Save|When)/);
  },

  async "a deployment's page lists a plan as its review judges it"(page) {
    await proposeShop('judged');
    await uploadShop('judged', ({ nodes }) => Object.assign(nodes[2], { pricePerHour: 0.1 }));
    await open(page, 'deployments/judged');
    await see(region(page, 'Waiting for a decision'), '73.00 USD');
    await uploadShop('judged', ({ workloads }) =>
      workloads.push({ name: 'new', requests: { cpu: '10m' }, replicas: { 'fra-2': 1 } }),
    );
    await page.reload();
    await see(region(page, 'Waiting for a decision'), 'No plan is waiting');
    await see(region(page, 'Other open plans'), 'it would save nothing');
  },
};
