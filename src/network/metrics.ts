/** The metrics that a process keeps in memory. */
import type { Labels, Metric } from './metrics-text.ts';

export class Counter implements Metric {
  readonly type = 'counter';
  readonly name: string;
  readonly help: string;
  readonly #counts = new Map<string, readonly [Labels, number]>();

  /** @param known label sets that start at 0, so that Prometheus sees their first increase */
  constructor(name: string, help: string, known: readonly Labels[] = []) {
    this.name = name;
    this.help = help;
    for (const labels of known) this.#counts.set(JSON.stringify(labels), [labels, 0]);
  }

  add(labels: Labels = {}): void {
    const key = JSON.stringify(labels);
    this.#counts.set(key, [labels, (this.#counts.get(key)?.[1] ?? 0) + 1]);
  }

  *samples() {
    for (const [labels, count] of this.#counts.values()) yield ['', labels, count] as const;
  }
}

export class Histogram implements Metric {
  readonly type = 'histogram';
  readonly name: string;
  readonly help: string;
  /** Upper bounds, ascending. */
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #sum = 0;

  constructor(name: string, help: string, bounds: readonly number[]) {
    this.name = name;
    this.help = help;
    this.#bounds = [...bounds, Number.POSITIVE_INFINITY];
    this.#counts = this.#bounds.map(() => 0);
  }

  observe(value: number): void {
    this.#sum += value;
    for (const [i, bound] of this.#bounds.entries()) if (value <= bound) this.#counts[i]++;
  }

  *samples() {
    for (const [i, bound] of this.#bounds.entries())
      yield [
        '_bucket',
        { le: bound === Number.POSITIVE_INFINITY ? '+Inf' : `${bound}` },
        this.#counts[i],
      ] as const;
    yield ['_sum', {}, this.#sum] as const;
    yield ['_count', {}, this.#counts.at(-1) ?? 0] as const;
  }
}

/** A gauge. It has no sample until it is set. */
export class Gauge implements Metric {
  readonly type = 'gauge';
  readonly name: string;
  readonly help: string;
  value: number | undefined;

  constructor(name: string, help: string, value?: number) {
    this.name = name;
    this.help = help;
    this.value = value;
  }

  *samples() {
    if (this.value !== undefined) yield ['', {}, this.value] as const;
  }
}
