import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Move } from '../../src/model/plan.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import { type Collected, collect } from '../cluster/collect.ts';
import { read } from '../cluster/source.ts';
import type { RunContext } from './context.ts';
import { pause } from './journal/paused.ts';
import { markNodes } from './nodes/apply-marks.ts';
import { neededNodes } from './nodes/retention.ts';
import { namespaceOf } from './observe/lookup.ts';
import { nodeNamed } from './observe/nodes.ts';
import { listServices, type Services } from './observe/services.ts';
import { approvalOf, movesOf } from './plan/approval.ts';
import { batchesOf, evictionsConflict } from './plan/batches.ts';
import { type Repaired, repair } from './plan/repair.ts';
import { type RepairInput, repairInputOf } from './plan/repair-input.ts';
import { placementOf } from './plan/run-spec.ts';
import { sourceNodesOf } from './plan/run-start.ts';
import { plannedNames, savingText } from './plan/saving.ts';
import { awaitWithdrawnCopies } from './wait/withdrawn-copies.ts';

export const DRAIN_TIMEOUT_S = 300;
const POLL_MS = 2_000;

/** Moves that the checker has just accepted. */
export interface Batch {
  readonly moves: readonly Move[];
  readonly collected: Collected;
  readonly ungated: string | undefined;
}

/** Brings the journal's plan in line with the cluster before each batch. */
export class Reconciler {
  /** Facts learned from dry runs and failed batches. See `contested` and `refused` in `Capabilities`. */
  readonly contested: Set<string | undefined>;
  readonly refused: Map<string, string>;
  /** The batches that this client has undone. */
  undone = 0;
  readonly #context: RunContext;
  #services: Services | undefined;
  #waitedMs = 0;
  #lastLogged = '';
  #last: { readonly input: Omit<RepairInput, 'start'>; readonly repaired: Repaired } | undefined;

  constructor(context: RunContext) {
    this.#context = context;
    const { contested = [], refused = {} } = context.journal.runSpec.approval?.ruledOut ?? {};
    this.contested = new Set(contested);
    this.refused = new Map(Object.entries(refused));
  }

  /**
   * Repairs the plan and returns its next batch.
   * @param known a listing of the cluster, used if it is still fresh
   * @returns `again` after a wait, `finished` when nothing more can be done
   */
  async next(known?: Collected): Promise<Batch | 'again' | 'finished'> {
    const { kube, journal, gatekeeper, lease } = this.#context;
    const startedAt = performance.now();
    const { runSpec, progress } = journal;
    const approval = approvalOf(runSpec);
    const namespaces = [...new Set(movesOf(runSpec.slots).map(namespaceOf))];
    const ungated = approval.ruledOut?.ungated ?? (await gatekeeper.objection(namespaces));
    const collected = await awaitWithdrawnCopies(this.#context, known?.isFresh ? known : await collect(kube));
    const state = read(collected, runSpec.prices, 'the cluster');
    this.#services ??= await listServices(kube);
    const repaired = await this.#repair(
      repairInputOf(
        state,
        runSpec,
        progress,
        {
          ungated,
          services: this.#services,
          contested: this.contested,
          refused: this.refused,
        },
        this.undone,
      ),
    );
    await lease.hold();
    if (approval.isStrict && repaired.drift.length > 0)
      return pause(
        journal,
        `the plan no longer fits the cluster, and --strict forbids repairs: ${repaired.drift[0]}`,
      );
    const conflict = ungated === undefined ? undefined : evictionsConflict(state.snapshot);
    const batches = batchesOf(repaired.slots[0]?.moves ?? [], collected, approval.batchSize, conflict, {
      sources: approval.nodesPerBatch,
      services: this.#services,
    });
    await this.#record(repaired, batches.flat(), state.snapshot);
    const isCordoned = (name: string) => nodeNamed(collected.all('Node'), name)?.spec?.unschedulable;
    // The run's cordons must not keep other pods Pending.
    const needed = neededNodes(collected, approval);
    await markNodes(
      kube,
      [...new Set([...needed, ...skippedNodes(repaired, false)])].filter(isCordoned),
      'open',
      { journal },
    );
    const [moves] = batches;
    if (moves === undefined) return this.#wait(repaired, needed, startedAt);
    // A repair has brought in a namespace that the sweeper may not cover.
    if (moves.some((move) => !namespaces.includes(namespaceOf(move)))) return this.next(collected);
    return { moves, collected, ungated };
  }

