/**
 * Mixed-integer and linear programs, solved by HiGHS compiled to WebAssembly.
 *
 * All limits count work, never time, because clocks on Cloudflare Workers stand still during computation. The same
 * program with the same limits therefore stops at the same search node everywhere. Only a stuck call is ended by
 * the host's clock, and counts as a failure.
 */
import loadHighs, { type Highs } from 'highs';
import { withHeapCap } from './heap-cap.ts';
import {
  better,
  cutoffMargin,
  dualBound,
  firstFault,
  int32,
  isBounded,
  type Mip,
  objectiveOf,
  rounded,
  tolerance,
} from './mip.ts';
import {
  failed,
  type MipLimits,
  type MipOutcome,
  type MipResult,
  solveEmpty,
  unsolved,
} from './mip-result.ts';

export type { Mip, MipLimits, MipResult };

/** A running HiGHS instance. Its memory starts at about 20 MiB and only grows. */
export type HighsModule = Highs & {
  /** Ends `run` and throws if it has not returned in time. A Worker lacks this, and ends the whole invocation instead. */
  withTimeout?<Result>(milliseconds: number, run: () => Result): Result;
};

export interface Engine {
  /** Solves one program at a time; further calls wait their turn. A crash is `failed`. @throws Interrupted */
  solve(mip: Mip, limits: MipLimits): Promise<MipResult>;
  /**
   * Drops the WASM instance; the next solve makes a new one, in 10 to 40 ms. After a reset, whether a call exceeds
   * `heapBytes` does not depend on earlier calls.
   */
  reset(): void;
}

/** The owner of an engine has ended a solve. Its result would depend on the clock, so there is none. */
export class Interrupted extends Error {}

/** A call has timed out because its process hardly ran. It gets one more try. */
export class Suspended extends Error {}

/**
 * An engine that creates its instance with `load` on first use.
 * @param isLate asked during each solve. Once it is true, solves throw `Interrupted`.
 */
export function createEngine(load: () => Promise<HighsModule>, isLate = (): boolean => false): Engine {
  let instance: Promise<HighsModule> | null = null;
  let last: Promise<unknown> = Promise.resolve();

  async function solve(mip: Mip, limits: MipLimits, isRetry = false): Promise<MipResult> {
    if (mip.rowStart[mip.rows] > limits.nonZeros) {
      return unsolved('too-large', `${mip.rowStart[mip.rows]} non-zeros, the limit is ${limits.nonZeros}`);
    }
    if (mip.columns === 0) return solveEmpty(mip);
    try {
      instance ??= load();
      const highs = await instance;
      const result = runCapped(highs, mip, limits, isLate);
      if (result.heapBytes > limits.heapBytes) instance = null;
      return result;
    } catch (error) {
      // Emscripten promises nothing about an instance after an abort.
      instance = null;
      if (error instanceof Suspended && !isRetry) return solve(mip, limits, true);
      return unsolved('failed', String(error));
    }
  }

  return {
    async solve(mip, limits) {
      const turn = last.then(() => (isLate() ? undefined : solve(mip, limits)));
      last = turn;
      const result = await turn;
      if (!result || isLate()) throw new Interrupted();
      return result;
    },
    reset() {
      instance = null;
      // A solve that the runtime killed never settles.
      last = Promise.resolve();
    },
  };
}

/** Loads HiGHS in Node, and compiles it each time. The instances of `server/highs.ts` share their code. */
export function loadHighsNode(): Promise<HighsModule> {
  return loadHighs();
}

/** Starts an instance of the compiled highs/build/highs.wasm. */
export function instantiateHighs(wasm: WebAssembly.Module): Promise<HighsModule> {
  return loadHighs({
    // The documented options wasmModule and wasmBinary are not implemented in highs 1.15; this hook of
    // Emscripten's is.
    instantiateWasm(imports: WebAssembly.Imports, done: (instance: WebAssembly.Instance) => void) {
      done(new WebAssembly.Instance(wasm, imports));
    },
  } as Parameters<typeof loadHighs>[0]);
}

