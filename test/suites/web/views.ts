/** The planner's views agree with the plan, and its messages say what to do. */
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { button, type Cases, downloaded, example, region, scratch, see, tile, upload } from './harness.ts';

const steps = (page: Page) => region(page, 'What else could be saved');

export const views: Cases = {
  async 'views: a spot step names its workloads, and the curve has what each slot saves'(page) {
    await button(page, 'Mixed cluster').click();
    await see(region(page, 'Summary'), /^Save about 414 USD/);
    await see(steps(page), /Annotate the workloads.*\(edge\/gateway, media\/transcoder, /);
    await button(page, 'Plan this step: Allow restarts').click();
    await button(page, 'Plan 2').waitFor();
    const { slots, bill } = JSON.parse(await downloaded(page, 'plan.json'));
    const curve = region(page, 'Saving by number of moves');
    await curve.getByText('Show as a table').click();
    for (const more of await curve.getByRole('button', { name: /^Show/ }).all()) await more.click();
    const cells = await curve.getByRole('cell').allTextContents();
    const numbers = cells.map((text) => Number.parseFloat(text.replaceAll(',', '')));
    let moves = 0;
    for (const slot of slots) {
      moves += slot.moves.length;
      const shown = numbers.findLast((_, i) => i % 2 === 1 && numbers[i - 1] <= moves);
      const saved = (bill.whole.before - slot.cost) * 730;
      assert.ok(shown > saved - 0.01, `${moves} moves save ${saved}, and the curve has ${shown}`);
    }
  },

  async 'views: a plan that lowers requests shows its patches'(page) {
    await page
      .getByLabel('Choose files')
      .setInputFiles(['examples/usage/dump.json', 'examples/usage/vpa.yaml']);
    await see(steps(page), /Right-size requests.*Merge the patches.*Requests to lower/);
    await button(page, 'Plan this step: Right-size requests').click();
    await button(page, 'Plan 2').waitFor();
    await see(steps(page).getByRole('listitem').first(), /^This plan.*Requests to lower.*requests:/s);
  },

  async 'views: a node that a heuristic keeps points to the default strategy'(page) {
    await upload(page, 'boutique.json', {
      snapshot: example('boutique/snapshot'),
      options: { strategy: 'heuristic' },
    });
    await tile(page, 'c5-large-a').click();
    const panel = page.getByRole('complementary');
    await see(panel, 'Plan again with the strategy auto');
    assert.doesNotMatch(await panel.textContent(), /could not tell|add capacity/i);
  },

  async 'views: a drain that fails is not to be applied, and a dropped file opens no tab'(page) {
    const snapshot = example('hand/snapshot');
    // The plan still empties n1.
    snapshot.nodes[1].allocatable.cpu = 8;
    await upload(page, 'hand.json', { snapshot, options: { drain: { nodes: ['n3'] } } });
    await see(region(page, 'Summary'), /^Cannot drain.*free the pods that would stay/i);
    const isOpened = await page.evaluate(`{
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File(['{}'], 'dump.json'));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    }`);
    assert.equal(isOpened, false);
  },

  async 'views: a dropped folder is named, and a stop before the first plan is no error'(page) {
    const browser = await page.context().newCDPSession(page);
    const data = { items: [], files: [scratch], dragOperationsMask: 1 };
    await button(page, 'Three nodes').waitFor();
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await browser.send('Input.dispatchDragEvent', { type, x: 200, y: 200, data });
    await see(page.getByRole('alert'), 'Select it with "Choose a folder"');

    // The job ends as one does that is stopped in the queue.
    const stopped = page.waitForRequest('**/v1/jobs/*/stop');
    await page.route('**/v1/jobs/*/metadata', (route) => stopped.then(() => route.continue()));
    await page.route('**/v1/jobs/*', async (route) => {
      const { plan: _, best: __, ...job } = await (await route.fetch()).json();
      await route.fulfill({ json: { ...job, state: 'stopped' } });
    });
    await button(page, 'Three nodes').click();
    await see(region(page, 'Search'), 'Waiting for the solver');
    await button(page, 'Stop').click();
    await button(page, 'Three nodes').waitFor();
    assert.equal(await page.getByRole('alert').count(), 0);
  },
};
