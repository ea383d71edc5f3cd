import { nameList } from '../../../src/model/values/name-list.ts';
import { flagName } from '../../../src/planning/settings/flags.ts';
import { type DrawnWorkload, drawWorkload } from '../../../src/workloads/draw-workload.ts';
import { INSTANCE_TYPE_NAMES } from '../../../src/workloads/instance-types.ts';
import type { ApplicationsRequest, PlantedRequest } from '../../../src/workloads/request.ts';
import { readFlags, UsageError } from '../../terminal/flags.ts';
import { type Command, print } from '../command.ts';

export const WORKLOAD_HELP = `kubectl restow workload [options]

Prints a random snapshot for \`restow plan -\`. The same options give the same snapshot.

  --kind KIND                    applications (default) or planted

Applications are call trees on nodes of several locations, by default as in the paper's evaluation:
  --seed N                       default 1
  --applications N               default 8
  --microservices N              per application, default 4
  --replicas LOW-HIGH            per microservice, default 1
  --nodes N                      default 10
  --locations N                  default 2; location r has price r
  --pricing WHAT                 unit (default), or capacity: multiplied by the node's cores
  --sizes JSON                   node sizes: [{"cpuMilli": 8000, "memoryMi": 1638, "priceFactor": 1}]
  --instance-types NAMES         real instance types instead, priced in up to eight regions; any of
                                 ${INSTANCE_TYPE_NAMES.slice(0, 3).join(',')},
                                 ${INSTANCE_TYPE_NAMES.slice(3).join(',')}
  --cpu-milli LOW-HIGH           request of a replica, default 500-2500
  --memory-mi LOW-HIGH           default 205-307
  --devices PER_NODE,PERCENT     a third resource, and the share of microservices that request one
  --occupancy-percent LOW-HIGH   share of all cpu that is requested, default 50-70
  --delay-microseconds LOW-HIGH  between two locations, default 20000-100000
  --limit-microseconds LOW-HIGH  latency limit per call, default 20000-100000
  --start HOW                    feasible (default), overcommitted or latency-breaking

Planted instances fill some nodes exactly with replicas, then scatter the replicas over all nodes:
  --seed N, --nodes N            default 1 and 12
  --kept N                       nodes to fill, default 6
  --replicas-per-node LOW-HIGH   default 3-6
  --prices LOW-HIGH              of the other nodes, default 5-9; a kept node costs at most the lowest

Exit code: 0 success; 2 invalid options, or no random sample satisfies them.`;

type Field = Exclude<keyof ApplicationsRequest | keyof PlantedRequest, 'kind'>;

/** The parser of each option. An unparsable value stays a string, which validation then rejects. */
const READERS: Record<Field, (text: string) => unknown> = {
  seed: wholeNumber,
  applications: wholeNumber,
  microservices: wholeNumber,
  nodes: wholeNumber,
  locations: wholeNumber,
  kept: wholeNumber,
  pricing: String,
  start: String,
  sizes: json,
  instanceTypes: nameList,
  devices: (text) => {
    const [perNode, percent] = nameList(text);
    return {
      perNode: wholeNumber(perNode),
      percent: percent === undefined ? undefined : wholeNumber(percent),
    };
  },
  cpuMilli: range,
  memoryMi: range,
  replicas: range,
  occupancyPercent: range,
  delayMicroseconds: range,
  limitMicroseconds: range,
  replicasPerNode: range,
  prices: range,
};

function wholeNumber(text: string): unknown {
  return /^\d{1,16}$/.test(text) ? Number(text) : text;
}

/** `2-5`, or `3` for 3-3. */
function range(text: string): unknown {
  const [low, high = low, ...more] = text.split('-');
  return more.length > 0 ? text : [wholeNumber(low), wholeNumber(high)];
}

function json(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const FLAGS: Command['flags'] = {
  ...Object.fromEntries(
    ['kind', ...Object.keys(READERS)].map((field) => [flagName(field), { type: 'string' }]),
  ),
  help: { type: 'boolean' },
};

/** The request that the options make; undefined when help is asked for. @throws UsageError */
export function readRequest(argv: readonly string[]): Record<string, unknown> | undefined {
  const fields = Object.entries(READERS);
  const { values, positionals } = readFlags(argv, FLAGS);
  if (values['help']) return undefined;
  if (positionals.length > 0) throw new UsageError(`unexpected argument ${positionals[0]}`);
  const request: Record<string, unknown> = { kind: values['kind'] ?? 'applications' };
  for (const [field, read] of fields) {
    const text = values[flagName(field)];
    if (typeof text === 'string') request[field] = read(text);
  }
  return request;
}

export interface PrintedWorkload {
  exitCode: 0 | 2;
  stdout: string;
  stderr: string;
}

export function workloadCommand(argv: readonly string[]): PrintedWorkload {
  let drawn: ReturnType<typeof drawWorkload>;
  try {
    const request = readRequest(argv);
    if (request === undefined) return { exitCode: 0, stdout: `${WORKLOAD_HELP}\n`, stderr: '' };
    drawn = drawWorkload(request);
  } catch (error) {
    if (!(error instanceof UsageError) && !(error instanceof Error && 'code' in error)) throw error;
    return refused([error.message]);
  }
  if ('errors' in drawn) return refused(drawn.errors.map(({ message }) => message));
  const { snapshot, plantedCost }: DrawnWorkload = drawn;
  const planted = plantedCost === undefined ? '' : `A placement that costs ${plantedCost} per hour exists.\n`;
  return { exitCode: 0, stdout: `${JSON.stringify(snapshot, null, 2)}\n`, stderr: planted };
}

function refused(messages: readonly string[]): PrintedWorkload {
  return { exitCode: 2, stdout: '', stderr: `${[...messages, 'Try --help.'].join('\n')}\n` };
}

export const workload: Command = {
  summary: 'Generate a random snapshot from a seed',
  help: WORKLOAD_HELP,
  flags: FLAGS,
  run: async (argv, terminal) => print(workloadCommand(argv), terminal),
};
