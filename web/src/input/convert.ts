import { readClusterFiles } from '../../../client/input/cluster-files.ts';
import { readPriceFile } from '../../../client/prices/file.ts';
import { errorText, objectErrorText } from '../../../client/terminal/input-errors.ts';
import { ReadError } from '../../../src/input/read-error.ts';
import type { PlanRequest } from '../../../src/model/read-question.ts';
import type { UnpinValue } from '../../../src/model/warnings/assumptions.ts';
import { prepareDump, readSavedRequest } from '../../../src/planning/input.ts';
import { headOf, mount } from './files.ts';
import { isNetworkFile, withNetworkFiles } from './network.ts';

export interface Input {
  title: string;
  files: File[];
  prices?: File;
  /** Chosen later. Their fields replace those of the network files in `files`. */
  network?: File[];
  unpin?: UnpinValue[];
}

export interface Cluster extends PlanRequest {
  isDump: boolean;
}

const CLUSTER_CONTENT =
  /\b(kind|items|metadata|snapshot|nodes|workloads)"?:|CPU\(cores\)|[^\t-~\u00a0-\ufffc]/;

/** Price files and catalogs among several chosen files: text that has none of the keys of a dump or snapshot. */
async function priceListsIn(files: readonly File[]): Promise<File[]> {
  const chosen = files.length > 1 ? files.filter(({ name }) => !name.includes('/')) : [];
  const heads = await Promise.all(chosen.map(headOf));
  return chosen.filter((_, i) => !CLUSTER_CONTENT.test(heads[i]));
}

export async function convert({ files, network = [], ...input }: Input): Promise<Cluster> {
  const isNetwork = await Promise.all(files.map(isNetworkFile));
  const { networks = [], others = [] } = Object.groupBy(files, (_, i) =>
    isNetwork[i] ? 'networks' : 'others',
  );
  if (networks.length > 0 && others.length === 0)
    throw new ReadError(
      `${networks[0].name}: this is a network file. Choose it together with a dump or snapshot`,
    );
  const cluster = await readCluster({ ...input, files: others });
  return { ...cluster, snapshot: withNetworkFiles(cluster.snapshot, networks, network) };
}

async function readCluster({ title, files, unpin, ...input }: Input): Promise<Cluster> {
  const lists = await priceListsIn(files);
  const content = await readClusterFiles(files.filter((file) => !lists.includes(file)).map(mount));
  if ('document' in content) {
    if (lists.length > 0) throw new ReadError(`${lists[0].name}: a snapshot has its own prices`);
    const request = readSavedRequest(content.document);
    if ('errors' in request) throw new ReadError(errorText(title, request));
    return { ...request, isDump: false };
  }
  const catalogFile = lists.find(({ name }) => /catalog/i.test(name));
  const [pricesFile, extra] = lists.filter((file) => file !== catalogFile);
  if (extra) throw new ReadError(`${extra.name}: choose one price file, and one with "catalog" in its name`);
  const notices: string[] = [];
  const [prices, catalog] = [input.prices ?? pricesFile, catalogFile].map(
    (file) => file && readPriceFile(mount(file), (text) => notices.push(text)),
  );
  const settings = { estimatePrices: true, unpin, ...(prices ?? catalog), catalog, notices };
  const cluster = prepareDump(content.objects, settings);
  if ('errors' in cluster) throw new ReadError(objectErrorText(title, cluster));
  return { snapshot: cluster.snapshot, options: {}, isDump: true };
}
