/** Draws a whole run: a cluster, a goal, settings, a change of the cluster and an interruption. */
import { type Random, random } from '../../generate/random.ts';
import type { App } from '../ordinary/apps.ts';
import { type Apps, DATABASE, type Nodes, PINNED } from '../rules/scene.ts';

export const MILLICORES = 8000;
export const SERVICES = ['web', 'api', 'cart', 'pay', 'feed'];
const GOALS = [
  'save',
  'save',
  'save',
  'agent',
  'evacuate',
  'drain',
  'evict-rest',
  'evict-rest',
  'rebalance',
  'make-room',
  'hybrid',
  'hybrid',
] as const;
const CHANGES = [
  'none',
  'none',
  'none',
  'scale-up',
  'scale-up',
  'scale-down',
  'rollout',
  'new-app',
  'fill',
  'fill',
  'restart',
  'job',
  'new-node',
  'cordon',
  'lost-node',
  'bad-image',
] as const;

interface Settings {
  readonly keepLatency?: boolean;
  readonly headroom?: object;
  readonly excludeWorkloads?: string[];
  readonly excludeNodes?: string[];
  readonly maxMoves?: number;
  readonly restarts?: string;
  readonly reserve?: string;
  readonly replicasPerSlot?: number;
}

export interface Drawn {
  readonly nodes: Nodes;
  readonly apps: Apps;
  readonly goal: (typeof GOALS)[number];
  /** The node to drain, and another. */
  readonly node: string;
  readonly other: string;
  readonly settings: Settings;
  /** Whether web must reach api within its zone. */
  readonly hasLimit: boolean;
  /** Whether Karpenter owns the nodes, so that a run can delete them. */
  readonly removes: boolean;
  readonly change: (typeof CHANGES)[number];
  readonly victim: string;
  readonly when: 'before' | 'during' | 'stopped';
  readonly stop: 'none' | 'kill' | 'pause' | 'commit';
  readonly sequel: 'resume' | 'rollback';
  /** The write after which the client dies, or the cluster changes. */
  readonly write: number;
  readonly timeoutS: number;
  readonly startS: number | undefined;
  /** The request of a pod that fits on no node. */
  readonly large: number;
}

function drawCluster(
  { int, pick, chance }: Random,
  hasEmpty: boolean,
): Pick<Drawn, 'nodes' | 'apps' | 'large'> {
  const [names, zones] = [[...'abcdefg'].slice(0, int(4, 7)), int(2, 3)];
  const nodes: Nodes = Object.fromEntries(names.map((name, i) => [name, [int(1, 4), i % zones]]));
  const free = Object.fromEntries(names.map((name) => [name, MILLICORES]));
  const apps: Apps = {};
  const add = (name: string, count: number, cpu: number, more: Partial<App>, among = names): void => {
    let hosts = '';
    for (let i = 0; i < count; i++) {
      const fitting = among.filter(
        (each) => free[each] >= cpu && !(more === DATABASE && hosts.includes(each)),
      );
      const unused = fitting.filter((each) => free[each] === MILLICORES);
      if (fitting.length === 0) break;
      const host = pick(unused.length > 0 ? unused : fitting);
      free[host] -= cpu;
      hosts += host;
    }
    apps[name] = [hosts, cpu, more];
  };
  for (const name of SERVICES.slice(0, 2))
    add(
      name,
      int(1, 2),
      pick([500, 1000, 1500]),
      {},
      names.filter((each) => nodes[each][1] === 0),
    );
  for (const name of SERVICES.slice(2))
    add(name, int(1, 3), pick([500, 1000, 2000]), { hasBudget: chance(0.3), hasScratch: name === 'feed' });
  if (chance(0.4)) add('pg', 3, 1000, DATABASE);
  if (chance(0.4)) add('tool', 1, 500, pick([PINNED, { isProtected: true }]));
  const full = pick(names);
  if (chance(0.3) && free[full] > 1000) add('bulk', 1, free[full] - 600, {}, [full]);
  return {
    nodes: hasEmpty ? { ...nodes, y: [int(1, 4), 1] } : nodes,
    apps,
    large: Math.min(MILLICORES - 100, Math.max(...Object.values(free)) + 400),
  };
}

export function drawRun(seed: number): Drawn {
  const draws = random(seed);
  const { int, pick, chance } = draws;
  const goal = pick(GOALS);
  const hasEmpty = goal !== 'make-room' && chance(0.4);
  const cluster = drawCluster(draws, hasEmpty);
  const node = pick([...Object.values(cluster.apps).flatMap(([hosts]) => [...hosts])]);
  const other = pick(Object.keys(cluster.nodes).filter((name) => name !== node));
  const maybe = (share: number, settings: Settings): Settings => (chance(share) ? settings : {});
  const stop =
    goal === 'agent'
      ? pick(['none', 'kill'] as const)
      : pick(['none', 'none', 'kill', 'kill', 'pause', 'commit'] as const);
  return {
    ...cluster,
    goal,
    node,
    other,
    stop,
    settings: {
      ...maybe(goal === 'agent' ? 0 : 0.1, { keepLatency: true }),
      ...maybe(0.15, { headroom: { cpu: '25%' } }),
      ...maybe(0.1, { excludeWorkloads: [`shop/${pick(SERVICES)}`] }),
      ...maybe(0.3, { excludeNodes: [hasEmpty ? 'y' : other] }),
      ...maybe(0.1, { maxMoves: int(2, 6) }),
      ...maybe(0.4, { restarts: 'replicated' }),
      ...maybe(0.5, { reserve: 'none' }),
      ...maybe(0.15, { replicasPerSlot: 2 }),
    },
    hasLimit: goal !== 'agent' && chance(0.7),
    removes: goal === 'agent' || (goal === 'save' && chance(0.5)),
    change: pick(CHANGES),
    victim: pick([...SERVICES, 'web', 'api']),
    when: pick(
      stop === 'none' ? (['before', 'during'] as const) : (['before', 'stopped', 'stopped'] as const),
    ),
    sequel: stop === 'commit' ? 'rollback' : pick(['resume', 'resume', 'rollback'] as const),
    write: int(3, 30),
    timeoutS: goal === 'evict-rest' ? pick([120, 300, 900]) : 1500,
    startS: pick([undefined, undefined, 10, 45, 110]),
  };
}
