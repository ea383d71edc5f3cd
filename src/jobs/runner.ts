import type { SolvedStep, StepRequest } from '../solver/solve-step.ts';
import type { StepMessage } from '../store/due-jobs.ts';

/** Whom a solve is for, on a platform where solves wait in a queue. */
export interface Caller {
  tenant: string;
  /** Aborted once the caller has left. */
  signal?: AbortSignal | undefined;
}

/** The dependencies of running jobs. */
export interface Runner {
  db: D1Database;
  solveStep(request: StepRequest, before?: Uint8Array, units?: number, caller?: Caller): Promise<SolvedStep>;
  solverVersion: string;
  /** Milliseconds since 1970. */
  now(): number;
  /** A random UUID. */
  newId(): string;
  /** Receives the error of a failed step. */
  onFault(message: StepMessage, error: unknown): void;
}
