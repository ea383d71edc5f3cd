/** An expected error that ends a command. It is printed without a stack trace. */
export class Failure extends Error {
  override name = 'Failure';
  /** 1: it could not be done; 2: what was given is wrong. */
  readonly exitCode: 1 | 2;

  constructor(message: string, exitCode: 1 | 2 = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** @param error of `fetch`: its cause says more, but for a host with several addresses only by a code */
export function unreachable(host: string, { message, cause }: Error): Failure {
  const { message: why, code } = (cause ?? {}) as { message?: string; code?: string };
  return new Failure(`cannot reach ${host}: ${why || code || message}`);
}
