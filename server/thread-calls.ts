import type { MessagePort, Transferable, Worker } from 'node:worker_threads';

type Message = { id: number } & (
  | { method: string; args: unknown[] }
  | { result: unknown }
  | { error: unknown }
);

export type Call = <Result>(method: string, ...args: unknown[]) => Promise<Result>;

/**
 * Lets two threads call each other's functions. A stream among the arguments is transferred.
 * @param own what the other thread may call
 * @returns a function that calls the other thread. Open calls are rejected if that thread dies.
 */
export function connectThreads(port: Worker | MessagePort, own: object): Call {
  const open = new Map<number, PromiseWithResolvers<unknown>>();
  let calls = 0;
  port.on('message', async (message: Message) => {
    const { id } = message;
    if ('method' in message) {
      try {
        port.postMessage({ id, result: await Reflect.get(own, message.method)(...message.args) });
      } catch (error) {
        port.postMessage({ id, error });
      }
      return;
    }
    if ('error' in message) open.get(id)?.reject(message.error);
    else open.get(id)?.resolve(message.result);
    open.delete(id);
  });
  port.on('error', (error) => {
    for (const { reject } of open.values()) reject(error);
  });
  return <Result>(method: string, ...args: unknown[]) => {
    const [id, answer] = [calls++, Promise.withResolvers<unknown>()];
    const streams = args.filter((each) => each instanceof ReadableStream);
    port.postMessage({ id, method, args }, streams as unknown as Transferable[]);
    open.set(id, answer);
    return answer.promise as Promise<Result>;
  };
}
