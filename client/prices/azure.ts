import { z } from 'zod';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { type Machine, type Provider, pages, unanimous } from './provider.ts';

const Item = z.object({
  armSkuName: z.string(),
  skuName: z.string(),
  productName: z.string(),
  retailPrice: z.number(),
  type: z.string(),
  unitOfMeasure: z.string(),
  effectiveStartDate: z.string().default(''),
});
type Item = z.infer<typeof Item>;
const Page = z.object({ Items: z.array(Item), NextPageLink: z.string().nullish() });

/** The Retail Prices API. It needs no credentials. */
export const azure: Provider = async (machines, { url }) => {
  const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
  const items: Item[] = [];
  for (const type of new Set(machines.map(({ instanceType }) => instanceType))) {
    const filter = `serviceName eq 'Virtual Machines' and priceType eq 'Consumption' and armRegionName eq ${quoted(machines[0].region)} and armSkuName eq ${quoted(type)}`;
    const first = new URL(`${url}/api/retail/prices?$filter=${encodeURIComponent(filter)}`);
    for await (const page of pages(first, Page.parse, ({ NextPageLink }) =>
      NextPageLink ? new URL(NextPageLink) : undefined,
    ))
      items.push(...page.Items);
  }
  const now = new Date().toISOString();
  return machines.map((machine) => {
    const own = items.filter((item) => matches(item, machine) && item.effectiveStartDate <= now);
    const latest = own
      .map(({ effectiveStartDate }) => effectiveStartDate)
      .sort()
      .at(-1);
    return unanimous(
      own
        .filter((item) => item.effectiveStartDate === latest)
        .map(({ retailPrice }) => formatMoney(money(retailPrice.toFixed(9)))),
    );
  });
};

function matches(item: Item, { instanceType, os, capacityType }: Machine): boolean {
  return (
    item.armSkuName.toLowerCase() === instanceType.toLowerCase() &&
    item.type === 'Consumption' &&
    item.unitOfMeasure === '1 Hour' &&
    item.retailPrice > 0 &&
    !/Low Priority|Cloud ?Services/i.test(`${item.skuName} ${item.productName}`) &&
    /Windows/.test(item.productName) === (os === 'windows') &&
    (/Spot/.test(item.skuName) ? 'spot' : 'on-demand') === capacityType
  );
}
