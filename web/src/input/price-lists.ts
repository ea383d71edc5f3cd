/** Finds the price files and catalogs among the chosen files. */
import { readPriceFile } from '../../../client/prices/file.ts';
import { someOf } from '../../../src/model/values/prose.ts';
import { CLUSTER_CONTENT, isCatalog, isPriceFile } from './file-kinds.ts';
import { headOf, mount } from './files.ts';
import { isNetworkFile } from './network.ts';

/** Characters for the names of a folder's unused files. */
const NAMES = 120;

export interface PriceLists {
  lists: File[];
  notices: string[];
}

function depthOf({ name }: File): number {
  return name.split('/').length - 1;
}

export function isTableInFolder(file: File): boolean {
  return depthOf(file) > 0 && /\.csv(\.gz)?$/i.test(file.name);
}

/** A bundle's file may only look like a price file, and must not get the folder refused. */
function isReadable(file: File): boolean {
  try {
    readPriceFile(mount(file), () => {});
    return true;
  } catch {
    return false;
  }
}

async function filtered(files: readonly File[], test: (file: File) => Promise<boolean>): Promise<File[]> {
  const passes = await Promise.all(files.map(test));
  return files.filter((_, i) => passes[i]);
}

/**
 * Among several chosen files, these are the texts without any key of a dump or snapshot. A folder's only price file
 * is used if it lies at the top. A notice names the folder's other price files, catalogs and network files.
 * @param usesFolder whether a folder's price file may be used
 */
export async function priceListsIn(files: readonly File[], usesFolder = true): Promise<PriceLists> {
  const { chosen = [], members = [] } = Object.groupBy(files.length > 1 ? files : [], (file) =>
    depthOf(file) > 0 ? 'members' : 'chosen',
  );
  const lists = await filtered(chosen, async (file) => !CLUSTER_CONTENT.test(await headOf(file)));
  const networks = await filtered(
    members.filter((file) => depthOf(file) === 1),
    isNetworkFile,
  );
  const priced = await filtered(
    members.filter((file) => !networks.includes(file)),
    isPriceFile,
  );
  const usable = priced.filter((file) => depthOf(file) === 1 && !isCatalog(file) && isReadable(file));
  const used = usesFolder && usable.length === 1 ? usable : [];
  const unused = [...priced, ...networks].filter((file) => !used.includes(file)).map(({ name }) => name);
  const notice = `Not used from the folder: ${someOf(unused.sort(), NAMES)}. To use a price file, catalog or network file, select it together with the dump under "Choose files".`;
  return { lists: [...lists, ...used], notices: unused.length > 0 ? [notice] : [] };
}