/**
 * A loader for Workers, where WebAssembly may not be compiled at run time: both modules are imported statically.
 *
 * @param wasm highs/build/highs.wasm
 * @param trampoline 35 bytes that give a JavaScript function the WASM signature viiiii:
 *   00 61 73 6d 01 00 00 00 | 01 09 01 60 05 7f 7f 7f 7f 7f 00 | 02 07 01 01 65 01 66 00 00 | 07 05 01 01 66 00 00
 */
export function loadHighsWorkers(
  wasm: WebAssembly.Module,
  trampoline: WebAssembly.Module,
): () => Promise<HighsModule> {
  return async () => {
    const highs = await asBrowser(() => instantiateHighs(wasm));
    registerCallbacks(highs, trampoline);
    return highs;
  };
}

/**
 * Emscripten checks its environment synchronously. This keeps it from mistaking nodejs_compat for Node and loading a
 * file.
 */
function asBrowser<T>(start: () => T): T {
  const process = (globalThis as { process?: { type?: string } }).process;
  if (process) process.type = 'renderer';
  try {
    return start();
  } finally {
    if (process) delete process.type;
  }
}

/**
 * Emscripten compiles the trampoline for the first callback and reuses it. This triggers that with the precompiled
 * module.
 */
function registerCallbacks(highs: HighsModule, trampoline: WebAssembly.Module): void {
  const webAssembly = WebAssembly as { Module: unknown };
  const original = webAssembly.Module;
  webAssembly.Module = function compiled() {
    return trampoline;
  };
  try {
    highs.withModel((model) => {
      model.options.set('output_flag', false);
      model.addVar(0, 1);
      model.run({ [highs.constants.callbackType.logging]: () => undefined });
    });
  } finally {
    webAssembly.Module = original;
  }
}

const options = {
  output_flag: false,
  random_seed: 0,
  mip_rel_gap: 0,
  mip_abs_gap: 0,
  // On programs of 150 to 700 columns, HiGHS's default of 10,000 cuts took up to 126 MiB. This took up to 51, and
  // was as fast.
  mip_pool_soft_limit: 300,
  mip_feasibility_tolerance: 1e-9,
  primal_feasibility_tolerance: 1e-9,
  dual_feasibility_tolerance: 1e-9,
};

const leanOptions = {
  ...options,
  mip_heuristic_effort: 0,
  mip_heuristic_run_feasibility_jump: false,
  mip_heuristic_run_rens: false,
  mip_heuristic_run_rins: false,
  mip_heuristic_run_root_reduced_cost: false,
  mip_allow_restart: false,
  mip_allow_cut_separation_at_nodes: false,
  mip_detect_symmetry: false,
  mip_pscost_minreliable: 0,
};

/** A call that runs out of memory has no point and no bound, but its work counts. */
function runCapped(highs: HighsModule, mip: Mip, limits: MipLimits, isLate: () => boolean): MipResult {
  let spent = { iterations: 0, callbacks: 0 };
  const isSpent: MipLimits['isSpent'] = (counts) => {
    spent = counts;
    return limits.isSpent?.(counts) ?? false;
  };
  const call = (): MipResult => run(highs, mip, { ...limits, isSpent }, isLate);
  // A timeout skips the `finally` blocks within it, so the cap has to be outside.
  const result = withHeapCap(limits.maxHeapBytes ?? Infinity, () =>
    highs.withTimeout && limits.stuckAfterMs ? highs.withTimeout(int32(limits.stuckAfterMs), call) : call(),
  );
  return 'refusedBytes' in result
    ? { ...unsolved('limit', 'out of memory'), ...spent, heapBytes: result.refusedBytes }
    : result;
}

