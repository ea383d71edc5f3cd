/** The violations that exist before any move, which a plan lists as `inherited`. */
import { formatDecimal } from '../../model/decimal.ts';
import { observedResource } from '../../model/problem/observed-peaks.ts';
import type { Problem } from '../../model/problem.ts';
import { formatUnits, readableUnits } from '../../model/quantity.ts';
import { BIT_DECIMALS } from '../../model/snapshot/bandwidth.ts';
import type { Violation } from '../../model/violation.ts';
import { LinkLoads } from '../core/link-loads.ts';
import { excessAtStart } from '../core/path-latency.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { plainExcesses, statedLimits } from '../costs/calls.ts';
import type { Allocatable } from './allocatable.ts';

/** Lists overcommitted nodes, then calls, paths and links that are over their limits. */
export function inheritedBreaches(problem: Problem, allocatable: Allocatable): Violation[] {
  return [
    ...overfull(problem, allocatable, { use: problem.use, slot: 0, verb: 'starts' }),
    ...slowCalls(problem),
    ...slowPaths(problem),
    ...overloadedLinks(problem),
  ];
}

/** The use of all nodes at the start or the end of a plan, and the verb for it in messages. */
interface Instant {
  /** [node * resources + resource] */
  readonly use: Float64Array;
  readonly slot: number;
  readonly verb: 'starts' | 'ends';
}

/** The overcommitted resources of all nodes: first by requests, then by peak usage. */
export function overfull(problem: Problem, allocatable: Allocatable, instant: Instant): Violation[] {
  const { requested, peaks } = problem;
  return [
    ...overfullBy(problem, allocatable, instant, 'node-capacity', [0, requested]),
    ...overfullBy(problem, allocatable, instant, 'peak-usage', [requested, requested + peaks]),
  ];
}

/** The violations of one rule, for the resources from `first` up to but excluding `end`. */
function overfullBy(
  problem: Problem,
  allocatable: Allocatable,
  { use, slot, verb }: Instant,
  rule: 'node-capacity' | 'peak-usage',
  [first, end]: readonly [number, number],
): Violation[] {
  const { resources, resourceNames, nodeNames, resourceUnit } = problem;
  return Array.from(use.keys())
    .filter((cell) => cell % resources >= first && cell % resources < end && use[cell] > 0)
    .flatMap((cell): Violation[] => {
      const node = nodeNames[Math.floor(cell / resources)];
      const k = cell % resources;
      const resource = observedResource(resourceNames[k]);
      const used = BigInt(use[cell]) * resourceUnit[k];
      const limit = allocatable(Math.floor(cell / resources), k);
      if (limit === undefined || used <= limit) return [];
      const measured = rule === 'peak-usage' ? 'in use at peak' : 'in use';
      return [
        {
          rule,
          slot,
          subject: `${node} ${resource}`,
          excess: formatUnits(resource, used - limit),
          message: `node ${node} ${verb} with ${readableUnits(resource, used)} ${resource} ${measured} of ${readableUnits(resource, limit)} allocatable`,
        },
      ];
    });
}

function slowCalls(problem: Problem): Violation[] {
  const { workloadNames } = problem;
  const limits = statedLimits(problem);
  return plainExcesses(problem, EMPTY_SCHEDULE).flatMap((excess, call): Violation[] => {
    if (excess === 0) return [];
    const subject = `${workloadNames[limits[call].from]} -> ${workloadNames[limits[call].to]}`;
    if (excess === Number.POSITIVE_INFINITY) {
      return [latencyViolation(subject, 'unknown', `the latency of ${subject} is unknown`)];
    }
    return [
      latencyViolation(subject, String(excess), `${subject} exceeds its latency limit by ${excess} µs`),
    ];
  });
}

function slowPaths(problem: Problem): Violation[] {
  return problem.paths.flatMap((path): Violation[] => {
    const excess = excessAtStart(problem, path);
    if (excess === 0) return [];
    const subject = path.workloads.map((workload) => problem.workloadNames[workload]).join(' -> ');
    const isUnknown = excess === Number.POSITIVE_INFINITY;
    return [
      {
        rule: 'path-latency',
        slot: 0,
        subject,
        excess: isUnknown ? 'unknown' : String(excess),
        message: isUnknown
          ? `the latency along ${subject} is unknown`
          : `${subject} exceeds its end-to-end latency limit by ${excess} µs`,
      },
    ];
  });
}

function overloadedLinks(problem: Problem): Violation[] {
  const { nodeNames, links } = problem;
  if (links.length === 0) return [];
  const { loads } = LinkLoads.of(problem);
  return links.flatMap(({ from, to, bandwidth }, link): Violation[] => {
    const over = loads[link] - bandwidth;
    if (over <= 0) return [];
    const isUplink = to < 0;
    const subject = isUplink ? nodeNames[from] : `${nodeNames[from]} -> ${nodeNames[to]}`;
    const name = isUplink ? `the uplink of ${subject}` : `the link ${subject}`;
    const excess = formatDecimal(BigInt(over), BIT_DECIMALS);
    const rule = isUplink ? 'uplink-bandwidth' : 'bandwidth';
    return [
      { rule, slot: 0, subject, excess, message: `${name} exceeds its bandwidth limit by ${excess} bit/s` },
    ];
  });
}

function latencyViolation(subject: string, excess: string, message: string): Violation {
  return { rule: 'latency', slot: 0, subject, excess, message };
}
