/** Settings in a container's command line or environment that say how much memory its program will take. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

const MIB = 2 ** 20;
/** More than any request. */
const UNBOUNDED = 2n ** 60n;

/** Each pattern captures a number and its unit. The second entry is the bytes of a number without a unit. */
const SETTINGS: readonly (readonly [RegExp, number])[] = [
  // Java, then Node.js, Go and .NET.
  [/(?:-Xm[xs]|-XX:(?:Max|Initial)HeapSize=)(\d{1,15})([kmgt]?)\b/gi, 1],
  [/\b(?:(?:MAX_)?HEAP_?SIZE|JVM_XMX|JAVA_MAX_MEM)=(\d{1,15})([mg])/gi, 1],
  [/--max[-_]old[-_]space[-_]size[= ](\d{1,15})()/g, MIB],
  [/\bGOMEMLIMIT=(\d{1,15})([KMGT]?)/g, 1],
  [/\b(?:DOTNET|COMPlus)_GCHeapHardLimit=(0x[\da-f]{1,12})()/gi, 1],
  // Redis and Valkey, then MySQL, PostgreSQL, MongoDB and Memcached.
  [/--maxmemory[= ]["']?(\d{1,15})([kmg]?)/gi, 1],
  [/\binnodb[-_]buffer[-_]pool[-_]size=(\d{1,15})([kmgt]?)/gi, 1],
  [/\bshared[-_]buffers=(\d{1,15})([kmgt]?)/gi, 8192],
  [/--wiredTigerCacheSizeGB[= ](\d{1,6}(?:\.\d{1,6})?)()/g, 1024 * MIB],
  [
    /(?:--memory-limit[= ]|\bMEMCACHED_CACHE_SIZE=|\bmemcached(?: -[a-ln-z](?: \w{1,20})?){0,8} -m ?)(\d{1,9})()\b/g,
    MIB,
  ],
];
/** These take a share of the container's memory limit. */
const OF_LIMIT = /-XX:(?:Max|Initial)RAMPercentage=(\d{1,3}(?:\.\d{1,6})?)/g;

/** Variables that the downward API fills. Go takes its whole limit, and a program that reads its request sizes itself by it. */
const FROM_RESOURCES = /\bGOMEMLIMIT=limits\.memory|=requests\.memory/g;

function textOf({ command, args, env }: JsonRecord): string {
  const variables = recordsIn(env).map(
    ({ name, value, valueFrom }) => `${name}=${value ?? recordAt(valueFrom, 'resourceFieldRef')['resource']}`,
  );
  return [command, args, variables].flat().join(' ');
}

/** The settings alone, to keep as a container's `args`. The rest of its command and environment may hold secrets. */
export function memorySettings(container: JsonRecord): string[] {
  const text = textOf(container);
  return [...SETTINGS.map(([pattern]) => pattern), OF_LIMIT, FROM_RESOURCES].flatMap(
    (pattern) => text.match(pattern) ?? [],
  );
}

/**
 * The largest amount that a setting names, in bytes; 0 without any.
 * @param limit the container's memory limit, if it has one
 */
export function declaredMemory(container: object, limit: bigint | undefined): bigint {
  const text = textOf(container as JsonRecord);
  const amounts = [
    ...SETTINGS.flatMap(([pattern, bare]) =>
      Array.from(text.matchAll(pattern), ([, count, unit]) =>
        Math.ceil(Number(count) * (unit ? 1024 ** ('kmgt'.indexOf(unit.toLowerCase()) + 1) : bare)),
      ),
    ),
    // Without a limit, the share is of the node's memory, which no request covers.
    ...Array.from(text.matchAll(OF_LIMIT), ([, percent]) =>
      Math.ceil((Number(limit ?? UNBOUNDED) * Number(percent)) / 100),
    ),
    ...(text.match(FROM_RESOURCES) ? [Number(UNBOUNDED)] : []),
  ];
  return BigInt(amounts.reduce((a, b) => Math.max(a, b), 0));
}
