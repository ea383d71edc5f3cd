import { readClusterFiles } from '../../../client/input/cluster-files.ts';
import { readPriceFile } from '../../../client/prices/file.ts';
import { errorText, objectErrorText } from '../../../client/terminal/input-errors.ts';
import { ReadError } from '../../../src/input/read-error.ts';
import type { JsonRecord } from '../../../src/input/record.ts';
import type { InputErrors } from '../../../src/model/input-error.ts';
import type { OpenablePool } from '../../../src/model/snapshot/node-groups.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { readSavedRequest, withoutFindings } from '../../../src/planning/input.ts';
import { type Sources, toCluster } from '../../../src/planning/request.ts';
import { PlanningSettings } from '../../../src/planning/settings/definition.ts';
import { settingsReader } from '../../../src/planning/settings/read.ts';
import type { PriceBook } from '../../../src/prices/format.ts';
import { isCatalog, isPriceFile } from './file-kinds.ts';
import { mount } from './files.ts';
import { mergedPrices } from './merged-prices.ts';
import { isNetworkFile, withNetworkFiles } from './network.ts';
import { isTableInFolder, type PriceLists, priceListsIn } from './price-lists.ts';
import type { Settings } from './settings.ts';

export interface Input {
  title: string;
  files: File[];
  /** The name of a deployment that stands in for the files. */
  deployment?: string;
  /** Chosen later, in order. They add to the price file in `files`, and the later one wins. */
  prices?: File[];
  /** Chosen later, in order. The fields of each replace those of the network files before it. */
  network?: File[];
}

export interface Conversion extends Input {
  /** Valid, and in full form. Without them, those of the input file apply. */
  settings?: Settings;
}

export interface Cluster {
  /** No permission and no growth has been applied to it, so the form can take them back. */
  snapshot: Snapshot;
  /** What the input states. */
  options: Settings;
  /** A snapshot's pools of new nodes, at the price file's prices. */
  pools?: OpenablePool[];
  isDump: boolean;
  /** The names of those of the input's `files` that hold prices, a catalog or a network. */
  sideFiles: string[];
}

export async function convert({ files, network = [], ...input }: Conversion): Promise<Cluster> {
  const isNetwork = await Promise.all(files.map((file) => !file.name.includes('/') && isNetworkFile(file)));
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

/** Nobody has chosen a folder's price file. It may be an invoice, and must not get the folder refused. */
async function readCluster(input: Conversion): Promise<Cluster> {
  const found = await priceListsIn(input.files);
  try {
    return await readPriced(input, found);
  } catch (error) {
    if (!(error instanceof ReadError && found.lists.some(({ name }) => name.includes('/')))) throw error;
    return readPriced(input, await priceListsIn(input.files, false));
  }
}

async function readPriced(
  { title, files, settings, ...input }: Conversion,
  { lists, notices }: PriceLists,
): Promise<Cluster> {
  const [only] = files;
  if (files.length === 1 && (await isPriceFile(only)))
    throw new ReadError(`${only.name}: this is a price file. Choose it together with a dump or snapshot`);
  const content = await readClusterFiles(
    files.filter((file) => !lists.includes(file) && !isTableInFolder(file)).map(mount),
  );
  const catalogFile = lists.find(isCatalog);
  const [pricesFile, extra] = lists.filter((file) => file !== catalogFile);
  if (extra) throw new ReadError(`${extra.name}: choose one price file, and one with "catalog" in its name`);
  const read = (file: File): PriceBook => readPriceFile(mount(file), (text) => notices.push(text));
  const priceFiles = [pricesFile ?? [], input.prices ?? []]
    .flat()
    .map((file) => ({ name: file.name, book: read(file) }));
  const catalog = catalogFile && read(catalogFile);
  const sideFiles = lists.map(({ name }) => name);
  const implied = catalog ? { catalog: true } : {};
  const clusterAt = (prices?: PriceBook): Cluster => {
    if ('document' in content) {
      const cluster = readDocument(content.document, { prices, catalog }, settings);
      if ('errors' in cluster) throw new ReadError(errorText(title, cluster));
      return { ...cluster, options: { ...cluster.options, ...implied }, isDump: false, sideFiles };
    }
    const { unpin, emptyDirs, offer, openable, holdLocations, pools, drain, evacuate } = settings ?? {};
    const cluster = toCluster(
      { cluster: content.objects, prices, catalog, notices },
      { unpin, emptyDirs, offer, options: { openable, holdLocations, pools, drain, evacuate } },
    );
    if ('errors' in cluster) throw new ReadError(objectErrorText(title, cluster));
    return { snapshot: cluster.snapshot, options: implied, isDump: true, sideFiles };
  };
  if (priceFiles.length < 2) return clusterAt(priceFiles[0]?.book);
  return clusterAt(mergedPrices(priceFiles, { ...clusterAt(), catalog }, (text) => notices.push(text)));
}

const readSettings = settingsReader(PlanningSettings.shape);

/** A saved request's settings go to the form, instead of becoming pools and changed workloads. */
function readDocument(
  document: JsonRecord,
  books: Pick<Sources, 'prices' | 'catalog'>,
  settings: Settings | undefined,
): Pick<Cluster, 'snapshot' | 'options' | 'pools'> | InputErrors {
  const isWrapped = 'snapshot' in document;
  const read = readSettings(isWrapped ? withoutFindings(document) : {});
  if ('errors' in read) return read;
  const { beside = [], body = [] } = Object.groupBy(Object.entries(read.settings), ([name]) =>
    Object.hasOwn(PlanningSettings.shape, name) ? 'beside' : 'body',
  );
  const options: Settings = { ...read.settings.options, ...Object.fromEntries(beside) };
  const { openable, offer } = settings ?? options;
  const request = readSavedRequest(isWrapped ? Object.fromEntries(body) : document, true, books, {
    offer,
    ...(settings && { options: { openable } }),
  });
  return 'errors' in request
    ? request
    : { snapshot: request.snapshot, options, pools: request.options.openable };
}
