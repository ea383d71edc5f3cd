import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { exposition } from '../../client/agent/observe.ts';
import { MOVE_SECONDS, SLOTS_TAKEN_BACK } from '../../client/metrics/counters.ts';

/**
 * Checks the agent's metrics and alerts with promtool.
 * @param folder for temporary files
 * @returns each check and whether it passed
 */
export function checkAgent(promtool: string, folder: string): [string, boolean][] {
  const run = (args: readonly string[], input = '') => {
    const { status, stdout, stderr, error } = spawnSync(promtool, args, {
      cwd: folder,
      input,
      encoding: 'utf8',
    });
    if (status !== 0) console.log(error?.message ?? `${stdout}${stderr}`);
    return status === 0;
  };
  MOVE_SECONDS.observe(3);
  SLOTS_TAKEN_BACK.add();
  const figures = {
    mode: 'automatic' as const,
    at: 0,
    isStopped: false,
    currency: 'USD',
    billPerHour: '1.5',
    nodes: 2,
    surplusNodes: 0,
    movesToday: 0,
  };
  const text = exposition({ journal: undefined, pods: [], isSwept: true, figures }, 0);
  const manifest = readFileSync(join(import.meta.dirname, '../../client/install/alerts.yaml'), 'utf8');
  const { spec } = parse(manifest) as { spec: object };
  writeFileSync(join(folder, 'rules.yaml'), stringify(spec));
  copyFileSync(join(import.meta.dirname, 'alerts.yaml'), join(folder, 'alerts.yaml'));
  const told = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name));
  const asked = new Set([...manifest.matchAll(/\brestow_\w+/g)].map(([name]) => name));
  return [
    ['the metrics of an agent are as Prometheus wants them', run(['check', 'metrics'], text)],
    ['alerts ask for metrics that there are', asked.size > 0 && [...asked].every((name) => told.has(name))],
    ['alerts are well-formed', run(['check', 'rules', 'rules.yaml'])],
    ['alerts fire when they should', run(['test', 'rules', 'alerts.yaml'])],
  ];
}
