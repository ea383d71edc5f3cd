import type { Container, LimitRangeItem, PodSpec } from 'kubernetes-types/core/v1';
import { type Amounts, NO_AMOUNTS, ONE, readAmounts } from '../input/amounts.ts';
import type { Dump } from '../input/dump.ts';
import { warnOfLimit } from '../input/known-objects.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import type { Warnings } from '../warnings.ts';
import { limitsOf, requestsOf, templateRequests } from './container-requests.ts';
import type { Reason } from './pin-reasons.ts';

/** The default requests and limits of a container. */
export interface ContainerDefaults {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

/** The bounds that a new pod, or each of its containers, must keep. */
interface Bounds {
  readonly object: string;
  readonly type: string | undefined;
  readonly min: Amounts;
  readonly max: Amounts;
  readonly ratio: Amounts;
}

const NONE: ContainerDefaults = { requests: NO_AMOUNTS, limits: NO_AMOUNTS };

/** The LimitRanges of all namespaces. They apply only to new pods, so a running pod may violate them. */
export class LimitRanges {
  readonly #defaults = new Map<string, ContainerDefaults>();
  readonly #bounds = new Map<string, Bounds[]>();

  constructor(dump: Dump, warnings: Warnings) {
    for (const { key, namespace, claimed } of dump.all('LimitRange')) {
      const bounds = this.#bounds.get(namespace) ?? [];
      this.#bounds.set(namespace, bounds);
      for (const limit of claimed.at('spec').at('limits').list()) {
        warnOfLimit(limit, warnings);
        const read = readBounds(limit, `LimitRange ${key}`);
        if (read.type === 'Container') this.#addDefaults(namespace, limit);
        if (read.type === 'Container' || read.type === 'Pod') bounds.push(read);
      }
    }
  }

  defaultsOf(namespace: string): ContainerDefaults {
    return this.#defaults.get(namespace) ?? NONE;
  }

  /** The LimitRange that would refuse a replacement of this pod (plugin LimitRanger, PodValidateLimitFunc). */
  refusalOf(spec: Unvalidated<PodSpec>, namespace: string): Reason | undefined {
    const { requests, limits } = this.defaultsOf(namespace);
    const containers = () =>
      [...spec.at('containers').list(), ...spec.at('initContainers').list()].map(
        (container: Unvalidated<Container>) => ({
          requests: requestsOf(container.at('resources'), requests),
          limits: new Map([...limits, ...readAmounts(container.at('resources').at('limits'))]),
        }),
      );
    const whole = () => [{ requests: templateRequests(spec, requests), limits: limitsOf(spec, limits) }];
    const broken = this.#bounds
      .get(namespace)
      ?.find((bounds) =>
        (bounds.type === 'Pod' ? whole() : containers()).some((amounts) => !isWithin(amounts, bounds)),
      );
    return broken && { code: 'limit-range', object: broken.object };
  }

  #addDefaults(namespace: string, limit: Unvalidated<LimitRangeItem>): void {
    const known = this.defaultsOf(namespace);
    const limits = readAmounts(limit.at('default'));
    this.#defaults.set(namespace, {
      requests: new Map([...known.requests, ...limits, ...readAmounts(limit.at('defaultRequest'))]),
      limits: new Map([...known.limits, ...limits]),
    });
  }
}

function readBounds(limit: Unvalidated<LimitRangeItem>, object: string): Bounds {
  return {
    object,
    type: limit.at('type').text(),
    min: readAmounts(limit.at('min')),
    max: readAmounts(limit.at('max')),
    ratio: readAmounts(limit.at('maxLimitRequestRatio')),
  };
}

/** A minimum requires a request, a maximum requires a limit, and a ratio requires both. */
function isWithin({ requests, limits }: ContainerDefaults, { min, max, ratio }: Bounds): boolean {
  const request = (resource: string) => requests.get(resource) ?? 0n;
  return (
    [...min].every(
      ([resource, least]) => request(resource) >= least && (limits.get(resource) ?? least) >= least,
    ) &&
    [...max].every(([resource, most]) => {
      const limit = limits.get(resource);
      return limit !== undefined && limit <= most && request(resource) <= most;
    }) &&
    [...ratio].every(([resource, most]) => {
      const limit = limits.get(resource) ?? 0n;
      return limit > 0n && request(resource) > 0n && limit * ONE <= most * request(resource);
    })
  );
}
