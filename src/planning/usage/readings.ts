/** Samples and histories of usage, in one form. */
import { z } from 'zod';
import { ReadError } from '../../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { maxBigint } from '../../model/decimal.ts';
import { parseQuantity, unitsOf } from '../../model/quantity.ts';
import type { ObjectIndex } from '../object-index.ts';

export const RESOURCES = ['cpu', 'memory'] as const;
export type Resource = (typeof RESOURCES)[number];
/** Millicores and bytes. A resource that is absent is unknown. */
export type Usage = Partial<Record<Resource, bigint>>;

/** Other tools compute in doubles, and write 0.7 as 0.7000000000000001. */
function nanosOf(amount: string | number): bigint | null {
  return parseQuantity(
    typeof amount === 'number' && !Number.isInteger(amount) ? Number(amount.toPrecision(14)) : amount,
  );
}

const Amount = z
  .union([z.string(), z.number()])
  .refine((value) => (nanosOf(value) ?? -1n) >= 0n, 'not a quantity');

const ContainerHistory = z.strictObject({
  name: z.string(),
  cpuP95: Amount.optional(),
  cpuP99: Amount.optional(),
  memoryMax: Amount.optional(),
  /** Absent where OOM kills are not recorded. */
  oomKilled: z.boolean().optional(),
  /** Whether the store answered from a part of its data. */
  partial: z.boolean().optional(),
  /** Unix seconds of the first and last sample. */
  from: z.number().optional(),
  to: z.number().optional(),
  /** The time between them that has samples. */
  observedSeconds: z.number().min(0).optional(),
});
export type ContainerHistory = z.infer<typeof ContainerHistory>;
const PodUsage = z.object({ containers: z.array(ContainerHistory) });

export interface ContainerReading {
  readonly name: string | undefined;
  readonly peak: Usage;
  /** Absent for a single sample. */
  readonly history?: ContainerHistory;
}

/** One sample of a pod, or its history. */
export interface Reading {
  /** Empty in the output of `kubectl top` for one namespace. */
  readonly namespace: string;
  readonly pod: string;
  readonly isHistory: boolean;
  readonly containers: readonly ContainerReading[];
}

/** @throws ReadError */
export function readingsIn(index: ObjectIndex): Reading[] {
  const reading = (object: JsonRecord, isHistory: boolean, containers: ContainerReading[]): Reading => {
    const { namespace = '', name } = recordAt(object, 'metadata');
    return { namespace: String(namespace), pod: String(name), isHistory, containers };
  };
  return [
    ...index.usage('PodMetrics').map((object) => reading(object, false, sampled(object))),
    ...index.usage('PodUsage').map((object) => reading(object, true, recorded(object))),
  ];
}

function sampled(object: JsonRecord): ContainerReading[] {
  return recordsIn(object['containers']).map((container) => ({
    name: typeof container['name'] === 'string' ? container['name'] : undefined,
    peak: usageOf((resource) => recordAt(container, 'usage')[resource] ?? '', `${titleOf(object)}: usage`),
  }));
}

function recorded(object: JsonRecord): ContainerReading[] {
  const { data, error } = PodUsage.safeParse(object);
  if (!data) {
    const [{ path, message }] = error.issues;
    throw new ReadError(`${titleOf(object)}: ${path.join('.')}: ${message.slice(0, 200)}`);
  }
  return data.containers.map((history) => {
    const peaks = { cpu: history.cpuP99 ?? history.cpuP95, memory: history.memoryMax };
    return { name: history.name, peak: usageOf((resource) => peaks[resource], titleOf(object)), history };
  });
}

/** @param place names the amounts in an error @throws ReadError */
export function usageOf(amountOf: (resource: Resource) => unknown, place: string): Usage {
  const usage: Usage = {};
  for (const resource of RESOURCES) {
    const amount = amountOf(resource);
    if (amount === undefined) continue;
    const nanos = typeof amount === 'string' || typeof amount === 'number' ? nanosOf(amount) : null;
    if (nanos === null || nanos < 0n) throw new ReadError(`${place}.${resource} is not a quantity`);
    usage[resource] = unitsOf(resource, nanos);
  }
  return usage;
}

export function titleOf(object: JsonRecord): string {
  const { namespace = '', name } = recordAt(object, 'metadata');
  return `${object['kind']} ${namespace}/${name}`.slice(0, 300);
}

export function highest(all: readonly Usage[]): Usage {
  return combined(all, maxBigint);
}

export function total(all: readonly Usage[]): Usage {
  return combined(all, (a, b) => a + b);
}

function combined(all: readonly Usage[], combine: (a: bigint, b: bigint) => bigint): Usage {
  const result: Usage = {};
  for (const usage of all)
    for (const resource of RESOURCES)
      if (usage[resource] !== undefined) result[resource] = combine(result[resource] ?? 0n, usage[resource]);
  return result;
}

/** The highest total of a pod's containers in any reading. */
export function peakOf(readings: readonly Reading[]): Usage {
  return highest(readings.map(({ containers }) => total(containers.map(({ peak }) => peak))));
}
