/** The clocks of this machine and of the API server. */

/** A time by both local clocks: the monotonic one stops while the machine sleeps, and the wall clock can be set back. */
export interface Timestamp {
  readonly monotonic: number;
  readonly wall: number;
}

export function timestamp(): Timestamp {
  return { monotonic: performance.now(), wall: Date.now() };
}

/** Elapsed milliseconds by the clock that shows more. */
export function elapsedSince({ monotonic, wall }: Timestamp): number {
  return Math.max(performance.now() - monotonic, Date.now() - wall);
}

/** The API server's time, from the `Date` headers of its responses. Before the first one, it is the local time. */
export class ServerClock {
  #setting: { readonly time: number; readonly at: Timestamp } | undefined;

  /** In milliseconds since 1970. */
  get now(): number {
    return this.#setting ? this.#setting.time + Math.floor(elapsedSince(this.#setting.at)) : Date.now();
  }

  /**
   * Corrects the clock only as far as a response proves necessary. The header has whole seconds, and a busy process
   * reads it late, so it may have been written at any time since the request.
   */
  observe(header: string | undefined, sentAt: Timestamp): void {
    const [earliest, { now }] = [Date.parse(header ?? ''), this];
    if (Number.isNaN(earliest)) return;
    const time = Math.max(earliest, Math.min(now, earliest + 1000 + Math.ceil(elapsedSince(sentAt))));
    if (time !== now || this.#setting === undefined) this.#setting = { time, at: timestamp() };
  }
}
