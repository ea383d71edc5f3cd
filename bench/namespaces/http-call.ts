import { Agent, request } from 'node:http';
import type { Call } from '../case-study/requests.ts';

/** The URL of each service. Requests carry it, in place of service discovery. */
export type Routes = Record<string, string>;

const agent = new Agent({ keepAlive: true });

export function httpCall(call: Call, routes: Routes): Promise<void> {
  return new Promise((resolve, reject) => {
    request(routes[call.to], { method: 'POST', agent, signal: AbortSignal.timeout(30_000) }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${call.to}: HTTP ${response.statusCode}`));
      response.resume().on('end', resolve).on('error', reject);
    })
      .on('error', reject)
      .end(JSON.stringify({ call, routes }).padEnd(call.kilobytes * 500));
  });
}
