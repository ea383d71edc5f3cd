import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Access } from './api.ts';

/** When a client dies: before its n-th write reaches the API server, or once it is done and the answer is lost. */
export interface Death {
  readonly write: number;
  readonly when: 'before' | 'after';
}

/** What changes nothing, or only says what was done, and the renewals of a lease, whose number is a matter of time. */
const PASSING = /dryRun=All|selfsubject|\/events$|^PUT .*leases/;

/**
 * Stands between a client and the API server and counts the writes. At the one that is meant it calls `kill`, and forwards nothing of this
 * client any more: what a dead process had sent last is not made up afterwards.
 */
export class Proxy {
  readonly #server = createServer(async (question, answer) => {
    const line = `${question.method} ${question.url}`;
    if (question.method !== 'GET' && !PASSING.test(line)) await this.beforeWrite(line);
    if (!answer.destroyed) this.#forward(question, answer);
  });
  /** Holds a write back, so that a test can act at an exact point of a run. */
  beforeWrite: (line: string) => Promise<unknown> = async () => undefined;
  readonly #access: Access;
  readonly #death: Death | undefined;
  readonly #kill: () => void;
  #isDead = false;
  /** Writes so far, as `PATCH /api/v1/…`. */
  readonly writes: string[] = [];
  /** Says which requests get an error in place of an answer: an HTTP status, or 0 for none at all. */
  refuse: (method: string, url: string) => number | undefined = () => undefined;

  constructor(access: Access, death?: Death, kill: () => void = () => undefined) {
    this.#access = access;
    this.#death = death;
    this.#kill = kill;
  }

  /** @returns its address */
  async start(): Promise<string> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #forward(question: IncomingMessage, answer: ServerResponse): void {
    const { method = 'GET', url = '/' } = question;
    const refused = this.refuse(method, url);
    if (refused !== undefined) {
      fail(answer, refused);
      return;
    }
    const isWrite = method !== 'GET' && !PASSING.test(`${method} ${url}`);
    if (isWrite && !this.#isDead) this.writes.push(`${method} ${url}`);
    const isLast = isWrite && this.writes.length === this.#death?.write;
    if (isLast && this.#death?.when === 'before') this.#die();
    if (this.#isDead) {
      answer.destroy();
      return;
    }
    const forwarded = request(`${this.#access.server}${url}`, {
      method,
      ca: this.#access.authority,
      headers: { ...question.headers, host: new URL(this.#access.server).host },
    });
    forwarded.on('response', (response) => {
      if (isLast) this.#die();
      if (this.#isDead) {
        answer.destroy();
        response.resume();
        return;
      }
      answer.writeHead(response.statusCode ?? 502, response.headers);
      response.pipe(answer);
      response.on('error', () => answer.destroy());
    });
    forwarded.on('error', () => answer.destroy());
    // A write that has left comes to its end. Cut off, an eviction may count against its budget and not delete the pod, for two minutes.
    answer.on('close', () => {
      if (method === 'GET' || !question.complete) forwarded.destroy();
    });
    question.pipe(forwarded);
  }

  #die(): void {
    this.#isDead = true;
    this.#kill();
  }
}

function fail(answer: ServerResponse, code: number): void {
  if (code === 0) {
    answer.destroy();
    return;
  }
  const status = { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, message: 'made up by a test' };
  answer.writeHead(code, { 'content-type': 'application/json', 'retry-after': '1' });
  answer.end(JSON.stringify(status));
}
