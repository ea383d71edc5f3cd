/** The planner keeps what was stated, offers only what the server accepts, and words it with labels. */
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { LABELS } from '../../../src/planning/report/setting-labels.ts';
import { DUMP } from '../../generate/two-regions.ts';
import {
  audit,
  button,
  type Cases,
  drop,
  example,
  planAgain,
  planOf,
  region,
  see,
  signIn,
  tile,
  upload,
} from './harness.ts';
import { open, uploadShop } from './shop.ts';
import { call } from './team.ts';

const billOf = async (page: Page) => Math.round((await planOf(page)).bill.whole.before * 730);
const addPrices = (page: Page, name: string, nodePrices: object) =>
  upload(page, name, { nodePrices }, 'Choose a price file');

async function type(page: Page, changes: object) {
  const editor = page.getByLabel('Options as JSON');
  if (!(await editor.isVisible())) await page.getByText('All options as JSON').click();
  await editor.fill(JSON.stringify({ ...JSON.parse(await editor.inputValue()), ...changes }));
}

const FIELD_NAMES = Object.keys(LABELS).filter((name) => /[A-Z]|openable/.test(name));
const RAW_NAME = new RegExp(
  `.{0,80}(\\s--[a-z]|\\(--|\\b(${FIELD_NAMES.join('|')}|alpha|trafficPrices|[a-z]+Loss|(node|zone|region|cloud)-loss)\\b).{0,40}`,
  'g',
);

/** Also reads what is folded away. Commands to copy and the JSON editor may have flags and field names. */
async function assertLabelled(page: Page) {
  await page.getByText('Trying further steps').waitFor({ state: 'detached' });
  for (const more of (await button(page, 'Show more').all()).reverse()) await more.click();
  const text = await page.locator('main').evaluate((main) => {
    const copy = main.cloneNode(true) as typeof main;
    for (const part of copy.querySelectorAll('code, pre, .json-editor')) part.remove();
    return copy.textContent;
  });
  assert.deepEqual(text.match(RAW_NAME) ?? [], []);
}

