import { readClusterFiles } from '../../../client/input/cluster-files.ts';
import { readPriceFile } from '../../../client/prices/file.ts';
import { errorText, objectErrorText } from '../../../client/terminal/input-errors.ts';
import { ReadError } from '../../../src/input/read-error.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import type { UnpinValue } from '../../../src/model/snapshot/assumptions.ts';
import { readSavedRequest } from '../../../src/planning/input.ts';
import { toCluster } from '../../../src/planning/request.ts';
import type { PriceBook } from '../../../src/prices/format.ts';
import { headOf, mount } from './files.ts';
import { mergedPrices } from './merged-prices.ts';
import { isNetworkFile, withNetworkFiles } from './network.ts';
import { OFFERS } from './offers.ts';

export interface Input {
  title: string;
  files: File[];
  /** Chosen later, in order. Each replaces the node prices of the one before it, or of the price file in `files`. */
  prices?: File[];
  /** Chosen later. Their fields replace those of the network files in `files`. */
  network?: File[];
}

/** The input, with the one setting that a dump's conversion needs. */
export interface Conversion extends Input {
  unpin?: UnpinValue[];
}

export interface Cluster extends PlanRequest {
  isDump: boolean;
  /** The names of those of the input's `files` that hold prices, a catalog or a network. */
  sideFiles: string[];
}

const CLUSTER_CONTENT =
  /\b(kind|items|metadata|snapshot|nodes|workloads)"?:|CPU\(cores\)|[^\t-~\u00a0-\ufffc]/;

/** Price files and catalogs among several chosen files: text that has none of the keys of a dump or snapshot. */
async function priceListsIn(files: readonly File[]): Promise<File[]> {
  const chosen = files.length > 1 ? files.filter(({ name }) => !name.includes('/')) : [];
  const heads = await Promise.all(chosen.map(headOf));
  return chosen.filter((_, i) => !CLUSTER_CONTENT.test(heads[i]));
}

async function isPriceFile(file: File): Promise<boolean> {
  const head = await headOf(file);
  return (
    !CLUSTER_CONTENT.test(head) &&
    /pricePerHour|nodePrices|^.*\b(price|cost)/i.test(head) &&
    !head.includes('allocatable')
  );
}

export async function convert({ files, network = [], ...input }: Conversion): Promise<Cluster> {
  const isNetwork = await Promise.all(files.map(isNetworkFile));
  const { networks = [], others = [] } = Object.groupBy(files, (_, i) =>
    isNetwork[i] ? 'networks' : 'others',
  );
  if (networks.length > 0 && others.length === 0)
    throw new ReadError(
      `${networks[0].name}: this is a network file. Choose it together with a dump or snapshot`,
    );
  const cluster = await readCluster({ ...input, files: others });
  return {
    ...cluster,
    snapshot: withNetworkFiles(cluster.snapshot, networks, network),
    sideFiles: [...cluster.sideFiles, ...networks.map(({ name }) => name)],
  };
}

async function readCluster({ title, files, unpin, ...input }: Conversion): Promise<Cluster> {
  const lists = await priceListsIn(files);
  const [only] = files;
  if (files.length === 1 && (await isPriceFile(only)))
    throw new ReadError(`${only.name}: this is a price file. Choose it together with a dump or snapshot`);
  const content = await readClusterFiles(files.filter((file) => !lists.includes(file)).map(mount));
  const catalogFile = lists.find(({ name }) => /catalog/i.test(name));
  const [pricesFile, extra] = lists.filter((file) => file !== catalogFile);
  if (extra) throw new ReadError(`${extra.name}: choose one price file, and one with "catalog" in its name`);
  const notices: string[] = [];
  const read = (file: File): PriceBook => readPriceFile(mount(file), (text) => notices.push(text));
  const prices = mergedPrices([pricesFile ?? [], input.prices ?? []].flat(), read);
  const catalog = catalogFile && read(catalogFile);
  const sideFiles = lists.map(({ name }) => name);
  if ('document' in content) {
    // The form shows the permissions, so they stay settings instead of becoming pools and changed workloads.
    const { permitted = [], rest = [] } = Object.groupBy(Object.entries(content.document), ([name, value]) =>
      value === true && OFFERS.some((offer) => offer === name) ? 'permitted' : 'rest',
    );
    const request = readSavedRequest(Object.fromEntries(rest), true, { prices, catalog });
    if ('errors' in request) throw new ReadError(errorText(title, request));
    return {
      ...request,
      options: { ...request.options, ...Object.fromEntries(permitted) },
      isDump: false,
      sideFiles,
    };
  }
  const cluster = toCluster({ cluster: content.objects, prices, catalog, notices }, { unpin });
  if ('errors' in cluster) throw new ReadError(objectErrorText(title, cluster));
  return { snapshot: cluster.snapshot, options: {}, isDump: true, sideFiles };
}
