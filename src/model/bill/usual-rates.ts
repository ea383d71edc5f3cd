/** What the clouds usually charge for traffic. */

import { formatMoney, money } from '../decimal.ts';
import { REGION_CODES } from '../places/cloud-names.ts';
import type { Cloud } from '../snapshot/bill.ts';

/** USD per GB sent. AWS charges 0.01 at each end of a transfer between zones. */
const USUAL_RATES: Readonly<Record<Cloud, Record<'zone' | 'region' | 'far' | 'internet', string>>> = {
  aws: { zone: '0.02', region: '0.02', far: '0.09', internet: '0.09' },
  azure: { zone: '0', region: '0.02', far: '0.05', internet: '0.087' },
  google: { zone: '0.01', region: '0.02', far: '0.08', internet: '0.12' },
};

/** The lowest usual rate between regions. It stands for a provider that nothing names. */
export const LOWEST_REGION_RATE = '0.02';

/** Units of a currency per USD, as rough as the rates themselves. */
// biome-ignore format: a table
const PER_DOLLAR: Readonly<Record<string, number>> = {
  USD: 1, EUR: 0.88, GBP: 0.76, CHF: 0.82, CAD: 1.4, AUD: 1.5, SGD: 1.3, NZD: 1.7, AED: 3.7, ILS: 3.4, MYR: 4.2,
  PLN: 3.7, SAR: 3.75, BRL: 5.5, RON: 4.5, CNY: 7, DKK: 6.5, HKD: 8, NOK: 10, SEK: 10, MXN: 20, ZAR: 20, CZK: 20, TWD: 30, THB: 35,
  TRY: 40, UAH: 40, PHP: 60, INR: 90, RUB: 90, JPY: 150, HUF: 350, CLP: 950, KRW: 1400, COP: 4000,
  IDR: 16_000, VND: 25_000,
};

/** @returns undefined for a currency without a known exchange rate */
export function fromDollars(amount: string, currency: string): string | undefined {
  const rate = PER_DOLLAR[currency];
  return rate === undefined ? undefined : formatMoney((money(amount) * money(rate)) / money(1));
}

/** Azure's regions by continent. Those of Asia, Oceania, the Middle East and Africa match none. */
const AZURE_CONTINENTS = {
  southAmerica: /^(brazil|chile)/,
  northAmerica: /us\d?(euap|stage)?$|^(canada|mexico|usgov|usdod)/,
  europe:
    /europe$|^(uk|france|germany|switzerland|norway|sweden|poland|italy|spain|austria|belgium|denmark|finland|greece)/,
};

export function ratesOf(cloud: Cloud): Readonly<Record<'zone' | 'internet', string>> {
  return USUAL_RATES[cloud];
}

/** Between two regions of one cloud. A name that is no code of that cloud, such as `aws-ohio`, gets its lowest rate. */
export function regionRate(cloud: Cloud, from: string, to: string): string {
  const rates = USUAL_RATES[cloud];
  if (![from, to].every((region) => REGION_CODES[cloud].test(region))) return rates.region;
  if (cloud === 'azure') return azureRate(from, to);
  const area = (region: string): string => region.split('-')[0].replace(/^(ca|northamerica)$/, 'us');
  // AWS's low rate depends on the sender alone. Google's holds within North America and within Europe.
  const isNear = /^(us|eu|europe)$/.test(area(from)) && (cloud === 'aws' || area(from) === area(to));
  return isNear ? rates.region : rates.far;
}

/** The sender's continent sets the rate. Only North America and Europe have a lower one within themselves. */
function azureRate(from: string, to: string): string {
  const own = Object.values(AZURE_CONTINENTS).find((continent) => continent.test(from));
  if (own === undefined) return '0.08';
  if (own === AZURE_CONTINENTS.southAmerica) return '0.16';
  return USUAL_RATES.azure[own.test(to) ? 'region' : 'far'];
}