export const drafts: Cases = {
  async 'draft: a typed price of a move shows, and outlasts another goal'(page) {
    await button(page, 'Small shop').click();
    await button(page, 'Change options').click();
    await type(page, { objective: { kind: 'weighted', alpha: '0.2' } });
    await button(page, 'Remove Price of a move: 0.2').waitFor();
    await page.getByLabel(/^Goal/).selectOption('lexicographic');
    await see(page.getByRole('form'), /Kept for later.*Price of a move/);
    await page.getByLabel(/^Goal/).selectOption('weighted');
    await planAgain(page, 2);
    const { options, objective } = await planOf(page);
    assert.deepEqual([options.objective.alpha, objective.moves], ['0.2', 0]);
  },

  async 'draft: price files add up, also a dropped one, and a bad one is named'(page) {
    await button(page, 'Small shop').click();
    await button(page, 'Change options').click();
    await addPrices(page, 'first.json', { 'fra-1': 0.3 });
    await planAgain(page, 2);
    await button(page, 'Change options').click();
    await addPrices(page, 'second.json', { 'dub-1': 0.5 });
    await planAgain(page, 3);
    assert.equal(await billOf(page), 876);
    await drop(page, 'third.json', JSON.stringify({ nodePrices: { 'fra-1': 0.4 } }));
    await button(page, 'Plan 4').waitFor();
    assert.equal(await billOf(page), 949);
    await drop(page, 'bad.json', JSON.stringify({ nodePrices: { 'fra-1': 'free' } }));
    await see(page.getByRole('alert'), /price or network file.*bad.json.*remove it/s);
    await button(page, 'Discard these changes').click();
    await page.getByRole('alert').waitFor({ state: 'detached' });
  },

  async 'draft: a file is kept during a search, replaces its namesake, and may be a network'(page) {
    await button(page, 'Small shop').click();
    await region(page, 'Summary').waitFor();
    const held = Promise.withResolvers<void>();
    await page.route('**/v1/jobs', (route) => held.promise.then(() => route.continue()), { times: 1 });
    await drop(page, 'mine.json', JSON.stringify({ nodePrices: { 'fra-1': 0.3 } }));
    await page.getByText('Waiting for the solver').waitFor();
    await drop(page, 'mine.json', JSON.stringify({ nodePrices: { 'fra-1': 0.4 } }));
    await see(page.locator('main'), 'Kept for the next plan: mine.json');
    held.resolve();
    await button(page, 'Plan 3').waitFor();
    await see(page.locator('main'), 'mine.json has replaced the earlier file');
    await drop(page, 'net.json', JSON.stringify({ calls: [] }));
    await button(page, 'Plan 4').waitFor();
  },

  async 'draft: values and files outlast the form, other plans and pages, and reach an offer'(page) {
    await button(page, 'Two clouds').click();
    await button(page, 'Change options').click();
    await type(page, { workLimit: 50_000 });
    await planAgain(page, 2);
    await button(page, 'Change options').click();
    await page.getByLabel('Maximum moves').fill('7');
    await addPrices(page, 'raised.json', { 'aws-a1': 0.33 });
    await audit(page, 'draft-open');
    await button(page, 'Change options').click();
    await button(page, 'Plan 1').click();
    await page.getByRole('link', { name: 'Deployments' }).click();
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await see(page.locator('main'), /next plan differs.*Maximum moves: 7; With raised.json/);
    await audit(page, 'draft-closed');
    await button(page, 'Plan with room to lose a zone').click();
    await button(page, 'Plan 3').waitFor();
    assert.deepEqual([(await planOf(page)).options.maxMoves, (await planOf(page)).cost.before], [7, '1.42']);

    await drop(page, 'shop.json', JSON.stringify(example('shop/snapshot')));
    await see(region(page, 'Summary'), 'Save 292 USD');
    await button(page, 'Change options').click();
    assert.equal(await page.getByLabel('Maximum moves').inputValue(), '');
  },

  async 'draft: unfinished JSON outlasts the form, and an offer leads to it'(page) {
    await button(page, 'Three nodes').click();
    await button(page, 'Change options').click();
    await page.getByText('All options as JSON').click();
    await page.getByLabel('Options as JSON').fill('{"maxSlots": ');
    await button(page, 'Change options').click();
    await tile(page, 'n1').click();
    await button(page, 'Plan with this node kept').click();
    await page.getByLabel('Options as JSON').waitFor();
    assert.equal(await page.getByLabel('Options as JSON').inputValue(), '{"maxSlots": ');
  },

  async "draft: each deployment has its own, which follows the deployment's options"(page) {
    for (const name of ['drafted', 'untouched']) await uploadShop(name);
    await open(page, 'deployments/drafted/ask');
    await page.getByLabel('Maximum moves').fill('7');
    const ask = async (name: string) => {
      await page.getByRole('link', { name: 'Deployments' }).click();
      await page.getByRole('link', { name, exact: true }).click();
      await page.getByRole('link', { name: 'Ask a question' }).click();
      return Promise.all(
        ['Maximum moves', 'Nodes per slot'].map((label) => page.getByLabel(label).inputValue()),
      );
    };
    assert.deepEqual(await ask('untouched'), ['', '']);
    await call('PUT', 'deployments/drafted/options', { budgets: { nodesPerSlot: 2 } });
    assert.deepEqual(await ask('drafted'), ['7', '2']);
  },

  async "draft: a deployment's draft ends with the key that it was made with"(page) {
    await uploadShop('rekeyed');
    const [first, second] = await Promise.all(
      ['first', 'second'].map((name) => call('POST', 'keys', { name, scopes: ['read', 'plan'] })),
    );
    await open(page, 'deployments/rekeyed/ask', first.key);
    await page.getByLabel('Maximum moves').fill('7');
    await call('DELETE', `keys/${first.id}`);
    await page.getByRole('link', { name: 'Deployments' }).click();
    await signIn(page, second.key);
    await page.getByRole('link', { name: 'rekeyed', exact: true }).click();
    await page.getByRole('link', { name: 'Ask a question' }).click();
    assert.equal(await page.getByLabel('Maximum moves').inputValue(), '');
  },

  async "draft: the box shows the default room for a zone's loss, which another level keeps"(page) {
    await upload(page, 'dump.json', DUMP);
    await button(page, 'Change options').click();
    const zone = page.getByLabel('Keep room to lose a zone');
    assert.ok(await zone.isChecked());
    await page.getByLabel(/^Goal/).selectOption('rebalance');
    assert.ok(!(await zone.isChecked()));
    await page.getByLabel(/^Goal/).selectOption('weighted');
    await page.getByLabel('Keep room to lose a region').check();
    assert.ok(await zone.isChecked());
    await zone.uncheck();
    await page.getByLabel('Keep room to lose a region').uncheck();
    await planAgain(page, 2);
    const { zoneLoss, nodeLoss } = (await planOf(page)).options.reserve;
    assert.deepEqual([zoneLoss, nodeLoss], [undefined, true]);
  },

  async 'offers: after leaving a cloud, no control asks for room to lose the other'(page) {
    await button(page, 'Two clouds').click();
    await button(page, 'Change options').click();
    await type(page, { workLimit: 50_000 });
    await page.getByLabel('Keep room to lose a cloud').check();
    await see(page.getByRole('form'), 'To price it, also select “Repair');
    assert.ok(await page.getByRole('option', { name: 'google' }).isDisabled());
    await page.getByLabel('Keep room to lose a cloud').uncheck();
    await page.getByLabel('Place to leave').selectOption({ label: 'google' });
    assert.ok(await page.getByLabel('Keep room to lose a cloud').isDisabled());
    await planAgain(page, 2);
    await audit(page, 'left-cloud');
    assert.equal(await page.getByRole('button', { name: /room.*(region|cloud)/ }).count(), 0);
    await button(page, 'Plan with rented room: zone').click();
    await button(page, 'Plan 3').waitFor();
    await see(page.getByRole('row'), /^Plan 1.*does not add aws-b-new/);
  },

  async 'offers: the comparison marks an unmet reserve, and the plan names a pool that it uses up'(page) {
    await button(page, 'Two clouds').click();
    await button(page, 'Change options').click();
    const { openable } = JSON.parse(await page.getByLabel('Options as JSON').inputValue());
    await type(page, {
      workLimit: 50_000,
      growth: 2,
      repair: true,
      reserve: { cloudLoss: true },
      openable: openable.map((pool) => ({ ...pool, count: 1 })),
    });
    await planAgain(page, 2);
    await see(page.getByRole('row'), /^Plan 2.*Reserve unmet/);
    await see(region(page, 'Summary'), 'rents every node on offer in gcp-b');
    await assertLabelled(page);
  },

  async "offers: no node per slot is named as the reason, and the filter finds a pod's node"(page) {
    await button(page, 'Three nodes').click();
    await page.getByLabel('Filter').fill('D-0');
    await tile(page, 'n1').waitFor({ state: 'detached' });
    assert.deepEqual(await page.locator('.node b').allInnerTexts(), ['n3']);
    await button(page, 'Start over').click();
    await button(page, 'Two clouds').click();
    await button(page, 'Change options').click();
    await page.getByLabel('Nodes per slot').fill('0');
    await planAgain(page, 2);
    await see(region(page, 'Summary'), /^Nothing to save as it is: the options allow no move/);
    await button(page, 'Change options').click();
    await page.getByLabel('Nodes per slot').fill('');
    assert.equal(await button(page, 'Remove Limits per slot').count(), 0);
  },
};

const INPUTS: Record<string, (page: Page) => Promise<void>> = {
  ...Object.fromEntries(
    ['Two clouds', 'Small shop', 'Three nodes', 'Online Boutique', 'GPU cluster'].map((title) => [
      title,
      (page) => button(page, title).click(),
    ]),
  ),
  'a dump with calls': (page) =>
    page
      .getByLabel('Choose files')
      .setInputFiles(['dump.json', 'network.yaml'].map((name) => `examples/bill/${name}`)),
  'a dump in two regions': (page) => upload(page, 'dump.json', DUMP),
};

export const labels: Cases = Object.fromEntries(
  Object.entries(INPUTS).map(([title, choose]) => [
    `labels: ${title} shows no flag and no field name`,
    async (page) => {
      await choose(page);
      await button(page, 'Change options').click();
      await assertLabelled(page);
      await page.getByLabel(/^Goal/).selectOption('rebalance');
      await type(page, {
        workLimit: 50_000,
        typesPerGroup: 1,
        keepLatency: true,
        reserve: { nodeLoss: true, scaleUp: 10 },
      });
      await planAgain(page, 2);
      await button(page, 'Change options').click();
      await assertLabelled(page);
    },
  ]),
);
