import type { Problem } from '../../model/problem.ts';
import type { Engine } from '../highs.ts';
import { Replicas } from '../packing/replicas.ts';
import { type SelectionModel, selectionModel } from '../selection/master.ts';
import type { State } from './state.ts';

/** The problem, and what stages derive from it on demand. None of it is stored between steps. */
export class Context {
  readonly problem: Problem;
  readonly engine: Engine;
  /** Whether to use up the work limit instead of ending when progress stalls. */
  readonly isExhaustive: boolean;
  #model: SelectionModel | undefined;
  #replicas: Replicas | undefined;
  #base: Context | undefined;

  constructor(problem: Problem, engine: Engine, isExhaustive: boolean) {
    this.problem = problem;
    this.engine = engine;
    this.isExhaustive = isExhaustive;
  }

  get model(): SelectionModel {
    this.#model ??= selectionModel(this.problem);
    return this.#model;
  }

  get replicas(): Replicas {
    this.#replicas ??= new Replicas(this.problem);
    return this.#replicas;
  }

  /** The same request without new nodes; undefined where it allows none. */
  get base(): Context | undefined {
    const { withoutOpenable } = this.problem;
    this.#base ??= withoutOpenable && new Context(withoutOpenable(), this.engine, false);
    return this.#base;
  }
}

export interface StageEnd {
  /** Whether its phase is over. */
  readonly isLast: boolean;
  /** Work units that it has not yielded. */
  readonly work?: number;
}

/** One piece of a phase. It changes the state that it is given, and yields work units as it goes. */
export type Stage = Generator<number, StageEnd, void> | AsyncGenerator<number, StageEnd, void>;

export interface PipelinePhase {
  /** Asked before each of its stages. */
  isWanted(context: Context, state: State): boolean;
  stage(context: Context, state: State): Stage;
}
