import { existsSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { stringify } from 'csv-stringify/sync';
import { readNodes } from '../../src/kubernetes/groups/templates.ts';
import type { ClusterNode } from '../../src/kubernetes/nodes/node.ts';
import { byName } from '../../src/model/replicas/placement.ts';
import { counted } from '../../src/model/values/counted.ts';
import { CLUSTER_FLAGS, CONNECTION_FLAGS, seen } from '../cluster/source.ts';
import { cloudOf, lookUp } from '../prices/lookup.ts';
import { Failure } from '../terminal/failure.ts';
import { type FlagValues, flagHelp, oneOf, readFlags, switchFlag, valueFlag } from '../terminal/flags.ts';
import { formatOf } from '../terminal/format.ts';
import { warner } from '../terminal/layout.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { Command } from './command.ts';

const FORMATS = ['yaml', 'json', 'csv'] as const;
const COLUMNS = ['instanceType', 'region', 'os', 'capacityType', 'node', 'pricePerHour'];

const FLAGS = {
  out: valueFlag('FILE', 'write to this new file instead of standard output'),
  output: {
    ...valueFlag('FORMAT', 'yaml, json or csv (default: by the extension of --out, or yaml)'),
    short: 'o',
  },
  offline: switchFlag('contact no price API; leave uncached prices blank'),
  refresh: switchFlag('ignore the cache, which otherwise lasts a day'),
  'aws-url': valueFlag('URL', 'a mirror of the AWS Price List Bulk API'),
  'azure-url': valueFlag('URL', 'a mirror of the Azure Retail Prices API'),
  'google-url': valueFlag('URL', 'a mirror of the Google Cloud Billing Catalog API'),
  objects: CLUSTER_FLAGS.objects,
  ...CONNECTION_FLAGS,
} as const;

type Row = Pick<ClusterNode, 'instanceType' | 'region' | 'os' | 'capacityType'> & {
  pricePerHour: string | null;
};

export const prices: Command = {
  summary: "Write a price file for the cluster's instance types",
  help: `kubectl restow prices [FILE...] [options]

Looks up list prices at AWS, Azure and Google Cloud (which needs GOOGLE_API_KEY), and leaves the
rest blank for you to fill in. The lookups are untested against the real APIs: check the result.

${flagHelp(FLAGS)}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values, positionals } = readFlags(argv, FLAGS);
    const { out } = values;
    const output = oneOf(
      'output',
      values.output ?? FORMATS.find((each) => `.${each}` === extname(out ?? '')),
      FORMATS,
    );
    if (out !== undefined && existsSync(out))
      throw new Failure(`${out} exists, and may hold prices that you entered: choose another name`, 2);
    const { collected, origin } = await seen({ ...values, files: positionals });
    if (origin === 'snapshot') throw new Failure('a snapshot has no instance types: pass a dump', 2);
    const nodes = readNodes(collected.all('Node'));
    const rows = await rowsFor(nodes.filter(hasType), values, terminal);
    const untyped = nodes.filter((node) => !hasType(node)).map(({ name }) => name);
    const file = {
      currency: 'USD',
      prices: rows,
      ...(untyped.length > 0 && { nodePrices: Object.fromEntries(untyped.map((name) => [name, null])) }),
    };
    const text =
      output === 'csv'
        ? stringify([...rows, ...untyped.map((node) => ({ node }))], {
            header: true,
            columns: COLUMNS,
            escape_formulas: true,
          })
        : formatOf({ output })(file, () => '');
    if (out === undefined) terminal.out(text);
    else writeFileSync(out, text, { flag: 'wx' });
    const blank = untyped.length + rows.filter(({ pricePerHour }) => pricePerHour === null).length;
    terminal.say(
      blank > 0
        ? `Fill in ${counted(blank, 'blank prices')} per hour, then pass the file to --prices.`
        : 'These are list prices, without discounts. Pass the file to --prices.',
    );
    return 0;
  },
};

/** k3s and RKE2 put their own name in the label, whatever the machine. */
function hasType({ instanceType }: ClusterNode): boolean {
  return instanceType !== undefined && instanceType !== 'k3s' && instanceType !== 'rke2';
}

async function rowsFor(
  nodes: readonly ClusterNode[],
  values: FlagValues<typeof FLAGS>,
  terminal: Terminal,
): Promise<Row[]> {
  const { offline = false, refresh = false } = values;
  const kinds = new Map(
    nodes.map((node) => [[node.region, node.instanceType, node.os, node.capacityType].join(' '), node]),
  );
  const sorted = [...kinds].sort(([a], [b]) => byName(a, b)).map(([, node]) => node);
  const rows: Row[] = [];
  for (const group of Map.groupBy(sorted, (node) => `${cloudOf(node)} ${node.region}`).values()) {
    const [cloud, { region }] = [cloudOf(group[0]), group[0]];
    terminal.status?.('Downloading prices...');
    const found =
      cloud && region
        ? await lookUp(
            cloud,
            group.map((node) => ({ ...node, region, instanceType: node.instanceType ?? '' })),
            { url: values[`${cloud}-url`], offline, refresh, env: terminal.env },
            warner(terminal),
          )
        : [];
    rows.push(
      ...group.map(({ instanceType, os, capacityType }, i) => ({
        instanceType,
        region,
        os,
        capacityType,
        pricePerHour: found[i] ?? null,
      })),
    );
  }
  return rows;
}
