/** Price sheets and latency tables as spreadsheets save them. */
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { decode, fileText } from '../../../src/input/bytes.ts';
import { parseDocument } from '../../../src/input/documents.ts';
import { ErrorList } from '../../../src/model/values/error-list.ts';
import { networkIn, type StatedNetwork, withStatedNetwork } from '../../../src/network/stated-network.ts';
import { parsePrices } from '../../../src/prices/parse.ts';
import { settle } from '../../../src/prices/readings.ts';

/** Without nodes, only the spelling decides. */
function prices(text: string) {
  const { book, doubt } = settle(
    parsePrices(text, () => {}),
    [],
  );
  if (doubt) throw new Error(doubt);
  return book;
}
const monthly = (text: string) =>
  prices(text).prices?.map(({ pricePerHour }) => Math.round(Number(pricePerHour) * 73_000) / 100);
const latencies = (text: string) =>
  (networkIn(text) as StatedNetwork).latency?.pairs.map(({ microseconds }) => microseconds);
const windows1252 = (text: string): string => decode(Buffer.from(text.replaceAll('€', '\x80'), 'latin1'));

describe('the decimal mark of a price sheet', () => {
  const sheet = (delimiter: string, ...cells: string[]): string =>
    [`Instance type${delimiter}Price (€/month)`, ...cells.map((cell, i) => `t${i}${delimiter}${cell}`)].join(
      '\r\n',
    );

  test.each([
    [';', ['70,08', '1.250'], [70.08, 1250]],
    [';', ['1.250', '70,08'], [1250, 70.08]],
    [';', ['70', '1.250,00 €'], [70, 1250]],
    [';', ['70.08', '€1,250'], [70.08, 1250]],
    [';', ['1.250.000', '1.250'], [1_250_000, 1250]],
    [';', ['1 250,50', '1\u202f250', "1'250.50"], [1250.5, 1250, 1250.5]],
    [',', ['"70,08"', '1.250'], [70.08, 1250]],
    [',', ['70', '124.100'], [70, 124.1]],
    ['\t', ['70.08', '1,250'], [70.08, 1250]],
  ])('with %j, %j is %j', (delimiter, cells, expected) => {
    expect(monthly(sheet(delimiter, ...cells))).toEqual(expected);
  });

  test.each([
    [';', ['70', '1.250']],
    [';', ['70', '1,250']],
    ['\t', ['70', '1.250']],
    [',', ['70', '"1,250"']],
    [';', ['70,5', '1.250', '70.5']],
  ])('with %j, %j stays ambiguous', (delimiter, cells) => {
    expect(() => prices(sheet(delimiter, ...cells))).toThrow(
      /^line 3, column 2 .* is ambiguous: write 1250 if/,
    );
  });

  test.each(['1.536', '1,536'])('an hourly %s has decimals, unless it is in yen', (cell) => {
    expect(prices(`instanceType;Price per hour\nt;${cell}`).prices).toMatchObject([
      { pricePerHour: '1.536' },
    ]);
    expect(() => prices(`instanceType;Price (¥/hour)\nt;${cell}`)).toThrow('ambiguous');
  });

  test('sizes follow it', () => {
    const rows = 'a;2;16.384 MiB;0,1\nb;2;3,750 GiB;0,2\nc;2;1.952 GiB;9,1';
    const read = prices(`instanceType;cpu;memory;pricePerHour\n${rows}`).prices;
    expect(read?.map(({ memory }) => memory)).toEqual(['16384Mi', '3.750Gi', '1952Gi']);
  });
});

describe('the currency of a price sheet', () => {
  test.each(['₩', '₽', '元', '円', 'zł', 'R$', 'kr', '¢'])('the sign %s is refused by name', (sign) => {
    for (const text of [
      `instanceType,Price (${sign}/month)\nt,70`,
      `instanceType,cpu,memory,Price per month (${sign})\nt,2,8Gi,70`,
      `instanceType,Price per month\nt,70 ${sign}`,
      `instanceType,Price per month\nt,${sign}70`,
    ])
      expect(() => prices(text), text).toThrow(`"${sign}" is not a currency that Restow knows`);
  });

  test('any ISO code names it, and a column that is not read may have any sign', () => {
    expect(prices('instanceType,Price (KRW/month)\nt,70000').currency).toBe('KRW');
    expect(prices('instanceType,Price (₩/hour),Price (EUR/month)\nt,99,70').currency).toBe('EUR');
  });

  test.each(['Spot (avg)', 'Spot price (max)', 'AWS spot price', 'Windows price (SQL)'])(
    'a further column %s names none',
    (heading) =>
      expect(prices(`instanceType,Price per hour,${heading}\nt,0.096,0.04`).prices).toEqual([
        { instanceType: 't', pricePerHour: '0.096' },
      ]),
  );

  test('a spot price does not hide the sign of the main price', () => {
    expect(() => prices('instanceType,Price (kr/hour),Spot price\nt,2,0.5')).toThrow(
      '"kr" is not a currency',
    );
  });

  test.each([
    ['instanceType;Price (€/month)\nt;70', 'line 1, column 2'],
    ['instanceType;Price per month\nt;£70', 'line 2, column 2'],
    ['instanceType;region;pricePerHour\nt;São Paulo;0,1', 'line 2, column 2'],
  ])('%j in Windows-1252 is refused', (text, place) => {
    expect(() => prices(windows1252(text))).toThrow(new RegExp(`^${place}.*CSV UTF-8`));
  });

  test('an umlaut in a title or a remark passes', () => {
    expect(monthly(windows1252('Übersicht\ninstanceType;Price (EUR/month);Erläuterung\nt;70;groß'))).toEqual([
      70,
    ]);
  });
});

