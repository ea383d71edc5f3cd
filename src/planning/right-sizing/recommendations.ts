/**
 * Recommends requests for each container, from its usage history or else from KRR's or the VPA's
 * recommendation.
 */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { isOomKilled } from '../../kubernetes/input/prune.ts';
import { resizesNewPods } from '../../kubernetes/input/usage-objects.ts';
import { latestTime } from '../../kubernetes/objects/do-not-disrupt.ts';
import type { ResizeSource } from '../../model/snapshot/resizes.ts';
import { parseTimestamp } from '../../model/values/timestamp.ts';
import type { ObjectIndex } from '../object-index.ts';
import { type Owner, runningContainers, type UsageByOwner } from '../usage/by-owner.ts';
import { SECONDS_PER_DAY } from '../usage/peaks.ts';
import {
  type ContainerHistory,
  highest,
  RESOURCES,
  titleOf,
  type Usage,
  usageOf,
} from '../usage/readings.ts';

export interface Recommendation {
  readonly source: ResizeSource;
  readonly requests: Usage;
  /** The highest usage that the recommender expects. */
  readonly peak: Usage;
  /** Why the recommendation may lower no request. */
  readonly obstacle?: 'short-history' | 'oom-kill' | 'partial-history' | undefined;
  /** Whether the source would know of an OOM kill. */
  readonly seesOomKills: boolean;
  /** Whether the source says how much history it had. */
  readonly isSpanKnown: boolean;
  /** What a VPA gives new pods, whatever their template requests. */
  readonly imposed?: Usage;
}

/** A week includes the busy weekdays and the weekend's batch jobs. */
export const MIN_HISTORY_DAYS = 7;
/** Scrapes miss a few minutes of any week. */
const MIN_HISTORY_SECONDS = 0.98 * MIN_HISTORY_DAYS * SECONDS_PER_DAY;
/** After d days, the VPA's upper bound is at least (1 + 1/d) times its target. */
const MAX_VPA_SPREAD = 4n;
const MIB = 1n << 20n;
/** KRR's defaults. */
const KRR = { memoryPercent: 115n, floor: { cpu: 10n, memory: 100n * MIB } };

export class Recommendations {
  /** The targets of VPAs and scans that are no Deployment or StatefulSet of the dump. */
  readonly unmatched = new Set<string>();
  /** Those of them, and containers, that suggest a mistake. KRR also scans DaemonSets and Jobs. */
  readonly strays = new Set<string>();
  /** The owners of recommendations of less than 1Mi, which no recommender gives. They are ignored. */
  readonly unitless = new Set<string>();
  readonly #usage: UsageByOwner;
  /** When the dump was taken, or 0 if it does not say. */
  readonly #time: number;
  readonly #given = new Map<Owner, Map<string, Recommendation[]>>();

  /** @throws ReadError */
  constructor(index: ObjectIndex, usage: UsageByOwner) {
    this.#usage = usage;
    this.#time = latestTime(index.all('Node'), index.all('Pod'));
    for (const scan of index.usage('KrrScan')) this.#addScan(scan);
    for (const autoscaler of index.usage('VerticalPodAutoscaler')) this.#addAutoscaler(autoscaler);
  }

  /** The first source with enough history wins. An OOM kill that any source knows of, or a partial history, blocks all. */
  of(owner: Owner, container: string): Recommendation | undefined {
    const histories = this.#usage
      .ofOwner(owner)
      .flatMap(({ containers }) =>
        containers.flatMap(({ name, history }) => (name === container && history) || []),
      );
    const all = [
      ...(histories.length > 0 ? [fromHistory(histories)] : []),
      ...(this.#given.get(owner)?.get(container) ?? []),
    ];
    const best =
      all.find(({ obstacle }) => obstacle && obstacle !== 'short-history') ??
      all.find(({ obstacle }) => !obstacle) ??
      all[0];
    if (!best) return undefined;
    // Two scans of one container may be of different clusters, so the higher one counts.
    const requests = highest(all.filter(({ source }) => source === best.source).map((each) => each.requests));
    const imposed = highest(all.map((each) => each.imposed ?? {}));
    return { ...best, requests, imposed, ...(wasOomKilled(owner, container) && { obstacle: 'oom-kill' }) };
  }

  #add({ kind, namespace, name }: JsonRecord, container: unknown, recommendation: Recommendation): void {
    const owner = this.#usage.find(kind, namespace, name);
    const title = `${kind} ${namespace}/${name}`.slice(0, 100);
    if (!owner) {
      this.unmatched.add(title);
      if (kind === 'Deployment' || kind === 'StatefulSet') this.strays.add(title);
      return;
    }
    if ((recommendation.requests.memory ?? MIB) < MIB) {
      this.unitless.add(title);
      return;
    }
    const [pod] = owner.pods;
    if (pod && !runningContainers(pod.spec).some((each) => each.name === container))
      this.strays.add(`container ${String(container).slice(0, 63)} of ${title}`);
    const known = this.#given.get(owner) ?? new Map<string, Recommendation[]>();
    const isNew = this.#isYoung(owner.object.metadata?.creationTimestamp);
    const obstacle = recommendation.obstacle ?? (isNew ? 'short-history' : undefined);
    const key = String(container);
    this.#given.set(owner, known.set(key, [...(known.get(key) ?? []), { ...recommendation, obstacle }]));
  }

