/** A microservice: waits 1 ms, makes its calls stage by stage, and answers. Arguments: address, port. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Call } from '../case-study/requests.ts';
import { httpCall, type Routes } from './http-call.ts';

createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  try {
    const { call, routes } = (await json(request)) as { call: Call; routes: Routes };
    await sleep(1);
    for (const stage of call.stages) await Promise.all(stage.map((next) => httpCall(next, routes)));
    response.end(Buffer.alloc(call.kilobytes * 500));
  } catch {
    response.writeHead(502).end();
  }
}).listen(Number(process.argv[3]), process.argv[2], () => console.error('Listening'));