describe('the header of a price sheet', () => {
  test.each(['Node price list\nJanuary 2027', 'Node price\nJanuary 2027', 'Cost per node\nAs of 4.1.2027'])(
    'is found below %j',
    (title) => {
      expect(prices(`${title}\ninstanceType   pricePerHour\nm5.xlarge      0.1\n`)).toMatchObject({
        prices: [{ instanceType: 'm5.xlarge', pricePerHour: '0.1' }],
      });
      expect(() => prices(`${title}\ninstanceType   pricePerHour\nm5.xlarge      much\n`)).toThrow(
        /^line 4.*"much"/,
      );
    },
  );

  test.each([',', '   '])('of a second table does not drop the first, with %j', (gap) => {
    const text = `node${gap}pricePerHour\nn1${gap}0.1\ninstanceType${gap}pricePerHour\nt${gap}0.2`;
    expect(() => prices(text)).toThrow(/^line 3/);
  });

  test('needs a period if every price could be that of a month', () => {
    expect(() => prices('Instance type,Price\nown,140.16\ncx22,4.51')).toThrow('"Price per month"');
    const warnings: string[] = [];
    const read = parsePrices('Instance type,Price\nm5.xlarge,0.192\np3,3.06', (text) => warnings.push(text));
    expect([read.prices?.[1].pricePerHour, warnings]).toEqual(['3.06', []]);
  });

  test('shows where a decimal comma has spilled into an ignored column', () => {
    expect(() => prices('Instance type,Price per hour,Owner\nt,1,25')).toThrow('write 1.25, or 1.0');
    expect(prices('Instance type,Price per hour,Owner\nt,1.0,25').prices).toHaveLength(1);
  });
});

describe('a latency table', () => {
  test.each([
    'from,to,ms\n# measured on "Monday\na,b,1.2\n',
    'from,to,ms,note\na,b,1.2,"two\nlines"\n',
    'from,to,note,ms\na,b,19" rack,1.2\n',
    'from,to,ms,note\na,b,1.2\n',
    'from  to  ms\na     b   1.2\n',
    'Latency from site to site in ms\nMay 2027\nfrom  to  ms\na     b   1.2\n',
    'ms  a  b\na      1.2\n',
    'from,to,ms\na,b,1.2\nTotal,,1.2\n',
    '#,from,to,ms\n#1,a,b,1.2\n',
    'from;to;µs\na;b;1.200,0\n',
    'from;to;ms\na;b;1.200\n',
    'from,to,rtt (ms)\na,b,1.2 ms\n',
    'from,to,rtt (ms)\na,b,1200 µs\n',
    'µs;a;b\na;;1 200\n',
    windows1252('from,to,ms,Erläuterung\na,b,1.2,groß\n'),
  ])('%j gives 1,200 µs', (text) => expect(latencies(text)).toEqual([1200]));

  test('may spell a location in capitals', () => {
    const nodes = ['oslo', 'bergen'].map((name) => ({ name: `${name}-1`, location: name, allocatable: {} }));
    const network = networkIn('from,to,ms\nOSLO,Bergen,7') as StatedNetwork;
    const { latency } = withStatedNetwork(
      { nodes, workloads: [] },
      network,
      new ErrorList(),
      () => undefined,
    );
    expect(latency?.pairs).toEqual([{ from: 'oslo', to: 'bergen', microseconds: 7000 }]);
  });

  test('takes its decimal mark from a later row', () => {
    expect(latencies('from;to;µs\na;b;1.200\nb;a;980,4')).toEqual([1200, 980]);
    expect(latencies('ms;a;b\na;;1,200\nb;980.5;')).toEqual([1_200_000, 980_500]);
  });

  test('keeps notes of several lines and its line numbers, at any length', () => {
    const text = `from,to,ms,note\n${'a,b,1.2,"one\ntwo\nthree"\n'.repeat(30_000)}`;
    expect(latencies(text)).toEqual([1200]);
    expect(() => latencies(`${text}a,b,x,`)).toThrow(/^line 90002: /);
  });

  test.each([
    ['from;to;µs\na;b;1.200', /^line 2: "1.200" is ambiguous/],
    ['from;to;ms\na;b;980\nb;a;1.200', /^line 3: .*ambiguous/],
    ['µs;a;b\na;;1,200', /^line 2: .*ambiguous/],
    ['from,to,ms,note\na,b,1,\nb,a,2,"open\na,c,3,', /^line 3: a quote is not closed/],
    [windows1252('from,to,µs\na,b,1200'), /^line 1: .*CSV UTF-8/],
    [windows1252('µs,a,b\na,,1200\nb,1200,'), /CSV UTF-8/],
    [windows1252(',a,b\na,,1200 µs\nb,1200 µs,'), /^line 2: .*CSV UTF-8/],
  ])('%j is refused', (text, message) => expect(() => latencies(text)).toThrow(message));
});

test('a whole file may be gzipped UTF-16', () => {
  expect(fileText(gzipSync(Buffer.from('\uFEFFµs', 'utf16le')))).toBe('µs');
});

test.each(['// our cluster\n{\n"nodes": []\n}', '\n/* ours */ {"nodes": []}'])(
  '%j names its comment',
  (text) => {
    expect(() => parseDocument(text)).toThrow(/^line \d: JSON cannot have comments/);
  },
);
