import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { parse } from 'yaml';
import { Agent } from '../../client/agent/agent.ts';
import { type ClusterView, viewCluster } from '../../client/agent/cluster-view.ts';
import { agentConfig } from '../../client/agent/config.ts';
import { Kube } from '../../client/cluster/kube.ts';
import { reopenEmptied } from '../../client/execute/nodes/emptied.ts';
import { embedded } from '../../client/planner/embedded.ts';
import { random } from '../generate/random.ts';
import { Clock } from './clock.ts';
import { isUnschedulable, MINUTE, ModelCluster } from './cluster.ts';
import { DAY, drawWeek, HOUR } from './events.ts';
import { type Check, Judge } from './judge.ts';

/** A hundredth of the default, so that a week takes seconds. */
const WORK_LIMIT = 50_000;
const MONDAY = Date.parse('2026-01-05T00:00Z');
/** In minutes of the day. The short one closes during runs. */
const WINDOWS = { '02:00-02:03': [120, 123], '22:00-23:30': [1320, 1410] };
const CHART = parse(readFileSync(join(import.meta.dirname, '../../charts/restow/values.yaml'), 'utf8'));

const clock = new Clock();
let solving = 0;
const { plan } = embedded;
embedded.plan = (request) => {
  solving++;
  return plan(request).finally(() => solving--);
};

/** Every client that the agent creates talks to the model. */
function connect({ store }: ModelCluster): void {
  const methods = Object.entries(Object.getOwnPropertyDescriptors(Kube.prototype));
  for (const [name] of methods.filter(([name, { value }]) => value && name !== 'constructor'))
    Reflect.set(Kube.prototype, name, (...args: unknown[]) => Reflect.get(store, name).apply(store, args));
}

/** Changes the agent's ledger, as if the agent lacked the code that keeps it. */
function editLedger({ store }: ModelCluster, change: (ledger: Record<string, object[]>) => object): void {
  const map = store
    .all<{ metadata: { name: string }; data: { ledger: string } }>('configmaps')
    .find(({ data }) => data.ledger);
  const ledger = map && JSON.parse(map.data.ledger);
  if (map)
    store.put({ ...map, data: { ledger: JSON.stringify({ ...ledger, ...change(ledger) }) } }, 'configmaps');
}

/** How to take away the mechanism that a check is about. The others are taken away in `playWeek`. */
const LEDGER_EDITS: Partial<Record<Check, Parameters<typeof editLedger>[1]>> = {
  cooldown: () => ({ movedAt: {} }),
  'back-off': () => ({ backOffs: [] }),
  // Without a culprit, a failure holds back all plans.
  saving: ({ backOffs }) => ({ backOffs: backOffs?.map((each) => ({ ...each, kind: 'plan', name: '' })) }),
};

/**
 * Runs the real agent, in automatic mode with the chart's policy, against a modelled cluster. Odd seeds have an
 * autoscaler, and every third has windows.
 * @param without the check whose mechanism is taken away; the week then ends at its first fault
 */
