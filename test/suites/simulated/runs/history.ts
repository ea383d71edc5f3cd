/** The record of a played run. The judge reads nothing else. */
import type { PoolState } from '../ordinary/pool-budget.ts';
import type { Act, Blip, Change, Signal, StartFailure } from './drawn.ts';
import type { State, UnderWay } from './state.ts';

export type Gate = 'pause' | 'switch' | 'health' | 'window';

export interface PodFacts {
  readonly app: string;
  readonly pod: string;
  readonly uid: string;
  readonly node: string;
}

interface Facts {
  /** What the plan or the drain sets out to do. `isShort` marks a plan that cannot reach its own goal. */
  planned: { empties: readonly string[]; isShort: boolean; savedPercent: number; widestSlot?: number };
  /** A person starts a command or the agent. */
  command: State & { name: string };
  /** `status` is the output of `restow status` at that time. */
  exit: State & { name: string; code: number | 'killed' | 'crash'; said: string; status: string };
  /** The command has neither ended nor waits for its window. */
  hangs: { name: string };
  /** A client keeps using its journal, and neither waits nor changes the cluster. */
  spins: object;
  /** A journal appears, or turns into its rollback. */
  run: { isBack: boolean };
  /** The journal records a new batch. `apps` is as in `closed`, and `empties` is the run's goal. `isSplit` says that a call with a limit crosses zones. */
  batch: {
    apps: readonly string[];
    empties: readonly string[];
    isSplit: boolean;
    pool: PoolState | undefined;
  };
  /** Restow deletes a node or its NodeClaim, or runs the removal command. `apps` are the workloads that run there. */
  deleted: {
    node: string;
    pool: PoolState | undefined;
    apps: readonly string[];
    hasData: boolean;
    isStranger: boolean;
  };
  /** A person acts on a pod, a claim or a node. */
  act: { act: Act };
  /** A disruption budget refuses an eviction. */
  refused: PodFacts;
  /** The agent's next day begins. */
  day: object;
  /** Restow makes a copy, adds a replica, or evicts a pod that has no replacement. */
  begin: { app: string; way: 'adopt' | 'scale' | 'restart' };
  /** Restow evicts or deletes a pod. */
  stop: PodFacts & {
    isNeeded: boolean;
    isCopy: boolean;
    hasStarted: boolean;
    isEviction: boolean;
    isRecreated: boolean;
    isCreatedByRun: boolean;
    hasDeletedClaim: boolean;
  };
  /** A pod gets a node. It is steered if Restow chose that node. Its kubelet needs `workS` before it runs or fails. */
  placed: PodFacts & { isSteered: boolean; failure: StartFailure | undefined; workS: number };
  ready: PodFacts;
  adopted: PodFacts & { isNeeded: boolean };
  /** Anyone removes a pod. `isLoss` says that its workload needed it, and has no copy in its place. */
  gone: PodFacts & { isLoss: boolean; hasDeletionCost: boolean };
  /** A call with a limit begins to cross zones. */
  split: object;
  closed: { gate: Gate; underWay: UnderWay };
  opened: { gate: Gate };
  signal: { name: Signal };
  blip: { of: Blip };
  /** `node` is the one that is filled, cordoned or lost. */
  change: { change: Change; app: string; node: string };
  /** In approve mode. `restarts` has a workload once for each of its pods that the plan restarts. */
  approved: {
    plan: string;
    empties: readonly string[];
    moves: number;
    maxMoves: number;
    restarts: readonly string[];
  };
  rejected: { plan: string };
  claimed: { plan: string };
  /** The server is down, as it goes down and as a command begins. */
  unreachable: object;
  /** The state of the plan on its server, after a command. */
  recorded: { state: string; reason: string };
  emptied: { node: string };
  /** A node is labelled as emptied while a pod is stopping on it. */
  offeredEarly: { node: string };
  died: { node: string; hasRun: boolean };
  notice: { node: string };
  /** A Ready node reports that its network is broken. */
  broken: { node: string };
  /** The person and the agent have done all that they will. Any run that is left is aborted next. */
  rest: State;
  /** `withheld` has the nodes that Restow keeps cordoned, although a Pending pod fits there. */
  end: State & { marks: readonly string[]; withheld: readonly string[] };
}

export type Kind = keyof Facts;
export type Entry<K extends Kind = Kind> = { [Each in K]: Facts[Each] & { is: Each; at: number } }[K];

export class History {
  readonly #entries: Entry[];
  readonly #byApp = new Map<string, Entry[]>();
  #indexed = 0;
  onEntry: (entry: Entry) => void = () => undefined;

  constructor(entries: Entry[] = []) {
    this.#entries = entries;
  }

  note<K extends Kind>(is: K, facts: Facts[K]): void {
    const entry = { is, at: Date.now(), ...facts } as Entry;
    this.#entries.push(entry);
    this.onEntry(entry);
  }

  all<K extends Kind>(...kinds: K[]): Entry<K>[] {
    return this.#entries.filter(({ is }) => kinds.includes(is as K)) as Entry<K>[];
  }

  /** The entries that concern one workload. */
  of(app: string): History {
    for (; this.#indexed < this.#entries.length; this.#indexed++) {
      const entry = this.#entries[this.#indexed];
      if ('app' in entry) this.#byApp.set(entry.app, [...(this.#byApp.get(entry.app) ?? []), entry]);
    }
    return new History(this.#byApp.get(app));
  }

  has(...kinds: Kind[]): boolean {
    return this.all(...kinds).length > 0;
  }

  last<K extends Kind>(...kinds: K[]): Entry<K> | undefined {
    return this.all(...kinds).at(-1);
  }

  before(entry: Entry | undefined): History {
    return entry ? new History(this.#entries.slice(0, this.#entries.indexOf(entry))) : this;
  }

  after(entry: Entry | undefined): History {
    return entry ? new History(this.#entries.slice(this.#entries.indexOf(entry) + 1)) : this;
  }

  /** The entries after the last one of these kinds. */
  since(...kinds: Kind[]): History {
    return this.after(this.last(...kinds));
  }

  get untilRest(): History {
    return this.before(this.last('rest'));
  }

  get isBack(): boolean {
    return this.last('run')?.isBack === true;
  }

  get failedStarts(): Entry<'placed'>[] {
    return this.all('placed').filter(({ failure }) => failure);
  }

  /** Whether a start or a node has failed, or others have changed the cluster. */
  get isTroubled(): boolean {
    return this.has('change', 'died', 'notice', 'broken') || this.failedStarts.length > 0;
  }
}
