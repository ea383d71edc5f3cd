import type { Socket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { BlockList, isIP, isIPv6 } from 'node:net';
import { json } from 'node:stream/consumers';
import { METRICS_TYPE } from '../../../src/network/metrics-text.ts';
import { exposition, type Sample } from '../metrics.ts';
import { roundTrip, serveEcho } from './echo.ts';
import { Iperf } from './iperf.ts';
import {
  MAX_CLOCK_SKEW_MS,
  type Peer,
  type ProbeReply,
  type ProbeRequest,
  seal,
  type Task,
  unseal,
} from './protocol.ts';

export interface ProbeOptions extends Peer {
  readonly port: number;
  readonly token: string;
  readonly peers: readonly string[];
}

const MAX_BODY_BYTES = 4_096;
const METRICS_TTL_MS = 900_000;

export class Probe {
  readonly #options: ProbeOptions;
  readonly #iperf: Iperf;
  readonly #http: Server;
  readonly #usedIds = new Set<string>();
  readonly #latest = new Map<string, Sample>();
  #echo: Socket | undefined;

  constructor(options: ProbeOptions) {
    this.#options = options;
    this.#iperf = new Iperf(options.address, options.port + 1);
    this.#http = createServer({ requestTimeout: 10_000 }, (request, response) => {
      this.#route(request).then(
        ([status, body]) => {
          const isText = typeof body === 'string';
          response.writeHead(status, { 'content-type': isText ? METRICS_TYPE : 'application/json' });
          response.end(isText ? body : JSON.stringify(body));
        },
        () => response.writeHead(400).end(),
      );
    });
  }

  async listen(): Promise<void> {
    const { address, port, token } = this.#options;
    this.#echo = await serveEcho(this.#options, port, token);
    await once(this.#http.listen(port, address), 'listening');
  }

  async close(): Promise<void> {
    this.#echo?.close();
    this.#http.close().closeAllConnections();
    await this.#iperf.stop();
  }

  async #route(request: IncomingMessage): Promise<[status: number, body: string | object]> {
    const { token } = this.#options;
    const route = `${request.method} ${request.url}`;
    if (route === 'GET /healthz' || route === 'GET /readyz') return [200, 'ok\n'];
    if (route === 'GET /metrics') return [200, exposition([...this.#latest.values()])];
    if (route !== 'POST /tasks') return [404, { message: 'not found' }];
    const message = unseal<ProbeRequest>(token, 'request', await json(limited(request)));
    if (!message) return [401, { message: 'the probe uses a different token' }];
    const reply = await this.#accept(message).catch((error: Error) => ({ error: error.message }));
    return [200, seal(token, `reply ${message.id}`, reply)];
  }

  async #accept({ id, node, time, task }: ProbeRequest): Promise<ProbeReply> {
    if (node !== this.#options.name)
      throw new Error(`this is the probe of ${this.#options.name}, not ${node}`);
    if (!(Math.abs(Date.now() - time) <= MAX_CLOCK_SKEW_MS))
      throw new Error('the clocks of collector and probe differ by more than 5 minutes');
    if (this.#usedIds.has(id)) throw new Error('the request was already used');
    this.#usedIds.add(id);
    setTimeout(() => this.#usedIds.delete(id), 2 * MAX_CLOCK_SKEW_MS).unref();
    if (task.action === 'ping' || task.action === 'send') return this.#measure(task);
    if (task.action !== 'receive' && task.action !== 'release') throw new Error('unknown action');
    await this.#iperf[task.action](task.test);
    return {};
  }

  async #measure(task: Extract<Task, { peer: Peer }>): Promise<ProbeReply> {
    const { name, port, token, peers } = this.#options;
    const { peer } = task;
    if (!(await isPeer(peer.address, peers)))
      throw new Error(`${peer.address} is not among the probe's peers`);
    const measuring =
      task.action === 'ping'
        ? roundTrip(this.#options, peer, port, token)
        : this.#iperf.send(peer.address, task.seconds);
    const reply = await measuring.then(
      (value) => ({ value }),
      (error: Error) => ({ error: error.message }),
    );
    this.#record({
      kind: task.action === 'ping' ? 'latency' : 'bandwidth',
      from: name,
      to: peer.name,
      ...reply,
    });
    return reply;
  }

  /** Series expire, so that nodes that left disappear from the metrics. */
  #record(sample: Sample): void {
    const key = `${sample.kind} ${sample.to}`;
    this.#latest.set(key, sample);
    setTimeout(() => this.#latest.get(key) === sample && this.#latest.delete(key), METRICS_TTL_MS).unref();
  }
}

async function* limited(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) throw new Error('the request is too large');
    yield chunk;
  }
}

/**
 * Whether an address belongs to a probe. The list is the probe's own, so even a collector cannot aim it elsewhere.
 * @param peers addresses, or names such as a headless Service's, which are resolved on each call
 * @param resolver queries DNS directly, because musl's getaddrinfo truncates long answers
 */
export async function isPeer(
  address: string,
  peers: readonly string[],
  resolver: Resolver = new Resolver({ timeout: 2_000, tries: 2 }),
): Promise<boolean> {
  if (isIP(address) === 0) return false;
  const family = (ip: string) => (isIPv6(ip) ? 'ipv6' : 'ipv4');
  const resolve = (name: string) => (isIPv6(address) ? resolver.resolve6(name) : resolver.resolve4(name));
  const answers = await Promise.allSettled(peers.map((peer) => (isIP(peer) ? [peer] : resolve(peer))));
  const known = new BlockList();
  for (const answer of answers)
    if (answer.status === 'fulfilled') for (const ip of answer.value) known.addAddress(ip, family(ip));
  if (known.check(address, family(address))) return true;
  const failed = answers.find((answer) => answer.status === 'rejected');
  if (failed) throw new Error(`cannot resolve the probe's peers: ${failed.reason.message}`);
  return false;
}
