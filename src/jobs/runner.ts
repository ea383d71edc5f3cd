import type { PlanRequest } from '../model/read-question.ts';
import type { SolvedStep } from '../solver/solve-step.ts';
import type { StepMessage } from '../store/due-jobs.ts';

/** The dependencies of running jobs. */
export interface Runner {
  db: D1Database;
  solveStep(request: PlanRequest, before?: Uint8Array, units?: number): Promise<SolvedStep>;
  solverVersion: string;
  /** Milliseconds since 1970. */
  now(): number;
  /** A random UUID. */
  newId(): string;
  /** Receives the error of a failed step. */
  onFault(message: StepMessage, error: unknown): void;
}
