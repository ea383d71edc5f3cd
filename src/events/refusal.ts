/** Reads why a receiver has not taken an event. */

const MAX_DETAIL_LENGTH = 200;

const DIRECT = 'Only hosts in EVENT_HOSTS are reached through HTTPS_PROXY, or at a private address.';

/** The start of a response's body, such as Slack's `channel_not_found`. It ends the body. */
export async function startOfBody({ body }: Response): Promise<string> {
  const reader = body?.getReader();
  const first = await reader?.read().catch(() => undefined);
  await reader?.cancel().catch(() => undefined);
  return oneLine(new TextDecoder().decode(first?.value?.subarray(0, 4 * MAX_DETAIL_LENGTH)));
}

/** Gives only the error's code, because its message may quote the URL, which is a chat's secret. */
export function whyUnreachable(error: unknown, isListed: boolean): string {
  const { code, cause } = Object(error);
  const known = [code, Object(cause).code].find((each) => /^[A-Z][A-Z\d_]{0,60}$/.test(each ?? ''));
  const failure = known ? `The connection failed with ${known}.` : 'The connection failed.';
  return isListed ? failure : `${failure} ${DIRECT}`;
}

/** The milliseconds that `Retry-After` asks for. Undefined without a valid header. */
export function retryAfter({ headers }: Response, now: number): number | undefined {
  const text = headers.get('Retry-After') ?? '';
  const delay = /^\d+(\.\d+)?$/.test(text) ? 1_000 * Number(text) : Date.parse(text) - now;
  return Number.isNaN(delay) ? undefined : Math.ceil(delay);
}

function oneLine(text: string): string {
  return text
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, MAX_DETAIL_LENGTH)
    .toWellFormed();
}
