import { resourceUnits } from '../quantity.ts';
import { byName } from '../snapshot/placement.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Replay } from './replay.ts';
import type { Requests } from './requests.ts';

/** The amounts of a node's device resources, sorted by resource name. */
type Share = readonly bigint[];

interface Holder {
  readonly share: Share;
  readonly devices: readonly number[];
  /** The device that the snapshot states. */
  readonly stated?: number | undefined;
}

function compare(a: Share, b: Share): number {
  const at = a.findIndex((amount, k) => amount !== b[k]);
  return at < 0 ? 0 : a[at] < b[at] ? -1 : 1;
}

/** The devices of one node. A share goes to the fullest device that has room, as sharing schedulers pack them. */
export class NodeDevices {
  readonly #names: readonly string[];
  readonly #capacity: Share;
  readonly #resources: readonly string[];
  readonly #originals: Holder[] = [];
  #free: Share[];

  constructor({ nodes, resources }: IndexedSnapshot, node: number) {
    const { count = 0, capacity = {} } = nodes[node].devices ?? {};
    this.#resources = resources;
    this.#names = Object.keys(capacity)
      .filter((name) => resourceUnits(name, capacity[name]) > 0n)
      .sort(byName);
    this.#capacity = this.#names.map((name) => resourceUnits(name, capacity[name]));
    this.#free = Array.from({ length: count }, () => this.#capacity);
  }

  shareOf(requests: Requests): Share {
    return this.#names.map(
      (name) => requests.find(({ resource }) => this.#resources[resource] === name)?.units ?? 0n,
    );
  }

  /** Replicas without a stated device are assigned after the others, the largest first, even where they do not fit. */
  settle(replicas: readonly { requests: Requests; device?: number | undefined }[]): void {
    const all = replicas.map(({ requests, device }) => {
      const share = this.shareOf(requests);
      return { share, stated: this.#stated(share, device) };
    });
    const guessed = all
      .filter(({ stated }) => stated === undefined)
      .sort((a, b) => compare(b.share, a.share));
    for (const { share, stated } of [...all.filter((one) => one.stated !== undefined), ...guessed]) {
      const emptiest = [...this.#free.keys()].sort((a, b) => compare(this.#free[b], this.#free[a]));
      const devices =
        stated === undefined ? (this.#choose(share) ?? emptiest.slice(0, this.#span(share))) : [stated];
      this.#add(share, devices, -1n);
      this.#originals.push({ share, devices, stated });
    }
  }

  /** @returns false if no device has room */
  take(share: Share): boolean {
    const devices = this.#choose(share);
    if (devices) this.#add(share, devices, -1n);
    return devices !== undefined;
  }

  /** Of equal replicas without a stated device, the one assigned last leaves. */
  release(share: Share, device: number | undefined): void {
    const stated = this.#stated(share, device);
    const at = this.#originals.findLastIndex(
      (one) => one.stated === stated && compare(one.share, share) === 0,
    );
    if (at >= 0) this.#add(share, this.#originals.splice(at, 1)[0].devices, 1n);
  }

  /** Whether these shares fit, one after another. It takes nothing. */
  fit(shares: readonly Share[]): boolean {
    const free = [...this.#free];
    const fits = shares.every((share) => this.take(share));
    this.#free = free;
    return fits;
  }

  #stated(share: Share, device: number | undefined): number | undefined {
    return device !== undefined && device < this.#free.length && this.#span(share) === 1 ? device : undefined;
  }

  #span(share: Share): number {
    return Math.max(
      0,
      ...share.map((amount, k) => Number((amount + this.#capacity[k] - 1n) / this.#capacity[k])),
    );
  }

  #choose(share: Share): number[] | undefined {
    const span = this.#span(share);
    const each = span > 1 ? this.#capacity : share;
    const fitting = [...this.#free.keys()]
      .filter((device) => each.every((amount, k) => amount === 0n || amount <= this.#free[device][k]))
      .sort((a, b) => compare(this.#free[a], this.#free[b]));
    return fitting.length < span ? undefined : fitting.slice(0, span);
  }

  #add(share: Share, devices: readonly number[], sign: bigint): void {
    const each = this.#span(share) > 1 ? this.#capacity : share;
    for (const device of devices)
      this.#free[device] = this.#free[device].map((free, k) => free + sign * each[k]);
  }
}

/** The devices of every node that has some after a replay, and the arrivals that found none. */
export function walkDevices(
  indexed: IndexedSnapshot,
  replay: Replay,
): { devices: Map<number, NodeDevices>; violations: Violation[] } {
  const { nodes, workloads } = indexed;
  const devices = new Map(
    nodes.flatMap((node, n) => (node.devices ? [[n, new NodeDevices(indexed, n)]] : [])),
  );
  const violations: Violation[] = [];
  if (devices.size === 0) return { devices, violations };
  const replicas = Map.groupBy(
    workloads.flatMap((_, w) => [...indexed.replicas(w).values()]),
    ({ node }) => node,
  );
  for (const [node, own] of devices) own.settle(replicas.get(node) ?? []);
  for (const [index, { carried }] of replay.entries()) {
    const arrivals = carried.flatMap(({ workload, move, to }) => {
      const own = devices.get(to);
      return own ? [{ own, move, share: own.shareOf(workloads[workload].requests) }] : [];
    });
    const refused = [...Map.groupBy(arrivals, ({ own }) => own)].flatMap(([own, some]) =>
      some.sort((a, b) => compare(b.share, a.share)).filter(({ share }) => !own.take(share)),
    );
    for (const { move } of refused) {
      const message = `no device of ${move.to} has room for ${move.replica}`;
      violations.push({ rule: 'device-capacity', slot: index + 1, subject: move.to, excess: '1', message });
    }
    for (const { workload, move, from, start, released } of carried) {
      const own = from === start ? devices.get(from) : undefined;
      own?.release(own.shareOf(released), indexed.replicas(workload).get(move.replica)?.device);
    }
  }
  return { devices, violations };
}

/**
 * Rule device-capacity: the arrivals of a slot, the largest first, each find room on one device of their node, or on
 * whole devices. An original keeps its device until its slot ends. Excess 1 per node and slot.
 */
export function deviceCapacity({ indexed, replay }: CheckContext): Violation[] {
  return replay.length === 0 ? [] : walkDevices(indexed, replay).violations;
}