  /** A waiting run looks at the cluster every few seconds, and searches again only if it has changed. */
  async #repair({ start, ...input }: RepairInput): Promise<Repaired> {
    if (this.#last === undefined || !isDeepStrictEqual(input, this.#last.input))
      this.#last = { input, repaired: await repair({ ...input, start }) };
    return this.#last.repaired;
  }

  /**
   * With no move possible now, waits one interval for temporary blockers, unless the drain timeout is used up.
   */
  async #wait(
    repaired: Repaired,
    needed: readonly string[],
    startedAt: number,
  ): Promise<'again' | 'finished'> {
    const { kube, journal, patience: timeouts, say } = this.#context;
    const waitsFor = needed.length > 0 ? `Pending pods to start on ${needed.join(', ')}` : repaired.waitsFor;
    const remainingMs = (timeouts.drain ?? DRAIN_TIMEOUT_S * 1000) - this.#waitedMs;
    if (waitsFor === undefined || remainingMs <= 0) return 'finished';
    if (waitsFor !== this.#lastLogged) say(`Waiting for ${waitsFor}`);
    this.#lastLogged = waitsFor;
    if (journal.progress.waits?.for !== 'drain')
      await journal.write({
        waits: { for: 'drain', until: new Date(Date.now() + remainingMs).toISOString() },
      });
    // The nodes are cordoned during the wait, or the next Job would start there as well.
    await markNodes(
      kube,
      skippedNodes(repaired, true).filter((node) => !needed.includes(node)),
      'close',
      { journal },
    );
    await sleep(Math.min(remainingMs, Math.max(POLL_MS, performance.now() - startedAt)));
    this.#waitedMs += performance.now() - startedAt;
    return 'again';
  }

  /**
   * Writes the repaired plan to the journal, if it differs.
   * @param next the moves of the first repaired slot, in batch order
   */
  async #record(repaired: Repaired, next: readonly Move[], snapshot: Snapshot): Promise<void> {
    const { journal, say } = this.#context;
    const { runSpec, progress } = journal;
    const { slot, moved = 0 } = progress;
    const [first, ...later] = repaired.slots;
    const current = {
      moves: [...(runSpec.slots[slot]?.moves.slice(0, moved) ?? []), ...next],
      emptied: first?.emptied ?? [],
    };
    const slots = [...runSpec.slots.slice(0, slot), ...(current.moves.length > 0 ? [current] : []), ...later];
    const skipped = Object.fromEntries([...repaired.skipped].map(([node, { why }]) => [node, why]));
    const { deferred, drift } = repaired;
    if (
      isDeepStrictEqual(
        [slots, deferred, skipped],
        [runSpec.slots, runSpec.deferred ?? [], progress.skipped ?? {}],
      )
    )
      return;
    const approval = approvalOf(runSpec);
    if (drift.length > 0 && !isDeepStrictEqual(slots, runSpec.slots)) {
      say(`Repaired the plan, ${counted(movesOf(repaired.slots).length, 'moves')} left. ${drift[0]}`);
      say(savingText(approval, plannedNames(repaired.inUse, progress), 'expected'));
    }
    const known = new Set(runSpec.start.map(({ workload }) => workload));
    const start = [
      ...runSpec.start,
      ...placementOf(movesOf(repaired.slots), snapshot).filter(({ workload }) => !known.has(workload)),
    ];
    const recorded = runSpec.sourceNodes ?? [];
    const sourceNodes = [
      ...recorded,
      ...sourceNodesOf(movesOf(repaired.slots), snapshot).filter(
        (node) => !recorded.some(({ name }) => name === node.name),
      ),
    ];
    const isSlotOver = moved > 0 && next.length === 0;
    await journal.revise(
      { slots, deferred, approval, start, sourceNodes },
      { skipped, ...(isSlotOver && { slot: slot + 1, moved: 0 }) },
    );
  }
}

function skippedNodes({ skipped }: Repaired, isTemporary: boolean): string[] {
  return [...skipped].flatMap(([node, blocker]) => (blocker.isTemporary === isTemporary ? [node] : []));
}
