/** Replays the arrivals and departures of one node on its devices. */
import type { NodeDevices, Room } from '../../model/problem/room-form.ts';
import { byLevels } from '../core/order.ts';

/** A copy that arrives in a slot, or a replica of a group that leaves in it. */
export type DeviceEvent = { readonly slot: number } & (
  | { readonly template: number }
  | { readonly group: number }
);

interface Share {
  /** Per device that it takes. */
  readonly each: readonly number[];
  readonly amounts: readonly number[];
  readonly span: number;
}

interface Original {
  readonly key: string;
  readonly share: Share;
  readonly devices: readonly number[];
}

export class DeviceReplay {
  readonly #room: Room;
  readonly #devices: NodeDevices;
  readonly #start: number[][];
  readonly #originals: Original[] = [];

  /** @param groups the group of each replica on the node */
  constructor(room: Room, devices: NodeDevices, groups: readonly number[]) {
    this.#room = room;
    this.#devices = devices;
    this.#start = Array.from({ length: devices.count }, () => [...devices.capacity]);
    const replicas = groups
      .map((group) => this.#original(group))
      .sort(
        (a, b) => Number(a.stated < 0) - Number(b.stated < 0) || byLevels(b.share.amounts, a.share.amounts),
      );
    const free = this.#start;
    for (const { key, share, stated } of replicas) {
      const taken =
        stated >= 0
          ? [stated]
          : (bestFit(free, share) ??
            [...free.keys()].sort((a, b) => byLevels(free[b], free[a])).slice(0, share.span));
      add(free, share, taken, -1);
      this.#originals.push({ key, share, devices: taken });
    }
  }

  /** Whether every arrival finds a device, and after the last slot every one of these pods, in order. */
  admits(events: readonly DeviceEvent[], pods: readonly number[]): boolean {
    const free = this.#start.map((amounts) => [...amounts]);
    const originals = [...this.#originals];
    const take = (share: Share): boolean => {
      const taken = bestFit(free, share);
      if (taken) add(free, share, taken, -1);
      return taken !== undefined;
    };
    const arriving = (template: number): Share => this.#shareOf(this.#room.demand, template);
    const sorted = events.toSorted((a, b) => a.slot - b.slot);
    for (const slot of Map.groupBy(sorted, (event) => event.slot).values()) {
      const arrivals = slot.flatMap((event) => ('template' in event ? [arriving(event.template)] : []));
      if (!arrivals.sort((a, b) => byLevels(b.amounts, a.amounts)).every(take)) return false;
      for (const event of slot) {
        if (!('group' in event)) continue;
        const { key } = this.#original(event.group);
        const [{ share, devices }] = originals.splice(
          originals.findLastIndex((one) => one.key === key),
          1,
        );
        add(free, share, devices, 1);
      }
    }
    return pods.map(arriving).every(take);
  }

  #original(group: number): { key: string; share: Share; stated: number } {
    const share = this.#shareOf(this.#room.release, group);
    const device = this.#room.groupDevice[group];
    const stated = share.span === 1 && device < this.#devices.count ? device : -1;
    return { key: `${stated} ${share.amounts}`, share, stated };
  }

  #shareOf(table: Float64Array, row: number): Share {
    const { resources, resourceUnit } = this.#room;
    const { capacity } = this.#devices;
    const amounts = this.#devices.resources.map((k) => table[row * resources + k] * Number(resourceUnit[k]));
    const span = amounts.reduce((most, amount, k) => Math.max(most, Math.ceil(amount / capacity[k])), 0);
    return { amounts, span, each: span > 1 ? capacity : amounts };
  }
}

function bestFit(free: readonly number[][], { each, span }: Share): number[] | undefined {
  const fitting = [...free.keys()].filter((d) =>
    each.every((amount, k) => amount === 0 || amount <= free[d][k]),
  );
  return fitting.length < span
    ? undefined
    : fitting.sort((a, b) => byLevels(free[a], free[b])).slice(0, span);
}

function add(free: number[][], { each }: Share, devices: readonly number[], sign: number): void {
  for (const device of devices) for (const [k, amount] of each.entries()) free[device][k] += sign * amount;
}
