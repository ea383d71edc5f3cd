/** The planner's questions to a deployment. Its form shows the stored options, and a question holds what differs from them. */

import { outageLevels, reserveByDefault } from '../../../src/model/snapshot/reserve.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { upgradeSnapshot } from '../../../src/model/upgrade/snapshot.ts';
import { IN_PARTS, isSame } from '../../../src/planning/settings/combine.ts';
import { api } from '../api/session.ts';
import type { Cluster, Input } from '../input/convert.ts';
import { readQuestionFiles } from '../input/read.ts';
import { inFullForm, type Settings, unusedIn } from './settings.ts';

type Deployed = Pick<Cluster, 'snapshot' | 'options'>;

export async function readDeployment(name: string): Promise<Cluster> {
  const path = { name };
  const [snapshot, options] = await Promise.all([
    api().getLatestSnapshot({ path }),
    api().getOptions({ path }),
  ]);
  return {
    snapshot: upgradeSnapshot(snapshot.data as Snapshot),
    options: inFullForm(options.data),
    isDump: false,
    sideFiles: [],
  };
}

/** The largest limit that the server accepts. */
const NO_LIMIT = 1_000_000;

/** An omitted option keeps its stored value, so these stand for the options that a control has removed. */
function neutralOf({ snapshot: { defaults }, options: { reserve } }: Deployed): Settings {
  const levels = outageLevels(reserve).map((level) => [`${level}Loss`, false]);
  const usualReserve = defaults?.reserve ? reserveByDefault(defaults.reserve) : 'none';
  return {
    drain: { nodes: [] },
    keep: { nodes: [] },
    include: {},
    exclude: { nodes: [], workloads: [], namespaces: [] },
    budgets: {
      nodesPerSlot: defaults?.nodesPerSlot ?? '100%',
      replicasPerSlot: '100%',
      workloadPerSlot: '100%',
    },
    minimumSaving: { plan: '0', perMove: '0' },
    maxMoves: NO_LIMIT,
    maxSlots: NO_LIMIT,
    openable: [],
    strategy: 'auto',
    repair: false,
    rebalance: false,
    makeRoom: false,
    restarts: 'none',
    reserve: levels.length > 0 ? Object.fromEntries(levels) : usualReserve,
  };
}

/** The stored options that a question can change, but not remove. */
export function lastingIn(cluster: Deployed): string[] {
  const neutral = neutralOf(cluster);
  return Object.keys(cluster.options).filter((name) => !Object.hasOwn(neutral, name));
}

/** The settings with those stored options that they omit in vain. Another goal replaces a stored one. */
export function withLasting(settings: Settings, cluster: Deployed): Settings {
  const omitted = (lastingIn(cluster) as (keyof Settings)[]).filter(
    (name) => settings[name] === undefined && name !== 'evacuate' && name !== 'target',
  );
  return { ...settings, ...Object.fromEntries(omitted.map((name) => [name, cluster.options[name]])) };
}

/** The settings that differ from the deployment's options, and that their goal can use. */
export function changesIn(settings: Settings, cluster: Deployed): Settings {
  const [stored, unused, neutral] = [cluster.options, unusedIn(settings), neutralOf(cluster)];
  const names = Object.keys({ ...stored, ...settings }) as (keyof Settings)[];
  const changed = names.filter((name) => !unused.includes(name) && !isSame(settings[name], stored[name]));
  // The server merges some options by field, so a removed field needs its neutral value too.
  const inFull = (name: keyof Settings): unknown => {
    const part = IN_PARTS.find((each) => each === name);
    if (!part) return settings[name] ?? neutral[name];
    const lifted = Object.entries(neutral[part] ?? {}).filter(([field]) =>
      Object.hasOwn(stored[part] ?? {}, field),
    );
    return { ...Object.fromEntries(lifted), ...settings[part] };
  };
  const changes = changed
    .map((name) => [name, inFull(name)] as const)
    .filter(([, value]) => value !== undefined);
  // A goal may refuse even a neutral value, and then inherits no stored one.
  const refused = unusedIn({ ...settings, ...Object.fromEntries(changes) });
  return Object.fromEntries(changes.filter(([name]) => !refused.includes(name)));
}

/** Whether the question is about other prices or another cluster than those of the latest upload. */
export function isWhatIf({ prices = [], network = [] }: Input, settings: Settings): boolean {
  const { growth, rightSize, localRouting, offer } = settings;
  return prices.length + network.length > 0 || Boolean(growth ?? offer) || Boolean(rightSize || localRouting);
}

/** @returns the ID of the job that solves the answer's plan */
export async function askDeployment(
  name: string,
  { prices = [], network = [] }: Input,
  { snapshot, options }: Cluster,
  settings: Settings,
  signal: AbortSignal,
): Promise<string> {
  const files =
    prices.length + network.length > 0 &&
    (await readQuestionFiles({ prices, network, snapshot, pools: settings.openable }, signal));
  const { data, response } = await api().createDeploymentReport({
    path: { name },
    headers: { Prefer: 'respond-async' },
    body: { ...changesIn(settings, { snapshot, options }), ...files },
  });
  return 'job' in data
    ? data.job
    : (/job_\w+/.exec(response.headers.get('Content-Location') ?? '')?.[0] ?? '');
}