/** Runs one program. The native model is always released afterwards. */
function run(highs: HighsModule, mip: Mip, limits: MipLimits, isLate: () => boolean): MipResult {
  const isLp = !mip.integer.includes(1);
  const chosen = mip.isLean ? leanOptions : options;
  return highs.withModel(modelData(mip, isLp), (model): MipResult => {
    model.options.set(chosen);
    model.options.set('mip_max_nodes', int32(limits.nodes));
    if (isLp) model.options.set('simplex_iteration_limit', int32(limits.callbacks * 1000));
    if (mip.objectiveCutoff !== undefined) {
      model.options.set('objective_bound', mip.objectiveCutoff + cutoffMargin(mip.objectiveCutoff));
    }
    const startFault = mip.start && !isLp ? firstFault(mip, mip.start) : null;
    const start = startFault === null && !isLp ? mip.start : undefined;
    if (start) model.setSolution({ colValue: start });

    let callbacks = 0;
    const { modelStatus } = model.run({
      [highs.constants.callbackType.mipInterrupt]: (event: {
        interrupt(): void;
        data: { mip_total_lp_iterations?: bigint };
      }) => {
        callbacks += 1;
        const iterations = Math.max(0, Number(event.data.mip_total_lp_iterations ?? 0));
        const isSpent = callbacks >= limits.callbacks || limits.isSpent?.({ iterations, callbacks });
        if (isSpent || highs.memoryBytes > limits.heapBytes || isLate()) event.interrupt();
        return undefined;
      },
    });

    const isFeasible = model.info.get('primal_solution_status') === highs.constants.solutionStatus.feasible;
    const values = better(mip, isFeasible ? rounded(mip, model.getSolution().colValue) : null, start ?? null);
    const stated = isLp
      ? dualBound(mip, model.getSolution().rowDual)
      : Number(model.info.get('mip_dual_bound'));
    return {
      ...(startFault === null ? {} : { message: `start ignored: ${startFault}` }),
      ...outcome(highs, mip, modelStatus, values, stated),
      // HiGHS reports −1 if it stopped before counting.
      nodes: Math.max(0, Number(model.info.get('mip_node_count'))),
      iterations: Math.max(0, Number(model.info.get('simplex_iteration_count'))),
      callbacks,
      heapBytes: highs.memoryBytes,
    };
  });
}

function modelData(mip: Mip, isLp: boolean) {
  return {
    numCols: mip.columns,
    numRows: mip.rows,
    colCost: mip.cost,
    colLower: mip.lower,
    colUpper: mip.upper,
    rowLower: mip.rowLower,
    rowUpper: mip.rowUpper,
    matrix: {
      format: 'csr' as const,
      numRows: mip.rows,
      numCols: mip.columns,
      starts: mip.rowStart,
      indices: mip.index,
      values: mip.value,
    },
    ...(isLp ? {} : { integrality: Int32Array.from(mip.integer) }),
  };
}

/**
 * Translates a HiGHS status.
 * @param stated HiGHS's dual bound, which ignores the cutoff
 */
function outcome(
  highs: HighsModule,
  mip: Mip,
  modelStatus: number,
  values: Float64Array | null,
  stated: number,
): MipOutcome {
  const code = highs.constants.modelStatus;
  const cutoff = mip.objectiveCutoff ?? Infinity;
  const objective = values && objectiveOf(mip, values);
  const infeasible: MipOutcome = { status: 'infeasible', values: null, objective: null, bound: cutoff };
  // A node whose bound is above the cutoff is pruned, so HiGHS's own bound no longer counts it.
  const bound = Math.min(stated, cutoff, objective ?? Infinity);
  switch (modelStatus) {
    case code.optimal:
      if (objective === null) return failed('optimal, but not within the tolerances');
      // With a cutoff below the optimum, HiGHS reports the best point that it found as optimal.
      if (objective > cutoff + tolerance(cutoff)) return infeasible;
      return { status: 'optimal', values, objective, bound: Math.min(stated, objective) };
    case code.infeasible:
    case code.objectiveBound:
      return infeasible;
    case code.unboundedOrInfeasible:
      if (isBounded(mip)) return infeasible;
      return failed('unbounded or infeasible');
    case code.solutionLimit:
    case code.interrupted:
    case code.iterationLimit:
      return { status: 'limit', values, objective, bound };
    case code.unbounded:
      return failed('unbounded');
    default:
      return failed(`HiGHS model status ${modelStatus}`);
  }
}