export async function playWeek(
  seed: number,
  days: number,
  log: (line: string) => void,
  without?: Check,
): Promise<Judge> {
  const draws = random(seed);
  const [hasAutoscaler, hasWindows] = [seed % 2 === 1, seed % 3 === 0];
  clock.now = MONDAY;
  const cluster = new ModelCluster(draws, hasAutoscaler);
  const { store } = cluster;
  const minuteOf = (time: number) => (time % DAY) / MINUTE;
  const judge = new Judge(
    cluster,
    (time) =>
      !hasWindows ||
      Object.values(WINDOWS).some(([from, to]) => from <= minuteOf(time) && minuteOf(time) < to),
  );
  drawWeek(cluster, draws, days);
  connect(cluster);

  const folder = mkdtempSync(join(tmpdir(), 'restow-week-'));
  const [file, kubeconfig] = [join(folder, 'agent.json'), join(folder, 'kubeconfig')];
  const policy = {
    ...CHART.agent.config.policy,
    ...{ namespaces: ['*'], adopt: true, workLimit: WORK_LIMIT },
    ...(hasWindows && { windows: Object.keys(WINDOWS) }),
    ...(without === 'unwell' && { maxUnreadyNodes: '100%' }),
  };
  writeFileSync(
    file,
    JSON.stringify({ mode: 'automatic', policy, ...(hasAutoscaler && { emptied: 'karpenter' }) }),
  );
  const context = { name: 'model', context: { cluster: 'model', user: 'model' } };
  const clusters = [{ name: 'model', cluster: { server: 'http://model.invalid' } }];
  writeFileSync(
    kubeconfig,
    JSON.stringify({ clusters, users: [{ name: 'model' }], contexts: [context], 'current-context': 'model' }),
  );

  const say = (line: string) => {
    judge.counts.reopened += Number(line.startsWith('Uncordoned'));
    if (line.startsWith('Slot') && draws.chance(0.1)) cluster.after(1000 * draws.int(0, 90), restart);
    log(`${new Date().toISOString().slice(8, 19)} ${line}`);
  };
  let known: { changes: number; view: ClusterView } | undefined;
  const view: typeof viewCluster = async (...args) => {
    if (known?.changes !== store.changes)
      known = { changes: store.changes, view: await viewCluster(...args) };
    return known.view;
  };
  const kill = () => {
    clock.dropTimers();
    store.dropWatches();
    for (const signal of ['SIGINT', 'SIGTERM']) process.removeAllListeners(signal);
  };
  const restart = () => {
    kill();
    say('The agent starts');
    const terminal = { say, out: say, confirm: async () => false, env: {} };
    const config = agentConfig(file);
    // The run's journal still has the windows, so the run waits for the next one.
    if (without === 'window')
      Object.defineProperty(config.terms, 'windows', {
        enumerable: true,
        get: () =>
          store.all('configmaps').some(({ metadata }) => metadata?.name === 'restow-run')
            ? undefined
            : policy.windows,
      });
    const agent = new Agent(store.kube, { kubeconfig }, config, terminal, {
      viewCluster: view,
      reports: false,
    });
    void agent.work(new AbortController().signal);
  };
  for (let day = 0; day < days; day++)
    cluster.after(day * DAY + (day && draws.int(0, 23) * HOUR) + MINUTE, restart);

  const edit = without && LEDGER_EDITS[without];
  let [seen, nextMinute, nextSaving] = [-1, MONDAY, MONDAY + HOUR / 2];
  while (clock.now < MONDAY + days * DAY && !(without && judge.faults.has(without))) {
    const isEventful = cluster.nextEventAt <= clock.now;
    cluster.playEvents();
    if (edit) editLedger(cluster, edit);
    do {
      if (isEventful || seen !== store.changes) {
        seen = store.changes;
        cluster.reconcile();
        judge.look();
      }
      await setImmediate();
    } while (solving > 0 || seen !== store.changes);
    if (clock.now >= nextMinute) {
      // The agent looks every three seconds. The model does so while it can matter.
      if (without !== 'pending') await reopenEmptied(store.kube, say);
      judge.look();
      nextMinute = clock.now + MINUTE;
    }
    const isStarving =
      cluster.pods.some(isUnschedulable) && cluster.nodes.some(({ spec }) => spec?.unschedulable);
    if (isStarving) nextMinute = Math.min(nextMinute, clock.now + 3000);
    if (clock.now >= nextSaving) {
      await judge.lookForSaving(hasAutoscaler, WORK_LIMIT);
      nextSaving += 2 * HOUR;
    }
    if (seen === store.changes) clock.advance(Math.min(nextMinute, cluster.nextEventAt));
  }
  kill();
  rmSync(folder, { recursive: true });
  return judge;
}