  #addScan(object: JsonRecord): void {
    const { namespace, name } = recordAt(object, 'metadata');
    const { kind, container, requests, info, historyHours, seesOomKills } = recordAt(object, 'scan');
    const recommended = usageOf(
      (resource) => {
        const { value } = recordAt(requests, resource);
        // KRR writes "?" where it has too few points, and null where it recommends no request.
        return value === '?' ? undefined : (value ?? undefined);
      },
      `KRR's scan of ${`${namespace}/${name}`.slice(0, 300)}: recommended.requests`,
    );
    const isShort = Number(historyHours ?? Number.NaN) < MIN_HISTORY_DAYS * 24;
    const isKilled = /OOM/i.test(String(recordAt(info)['memory']));
    this.#add({ kind, namespace, name }, container, {
      source: 'krr',
      requests: recommended,
      peak: {},
      seesOomKills: seesOomKills === true,
      isSpanKnown: false,
      obstacle: isKilled ? 'oom-kill' : isShort ? 'short-history' : undefined,
    });
  }

  #addAutoscaler(object: JsonRecord): void {
    const { namespace = 'default', creationTimestamp } = recordAt(object, 'metadata');
    const { kind, name } = recordAt(object, 'spec', 'targetRef');
    const status = recordAt(object, 'status');
    const isUnsure = recordsIn(status['conditions']).some(
      ({ type, status }) => status === 'True' && (type === 'LowConfidence' || type === 'FetchingHistory'),
    );
    for (const each of recordsIn(recordAt(status, 'recommendation')['containerRecommendations'])) {
      const [requests, upper] = ['target', 'upperBound'].map((field) =>
        usageOf((resource) => recordAt(each, field)[resource], `${titleOf(object)}: ${field}`),
      );
      const isWide = RESOURCES.every(
        (resource) => (upper[resource] ?? 0n) > MAX_VPA_SPREAD * (requests[resource] ?? 0n),
      );
      this.#add({ kind, namespace, name }, each['containerName'], {
        source: 'vpa',
        requests,
        // The memory target is a percentile of daily peaks, so some days exceed it.
        peak: upper.memory === undefined ? {} : { memory: upper.memory },
        seesOomKills: true,
        isSpanKnown: this.#time > 0 && parseTimestamp(creationTimestamp) > 0,
        ...(resizesNewPods(object) && { imposed: requests }),
        obstacle: isUnsure || isWide || this.#isYoung(creationTimestamp) ? 'short-history' : undefined,
      });
    }
  }

  #isYoung(creationTimestamp: unknown): boolean {
    const created = parseTimestamp(creationTimestamp);
    return this.#time > 0 && this.#time - created < MIN_HISTORY_SECONDS * 1_000;
  }
}

/** KRR's `simple` strategy: the highest p95 of any pod for CPU, and the maximum plus 15 % for memory. */
function fromHistory(histories: readonly ContainerHistory[]): Recommendation {
  const { cpu, memory } = highest(
    histories.map(({ cpuP95, memoryMax }) =>
      usageOf((resource) => (resource === 'cpu' ? cpuP95 : memoryMax), ''),
    ),
  );
  return {
    source: 'history',
    requests: {
      ...(cpu !== undefined && highest([{ cpu }, { cpu: KRR.floor.cpu }])),
      ...(memory !== undefined &&
        highest([{ memory: (memory * KRR.memoryPercent + 99n) / 100n }, { memory: KRR.floor.memory }])),
    },
    peak: {},
    seesOomKills: histories.some(({ oomKilled }) => oomKilled !== undefined),
    isSpanKnown: true,
    obstacle: obstacleOf(histories),
  };
}

function obstacleOf(histories: readonly ContainerHistory[]): Recommendation['obstacle'] {
  if (histories.some(({ oomKilled }) => oomKilled)) return 'oom-kill';
  if (histories.some(({ partial }) => partial)) return 'partial-history';
  return observedSeconds(histories) < MIN_HISTORY_SECONDS ? 'short-history' : undefined;
}

/** The time for which some pod has samples. Replicas that ran side by side count once. */
function observedSeconds(histories: readonly ContainerHistory[]): number {
  let [seconds, end] = [0, Number.NEGATIVE_INFINITY];
  for (const { from = 0, to = from, observedSeconds = to - from } of histories.toSorted(
    (a, b) => (a.from ?? 0) - (b.from ?? 0),
  )) {
    const missing = Math.max(0, to - from - observedSeconds);
    seconds += Math.max(0, to - Math.max(from, end) - missing);
    end = Math.max(end, to);
  }
  return seconds;
}

function wasOomKilled({ pods }: Owner, container: string): boolean {
  return pods
    .flatMap(({ status }) => [
      ...recordsIn(status?.containerStatuses),
      ...recordsIn(status?.initContainerStatuses),
    ])
    .some((status) => status['name'] === container && isOomKilled(status));
}
