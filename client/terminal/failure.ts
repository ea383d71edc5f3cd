/** An expected error that ends a command. It is printed without a stack trace. */
export class Failure extends Error {
  override name = 'Failure';
  /** 1 if the operation failed, 2 for invalid input. */
  readonly exitCode: 1 | 2;

  constructor(message: string, exitCode: 1 | 2 = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** @param error from `fetch`. Its cause has the details, but only a code if the host has several addresses. */
export function unreachable(host: string, { message, cause }: Error): Failure {
  const { message: why, code } = (cause ?? {}) as { message?: string; code?: string };
  return new Failure(`cannot reach ${host}: ${why || code || message}`);
}

/** The JSON of a service's successful response. */
export async function jsonOf(response: Response, host: string): Promise<unknown> {
  const text = await response.text().catch((error: Error) => {
    throw unreachable(host, error);
  });
  try {
    return JSON.parse(text);
  } catch {
    throw new Failure(
      `${host} is not a Restow service, or is behind a sign-in page: the response is not JSON`,
    );
  }
}
