/** The whole devices that ResourceSlices publish, and those that taints take away. */

import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { isRecord } from '../../model/values/records.ts';
import { deviceId, hasOnly } from './requests.ts';

/** The devices of one driver on one node, by ID. */
export interface Stock {
  readonly node: string;
  readonly driver: string;
  readonly devices: ReadonlyMap<string, JsonRecord>;
}

interface Pool extends Stock {
  /** Whether all its slices are there, and have neither partitions, shareable devices nor unknown fields. */
  readonly isWhole: boolean;
}

/** A driver has no stock on a node where any of its pools is not whole. */
export function stocksOf(slices: readonly JsonRecord[]): Stock[] {
  const specs = slices.map((slice) => recordAt(slice, 'spec'));
  const pools = Map.groupBy(specs, (spec) => `${spec['driver']} ${recordAt(spec, 'pool')['name']}`)
    .values()
    .flatMap(poolOf);
  return Map.groupBy(pools, ({ node, driver }) => `${node} ${driver}`)
    .values()
    .filter((some) => some.every(({ isWhole }) => isWhole))
    .map((some) => ({ ...some[0], devices: new Map(some.flatMap(({ devices }) => [...devices])) }))
    .toArray();
}

/** One entry for each node that the pool's newest generation names. */
function poolOf(all: readonly JsonRecord[]): Pool[] {
  const generationOf = (spec: JsonRecord): number => Number(recordAt(spec, 'pool')['generation']) || 0;
  const newest = all.reduce((most, spec) => Math.max(most, generationOf(spec)), 0);
  const current = all.filter((spec) => generationOf(spec) === newest);
  const { name: pool, resourceSliceCount } = recordAt(current[0], 'pool');
  const driver = String(current[0]['driver']);
  const devices = current.flatMap((spec) => recordsIn(spec['devices']));
  const nodes = new Set(current.map(({ nodeName }) => nodeName));
  const isWhole =
    nodes.size === 1 &&
    current.length === resourceSliceCount &&
    current.every((spec) => hasOnly(spec, 'driver', 'pool', 'nodeName', 'devices')) &&
    devices.every(
      ({ allowMultipleAllocations = false, ...device }) =>
        allowMultipleAllocations === false && hasOnly(device, 'name', 'attributes', 'capacity', 'taints'),
    );
  const byId = new Map(devices.map((device) => [deviceId(driver, pool, device['name']), device]));
  return [...nodes].flatMap((node) =>
    typeof node === 'string' ? { node, driver, isWhole, devices: byId } : [],
  );
}

/** The drivers that publish devices of each node, whether or not those are whole. */
export function publishedDrivers(slices: readonly JsonRecord[]): Map<unknown, Set<unknown>> {
  const specs = slices.map((slice) => recordAt(slice, 'spec'));
  return new Map(
    Array.from(
      Map.groupBy(specs, ({ nodeName }) => nodeName),
      ([node, own]) => [node, new Set(own.map(({ driver }) => driver))],
    ),
  );
}

/** A taint with the effect `None` only informs. */
function blocks({ effect }: JsonRecord): boolean {
  return effect !== 'None';
}

/** Tests a device's ID for a taint of its driver or of a rule. A rule without a selector matches nothing, and a field that it leaves out matches all. */
export function taintedBy(rules: readonly JsonRecord[], stocks: readonly Stock[]): (id: string) => boolean {
  const byDriver = new Set(
    stocks.flatMap(({ devices }) =>
      [...devices].flatMap(([id, { taints }]) => (recordsIn(taints).some(blocks) ? id : [])),
    ),
  );
  const selectors = rules.flatMap((rule) => {
    const { deviceSelector, taint } = recordAt(rule, 'spec');
    return isRecord(deviceSelector) && blocks(recordAt(taint)) ? [deviceSelector] : [];
  });
  return (id) => {
    if (byDriver.has(id)) return true;
    const parts = id.split(' ');
    return selectors.some(({ driver, pool, device }) =>
      [driver, pool, device].every((wanted, i) => (wanted ?? parts[i]) === parts[i]),
    );
  };
}
