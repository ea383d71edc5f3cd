import type { OpenablePool } from '../../model/options/openable.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import type { NodeTemplate } from './templates.ts';

/** One instance type in one zone of one node group. */
export interface Offer {
  readonly pool: OpenablePool;
  readonly template: NodeTemplate;
  readonly capacity: Amounts;
}

function sizeOf(capacity: Amounts, resource: string): bigint {
  return resource === 'nodes' ? ONE : (capacity.get(resource) ?? 0n);
}

/** How many of the wanted nodes fit within the limits. */
export function fittingCount(wanted: number, capacity: Amounts, headroom: Amounts): number {
  const counts = [...headroom]
    .filter(([resource]) => sizeOf(capacity, resource) > 0n)
    .map(([resource, left]) => Number(left / sizeOf(capacity, resource)));
  return Math.max(0, Math.min(wanted, ...counts));
}

/** @returns undefined if the opened nodes keep all limits; otherwise as many of them as do, in the order of the offers */
export function withinLimits(
  offers: readonly Offer[],
  opened: readonly { node: string }[],
): OpenablePool[] | undefined {
  const byPool = Map.groupBy(opened, ({ node }) => node.replace(/-new-\d+$/, ''));
  const left = new Map<NodeTemplate, Amounts>();
  const pools = offers.flatMap(({ pool, template, capacity }) => {
    const headroom = left.get(template) ?? template.headroom;
    const count = fittingCount(byPool.get(pool.name)?.length ?? 0, capacity, headroom);
    left.set(
      template,
      new Map(
        [...headroom].map(([resource, amount]) => [
          resource,
          amount - BigInt(count) * sizeOf(capacity, resource),
        ]),
      ),
    );
    return count > 0 ? [{ ...pool, count }] : [];
  });
  return pools.reduce((sum, { count }) => sum + count, 0) === opened.length ? undefined : pools;
}
