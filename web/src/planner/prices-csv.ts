import type { Report } from '../../../src/planning/report/format.ts';
import { asText, csvOf } from '../ui/csv.ts';

/** The prices in use, as a price file to edit. Nodes of one type share a row, unless their prices differ. */
export function pricesCsv({ nodes, currency }: Pick<Report, 'nodes' | 'currency'>): string {
  const running = nodes.filter(({ outcome }) => outcome !== 'added');
  const byType = Map.groupBy(running, ({ instanceType, isSpot }) => `${instanceType} ${isSpot}`);
  const rows = [...byType.values()].flatMap((same) => {
    const [{ instanceType: type, pricePerHour: price }] = same;
    // A type whose name a spreadsheet would change is listed by its nodes.
    const isShared = asText(type) === type && same.every(({ pricePerHour }) => pricePerHour === price);
    return same.slice(0, isShared ? 1 : undefined).map(({ name, isSpot, pricePerHour = '' }) => ({
      instanceType: isShared ? type : '',
      capacityType: isSpot ? 'spot' : 'on-demand',
      node: isShared ? '' : asText(name),
      pricePerHour,
      currency,
    }));
  });
  return csvOf(rows);
}
