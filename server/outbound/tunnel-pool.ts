import type { Agent, ClientRequest, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';

type Open = (signal: AbortSignal) => Promise<Socket>;
type Options = RequestOptions & { openTunnel?: () => Promise<Socket> };

/**
 * Keeps tunnels to one server open between requests. Node's pool does not count a connection until it has its socket,
 * so requests wait for their turn here.
 */
export class TunnelPool {
  readonly #agent: Agent;
  readonly #waiting: (() => void)[] = [];
  #free: number;

  /** Takes over the agent's connections and its limit on them. */
  constructor(agent: Agent) {
    this.#agent = agent;
    this.#free = agent.maxSockets;
    agent.maxSockets = Infinity;
    agent.createConnection = ({ openTunnel }: Options, done) =>
      void openTunnel?.().then(
        (socket) => done?.(null, socket),
        (error) => done?.(error, undefined as never),
      );
  }

  /** @returns a function that starts the request. It must be called, or the turn is lost. */
  async prepare(
    send: (options: Options) => ClientRequest,
    open: Open,
    signal?: AbortSignal,
  ): Promise<() => ClientRequest> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return () => {
      try {
        const request = send({ agent: this.#agent, openTunnel: () => whileOpening(open, signal) });
        return request.once('close', () => this.#release());
      } catch (error) {
        this.#release();
        throw error;
      }
    };
  }

  #release(): void {
    const next = this.#waiting.shift();
    if (next) next();
    else this.#free++;
  }
}

/** A request's timeout must not close a tunnel that serves another request by then. */
function whileOpening(open: Open, signal?: AbortSignal): Promise<Socket> {
  const opening = new AbortController();
  const abort = (): void => opening.abort();
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort);
  return open(opening.signal).finally(() => signal?.removeEventListener('abort', abort));
}
