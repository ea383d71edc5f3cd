import type { InputError, Job, Problem } from './generated/types.gen.ts';

export type ProblemCode = Problem['type'] extends `${string}#${infer Code}` ? Code : never;

/** An error response. */
export class RestowError extends Error {
  override readonly name = 'RestowError';
  readonly status: number;
  /** `unknown` if the response is not from Restow, such as a proxy's error page. */
  readonly code: ProblemCode | 'unknown';
  /** Invalid fields, each with a JSON pointer. */
  readonly errors: InputError[];
  readonly requestId: string | null;
  /** Set if the error ended a wait for this job. */
  jobId?: string;

  constructor(response: Response, problem: Partial<Problem> | null) {
    super(problem?.detail ?? `The server responded with status ${response.status}.`);
    this.status = response.status;
    this.code = (String(problem?.type).split('#')[1] as ProblemCode | undefined) ?? 'unknown';
    this.errors = problem?.errors ?? [];
    this.requestId = response.headers.get('Restow-Request-Id');
  }
}

/** The server could not be reached, or did not respond in time. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  /** Set if the error ended a wait for this job. */
  jobId?: string;
}

/** A job ended without a plan. */
export class JobFailedError extends Error {
  override readonly name = 'JobFailedError';
  readonly job: Job;

  constructor(job: Job) {
    super(`Job ${job.id} ended without a plan: ${job.reason ?? job.state}`);
    this.job = job;
  }
}
