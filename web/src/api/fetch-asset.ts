import { ConnectionError } from '../../../sdk/typescript/src/index.ts';

/** One of the page's own static files. */
export async function fetchAsset(url: string): Promise<string> {
  const response = await fetch(url).catch((cause) => {
    throw new ConnectionError(`No response from ${location.host}.`, { cause });
  });
  if (!response.ok) throw new Error(`${url}: status ${response.status}. Reload the page.`);
  return response.text();
}
