/** Tells the files beside a cluster from the cluster's own, by their names and first bytes. */
import { previewOf } from '../../../src/input/bytes.ts';
import { isLatencyTable } from '../../../src/network/network-text.ts';
import { headOf } from './files.ts';

export const CLUSTER_CONTENT =
  /\b(kind|items|metadata|snapshot|nodes|workloads)"?:|CPU\(cores\)|[^\t-~\u00a0-\ufffc]/;

export async function isPriceFile(file: File): Promise<boolean> {
  const head = await headOf(file);
  return (
    !CLUSTER_CONTENT.test(head) &&
    /pricePerHour|nodePrices|^.*\b(price|cost)/i.test(head) &&
    !head.includes('allocatable')
  );
}

export function isCatalog({ name }: File): boolean {
  return /catalog[^/]*$/i.test(name);
}

export type SideKind = 'prices' | 'network' | 'catalog';

/** A snapshot may begin with its network, so no field of its own may follow. */
const NETWORK_CONTENT = /\b(latency|calls|paths|phases|from)"?\s*:/;
const SNAPSHOT_CONTENT = /\b(apiVersion|allocatable|slots)"?\s*:/;
/** Larger files are not searched for a cluster's fields, and count as clusters. */
const MAX_NETWORK_BYTES = 20_000_000;

/** What a file that is dropped on a plan adds to it. Undefined for a cluster. */
export async function sideKindOf(file: File): Promise<SideKind | undefined> {
  try {
    const head = await headOf(file);
    if (isCatalog(file) && !CLUSTER_CONTENT.test(head)) return 'catalog';
    if (await isPriceFile(file)) return 'prices';
    if (isLatencyTable(head)) return 'network';
    if (!NETWORK_CONTENT.test(head) || file.size > MAX_NETWORK_BYTES) return undefined;
    const text = previewOf(new Uint8Array(await file.arrayBuffer()));
    return SNAPSHOT_CONTENT.test(text) ? undefined : 'network';
  } catch {
    // The reader that gets the file names the fault.
    return undefined;
  }
}
