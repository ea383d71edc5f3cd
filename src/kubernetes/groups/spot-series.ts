import { googleSeriesOf, specialKindOf } from '../machines/names.ts';
import type { ClusterNode } from '../objects/node.ts';
import { isGpuNode } from './instance-types.ts';

/**
 * The machine series that a cluster runs as Google's spot nodes. Each series has its own spot discount, so an estimate
 * can compare only the types of one series. GPU machines are left out, because their GPU decides their series.
 */
export class SpotSeries {
  readonly #running: ReadonlySet<string>;

  constructor(workers: readonly ClusterNode[]) {
    const spot = workers.filter((node) => node.capacityType === 'spot' && !isGpuNode(node));
    this.#running = new Set(spot.flatMap(({ instanceType }) => googleSeriesOf(instanceType) ?? []));
  }

  includes(instanceType: string): boolean {
    return this.#running.size > 0 && this.#running.has(googleSeriesOf(instanceType) ?? '');
  }

  /** Whether a spot node of this type would be a change of series. */
  isOther(instanceType: string): boolean {
    const series = this.#running.size > 0 ? googleSeriesOf(instanceType) : undefined;
    return series !== undefined && !this.#running.has(series) && specialKindOf(instanceType, false) !== 'gpu';
  }

  note(): string {
    const names = [...this.#running].sort().join(', ').toUpperCase();
    return `Spot nodes stay in their machine series (${names}), because Google discounts each series differently. To allow others, supply a catalog with spot prices: restow prices --catalog.`;
  }
}
