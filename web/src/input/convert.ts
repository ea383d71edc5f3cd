import { readClusterFiles } from '../../../client/input/cluster-files.ts';
import { readPriceFile } from '../../../client/prices/file.ts';
import { errorText, objectErrorText } from '../../../client/terminal/input-errors.ts';
import { ReadError } from '../../../src/input/read-error.ts';
import type { PlanRequest } from '../../../src/model/read-question.ts';
import type { PolicyPin } from '../../../src/model/warnings/assumptions.ts';
import { prepareDump, readSavedRequest } from '../../../src/planning/input.ts';
import { mount } from './files.ts';

export interface Input {
  title: string;
  files: File[];
  prices?: File;
  unpin?: PolicyPin[];
}

export interface Cluster extends PlanRequest {
  isDump: boolean;
}

const CLUSTER_CONTENT =
  /\b(kind|items|metadata|snapshot|nodes|workloads)"?:|CPU\(cores\)|[^\t-~\u00a0-\ufffc]/;

/** Price files and catalogs among several chosen files: text that has none of the keys of a dump or snapshot. */
async function priceListsIn(files: readonly File[]): Promise<File[]> {
  const chosen = files.length > 1 ? files.filter(({ name }) => !name.includes('/')) : [];
  const heads = await Promise.all(chosen.map((file) => file.slice(0, 4096).text()));
  // UTF-16 has a zero in every other byte.
  return chosen.filter((_, i) => !CLUSTER_CONTENT.test(heads[i].replace(/^\ufffd\ufffd|\ufffd$|\0/g, '')));
}

export async function convert({ title, files, unpin, ...input }: Input): Promise<Cluster> {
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
