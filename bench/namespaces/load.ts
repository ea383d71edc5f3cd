/** Sends a file's requests from four closed-loop clients, and prints the response times in milliseconds. */
import { readFileSync } from 'node:fs';
import type { Call } from '../case-study/requests.ts';
import { httpCall, type Routes } from './http-call.ts';

const CLIENTS = 4;
const WARM_UP = 24;
const { requests, routes }: { requests: Call[]; routes: Routes } = JSON.parse(
  readFileSync(process.argv[2], 'utf8'),
);

async function send(calls: readonly Call[]): Promise<number[]> {
  const queue = calls.values();
  const times: number[] = [];
  const client = async () => {
    for (const call of queue) {
      const start = performance.now();
      await httpCall(call, routes);
      times.push(performance.now() - start);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return times;
}

await send(requests.slice(0, WARM_UP));
console.log(JSON.stringify(await send(requests)));
