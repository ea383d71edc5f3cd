/** Agents parse plans strictly, so that they never ignore a rule. This keeps those of earlier releases working. */
import type { Plan } from '../../model/plan.ts';

/** Agents up to version 0.3 send the default `User-Agent` of Node, and read a plan right after they claim it. */
export function isEarlierAgent(userAgent: string | undefined, state: string): boolean {
  return userAgent === 'node' && state === 'claimed';
}

/**
 * The same moves without what version 0.4 added to describe them. The planner has kept the rules of the dropped options.
 * Agents read no warnings.
 */
export function forEarlierAgent(json: string): string {
  const { network, traffic, options, ...plan }: Plan = JSON.parse(json);
  const {
    from,
    gap,
    keepLatency,
    keepLoad,
    keepMajority,
    keepZoneBalance,
    latencyFloorMicroseconds,
    ...known
  } = options;
  const stoppedBy = plan.stoppedBy === 'gap' ? 'strategy-end' : plan.stoppedBy;
  return JSON.stringify({ ...plan, stoppedBy, options: known, warnings: [] });
}

/** The option `from` holds a whole earlier plan, which no reader needs. Any other plan stays unparsed. */
export function withoutStart(json: string): string {
  if (!json.includes('"from":{')) return json;
  const plan: Plan = JSON.parse(json);
  return JSON.stringify({ ...plan, options: { ...plan.options, from: undefined } });
}
