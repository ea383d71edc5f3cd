import { type Amounts, NO_AMOUNTS, ONE } from '../input/amounts.ts';
import type { Dump } from '../input/dump.ts';
import type { Unvalidated } from '../input/unvalidated.ts';

/** Stands in for the limit of a driver that states none. */
const UNLIMITED = 1_000_000n * ONE;
/** The longest driver name (pkg/apis/storage/validation, ValidateCSIDriverName). */
const LONGEST_NAME = 63;

/**
 * The CSI drivers of each node, and their attach limits. A driver becomes a resource, unless every node has it
 * without a limit (kube-scheduler, plugin NodeVolumeLimits, which counts only volumes of claims).
 */
export class CsiDrivers {
  /** Limits, [node][driver]. */
  readonly #nodes = new Map<string, ReadonlyMap<string, bigint>>();
  readonly #everywhere: ReadonlySet<string>;
  /** Drivers that every node has without a limit. */
  readonly #unlimited: ReadonlySet<string>;

  constructor(dump: Dump) {
    for (const { name } of dump.all('Node')) {
      const drivers = dump.find('CSINode', '', name)?.claimed.at('spec').at('drivers').list() ?? [];
      const limits = drivers.flatMap((driver): [string, bigint][] => {
        const count = driver.at('allocatable').at('count').count();
        const limit = count === undefined ? UNLIMITED : BigInt(count) * ONE;
        const driverName = readDriverName(driver.at('name'));
        return driverName === undefined ? [] : [[driverName, limit]];
      });
      this.#nodes.set(name, new Map(limits));
    }
    const all = [...this.#nodes.values()];
    const [first = new Map<string, bigint>(), ...others] = all;
    this.#everywhere = new Set(
      [...first.keys()].filter((driver) => others.every((limits) => limits.has(driver))),
    );
    this.#unlimited = new Set(
      [...this.#everywhere].filter((driver) => all.every((limits) => limits.get(driver) === UNLIMITED)),
    );
  }

  isEverywhere(driver: string): boolean {
    return this.#everywhere.has(driver);
  }

  isOn(driver: string, node: string): boolean {
    return this.#nodes.get(node)?.has(driver) === true;
  }

  /** The resource that one attachment uses. Undefined for an unlimited driver. */
  resourceOf(driver: string): string | undefined {
    return this.#unlimited.has(driver) ? undefined : nameOf(driver);
  }

  allocatableOf(node: string): Amounts {
    const limits = this.#nodes.get(node);
    if (limits === undefined) return NO_AMOUNTS;
    return new Map(
      [...limits]
        .filter(([driver]) => this.resourceOf(driver))
        .map(([driver, limit]) => [nameOf(driver), limit]),
    );
  }
}

function nameOf(driver: string): string {
  return `attachable-volumes-csi-${driver}`;
}

export function readDriverName(name: Unvalidated<string>): string | undefined {
  const text = name.text();
  if (text === undefined || text.length <= LONGEST_NAME) return text;
  return name.fault('range', `the driver name is longer than ${LONGEST_NAME} characters`);
}

/** Counts the occurrences of each resource. */
export function attachments(resources: readonly string[]): Amounts {
  const counts = new Map<string, bigint>();
  for (const resource of resources) counts.set(resource, (counts.get(resource) ?? 0n) + ONE);
  return counts;
}
