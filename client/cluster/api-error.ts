/** For `catch`: lets answers of these statuses pass, as what was wanted is so already, or can't be. */
export function throwUnless(...statuses: readonly number[]): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof ApiError) || !statuses.includes(error.status)) throw error;
  };
}

/** For `catch`: what was written on is not as it was, and the next look decides anew. */
export function throwUnlessOutdated(error: unknown): undefined {
  if (!(error instanceof ApiError) || !error.isOutdated) throw error;
}

/** An answer of the API server that is none of success, or no answer at all. */
export class ApiError extends Error {
  override name = 'ApiError';
  /** HTTP status; 0: there was no answer, and a write may or may not have been made. */
  readonly status: number;
  /** As `metav1.Status` has it: `Conflict`, `Expired`, … */
  readonly reason: string;
  /** The messages in the Status's `details.causes`. For a refused eviction, they name the budget. */
  readonly causes: readonly string[];

  constructor(status: number, reason: string, message: string, causes: readonly string[] = []) {
    super(message);
    this.status = status;
    this.reason = reason;
    this.causes = causes;
  }

  /**
   * Whether the object changed or vanished, so that the caller must read it again. A JSON Patch gets 422 if its
   * `test` fails, and 404 if the object is gone.
   */
  get isOutdated(): boolean {
    return this.status === 409 || this.status === 404 || this.status === 422;
  }

  /** The namespace is being deleted, and accepts no new pods or evictions. */
  get isNamespaceTerminating(): boolean {
    return this.status === 403 && this.message.includes('because it is being terminated');
  }

  /** An admission webhook with `failurePolicy: Fail` did not answer. */
  get isWebhookFailure(): boolean {
    return this.status === 500 && this.message.includes('failed calling webhook');
  }

  /** Worth another try as it is: no answer, too many requests, or a server that is not well. */
  get isPassing(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}
