/** Finds the server whose plan a command applies. */
import { Service } from '../claims/service.ts';
import { withoutCredentials } from '../terminal/credentials.ts';
import { UsageError } from '../terminal/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

export const SERVICE_FLAGS = { service: { type: 'string' } } as const;
export const SERVICE_HELP =
  '  --service URL        the server whose plan the run applies, with the key in RESTOW_API_KEY';

export interface ServiceValues {
  readonly service?: string | undefined;
  readonly prices?: string | undefined;
}

/** @returns undefined if neither the flag nor the environment names a server @throws UsageError */
export function serviceFor(
  values: ServiceValues,
  deployment: string,
  { env }: Terminal,
): { service: Service; url: string } | undefined {
  const url = values.service ?? env['RESTOW_SERVICE'];
  if (url === undefined) return undefined;
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
    throw new UsageError('--service must be an http or https URL, such as https://restow.example.com');
  const address = { url, deployment: encodeURIComponent(deployment) };
  const service = new Service(address, env['RESTOW_API_KEY'], env['RESTOW_API_KEY_FILE']);
  return { service, url: withoutCredentials(url) };
}
