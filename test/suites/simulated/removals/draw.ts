/** Draws a plan of each kind with its cluster, applies it, and compares the bills before and after. */
import assert from 'node:assert/strict';
import { money, signedMoney } from '../../../../src/model/decimal.ts';
import { random } from '../../../generate/random.ts';
import { Cloud, LISTED, REMOVE } from '../acts/cloud.ts';
import type { Story } from '../marks/site.ts';
import { NODE_POOL } from '../ordinary/objects.ts';
import { TYPES, ZONES } from '../ordinary/placement.ts';
import { PINNED, Scene } from '../rules/scene.ts';
import { CALLS, protect, putService, useHints } from './stories.ts';

const KINDS = ['hints', 'local routing', 'the drain of a zone', 'rented room', 'hints', 'traffic'] as const;
const MACHINE = TYPES.find(({ name }) => name === LISTED['node.kubernetes.io/instance-type']) ?? TYPES[0];
/** The bill rounds each call's charge. */
const ROUNDING = 1_000n;

export function drawRemoval(seed: number): Story {
  const kind = KINDS[seed % KINDS.length];
  const isForSaving = kind !== 'the drain of a zone' && kind !== 'rented room';
  const hasChurn = isForSaving && Math.floor(seed / KINDS.length) % 3 > 0;
  return {
    name: `a plan with ${kind}${hasChurn ? ' under churn' : ''}, draw ${seed}`,
    prices: {},
    async play(site) {
      const [draws, scene, cloud] = [random(seed), new Scene(site), new Cloud(site)];
      const names = [...'abcdefghi'].slice(0, kind === 'rented room' ? 3 : draws.pick([6, 6, 7, 9]));
      if (kind === 'rented room') site.store.put(NODE_POOL);
      const pool = kind === 'rented room' ? 'default' : 'fixed';
      for (const [i, name] of names.entries())
        site.cluster.launch({ name, type: MACHINE, pool, zone: ZONES[i % 3] }, 0);
      site.cluster.playEvents();
      const cpu = (): number => (kind === 'rented room' ? 100 * draws.int(28, 32) : 100 * draws.int(3, 10));
      for (const name of ['api', 'web']) await scene.start(name, 'abc', cpu());
      if (isForSaving) await scene.start('keep', 'abc', 100, PINNED);
      for (const name of names.slice(3)) await scene.start(`on-${name}`, name, cpu());
      if (kind === 'hints') useHints(scene);
      else putService(scene, 'api', {});
      const ofDrawn = names
        .slice(3, 5)
        .map((name) => ({ from: `shop/on-${name}`, to: 'shop/api', stress: '1M' }));
      const network = ['--network', { calls: [...CALLS.calls, ...(kind === 'traffic' ? ofDrawn : [])] }];
      const goal = {
        'local routing': ['--local-routing'],
        'the drain of a zone': [`--drain zone=${draws.pick(ZONES)}`],
        'rented room': ['--reserve zone-loss --repair --catalog'],
      }[kind as string];
      const plan = await scene.plan(...network, ...(goal ?? []));
      if (kind === 'local routing') scene.routeByZone('api');
      const billNow = async (): Promise<bigint> =>
        money((await scene.plan(...network, '--max-moves 0')).bill.whole.before);
      const before = await billNow();
      scene.save(plan);
      if (hasChurn) await disturb(scene, draws.pick(names.slice(3)), draws.int(0, 2));
      const remover =
        kind === 'rented room' ? ['--open', 'karpenter', '--emptied', 'karpenter'] : ['--emptied', REMOVE];
      const from = site.lines.length;
      const code = await scene.apply(...remover);
      const said = site.lines.slice(from).join(' ').replaceAll(/\s+/g, ' ');
      await site.wait(5);
      const after = await billNow();
      if (!hasChurn) assert.equal(code, 0);
      // Uneven zones have no hints today. A removal may turn them on, which no plan counts as a saving.
      const mayGainHints = kind === 'hints' && names.length % ZONES.length > 0;
      if (!hasChurn) assertBill(after, money(plan.bill.after), mayGainHints);
      if (isForSaving) assert.ok(after <= before, `the bill has risen without ${cloud.destroyed}`);
      const reported = [...said.matchAll(/promised, (\S+) (?:achieved|expected)/g)].at(-1)?.[1];
      const hasIdle = plan.returnable.length > 0;
      if (reported !== undefined && !hasIdle) assertBill(after, before - signedMoney(reported), mayGainHints);
      else assert.ok(hasIdle || !isForSaving || after === before, `the run reports no saving: ${said}`);
    },
  };
}

/** A bare pod comes before the run, or a Job or a protection once its first pod has moved. */
async function disturb(scene: Scene, node: string, how: number): Promise<void> {
  const { site } = scene;
  if (how === 0) return scene.start('debug', node, 100, PINNED);
  site.watch = () => {
    if (!site.count(/Slot 1 of/)) return;
    site.watch = () => undefined;
    if (how === 1) site.startJob('backup', node);
    else protect(scene, node);
  };
}

function assertBill(bill: bigint, expected: bigint, mayBeLower: boolean): void {
  const isRight = bill - expected <= ROUNDING && (mayBeLower || expected - bill <= ROUNDING);
  assert.ok(isRight, `the bill is ${bill}, not ${expected}`);
}
