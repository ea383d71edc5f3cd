import { pipeline } from 'node:stream/promises';
import { parse } from 'csv-parse';
import { type Bytes, decodeStream } from '../../src/input/bytes.ts';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { isOverlong, LINE_TOO_LONG } from '../../src/model/input/table-lines.ts';
import { download, type Provider, unanimous } from './provider.ts';

/** Billing operations of plain Linux, and of Windows with its licence. Others add software or bring a licence. */
const OPERATIONS: Readonly<Record<string, string>> = { linux: 'RunInstances', windows: 'RunInstances:0002' };
const ON_DEMAND = {
  TermType: 'OnDemand',
  Tenancy: 'Shared',
  CapacityStatus: 'Used',
  MarketOption: 'OnDemand',
  Unit: 'Hrs',
  Currency: 'USD',
};

type Row = Record<string, string>;

/** The Price List Bulk API. It needs no credentials, and has no spot prices. */
export const aws: Provider = async (machines, { url }) => {
  const types = new Set(
    machines
      .filter(({ capacityType }) => capacityType === 'on-demand')
      .map(({ instanceType }) => instanceType),
  );
  const file = new URL(
    `${url}/offers/v1.0/aws/AmazonEC2/current/${encodeURIComponent(machines[0].region)}/index.csv`,
  );
  const rows = types.size === 0 ? [] : await download(file, (response) => onDemandRows(response, types));
  return machines.map(({ instanceType, os, capacityType }) => {
    const own = rows.filter(
      (row) => row['Instance Type'] === instanceType && row['operation'] === OPERATIONS[os],
    );
    return capacityType === 'on-demand'
      ? unanimous(own.map((row) => formatMoney(money(row['PricePerUnit']))))
      : undefined;
  });
};

/** Drops the metadata above the header, and the reserved-instance rows that make up most of the file. */
async function* candidateLines(body: Bytes): AsyncGenerator<string> {
  let rest = '';
  const wanted = (line: string): boolean => /^"?SKU"?,|^([^,]*,){1,3}"?OnDemand"?,/.test(line);
  for await (const text of decodeStream(body)) {
    const lines = (rest + text).split('\n');
    if (lines.some(isOverlong)) throw new Error(LINE_TOO_LONG);
    rest = lines.pop() ?? '';
    yield* lines.filter(wanted).map((line) => `${line}\n`);
  }
  if (wanted(rest)) yield rest;
}

/** A region's file has hundreds of megabytes, so it is filtered as it arrives. */
async function onDemandRows({ body }: Response, types: ReadonlySet<string>): Promise<Row[]> {
  if (!body) throw new Error('the response is empty');
  const rows: Row[] = [];
  let header: string[] = [];
  await pipeline(candidateLines(body), parse(), async (records: AsyncIterable<string[]>) => {
    for await (const record of records) {
      if (record[0] === 'SKU') header = record;
      if (!types.has(record[header.indexOf('Instance Type')])) continue;
      const row: Row = Object.fromEntries(header.map((name, i) => [name, record[i]]));
      if (
        Object.entries(ON_DEMAND).every(([name, value]) => (row[name] || value) === value) &&
        Number(row['PricePerUnit']) > 0
      )
        rows.push(row);
    }
  });
  if (header.length === 0) throw new Error('the response is not an AWS price list');
  return rows;
}
