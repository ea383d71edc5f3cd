import { formatMoney, money } from '../decimal.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../snapshot.ts';
import { usualPrice } from './usual-price.ts';
import { fromDollars } from './usual-rates.ts';

/**
 * Converts a rate in USD to the snapshot's currency. Without a built-in exchange rate, the median node's price beside its
 * usual one sets the scale. The result is undefined if no node has both a price and a size.
 */
export function dollarConverter({
  nodes,
  currency = DEFAULT_CURRENCY,
}: Snapshot): (dollars: string) => string | undefined {
  if (fromDollars('1', currency) !== undefined) return (dollars) => fromDollars(dollars, currency);
  const median = nodes
    .flatMap(({ pricePerHour = 0, allocatable }) => {
      const usual = usualPrice(allocatable);
      return usual && money(pricePerHour) > 0n
        ? { price: money(pricePerHour), usual: money(usual.toFixed(6)) }
        : [];
    })
    .sort((a, b) => Number(a.price * b.usual - b.price * a.usual))
    .find((_, i, all) => i === all.length >> 1);
  return (dollars) => median && formatMoney((money(dollars) * median.price) / median.usual);
}
