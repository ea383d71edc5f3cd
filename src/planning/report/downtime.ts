/** What a report may promise about the requests that a plan's moves meet. */

import { hasTrait } from '../../model/findings/lookup.ts';
import { firstAndMore } from '../../model/plan/plan-causes.ts';
import type { Plan } from '../../model/plan.ts';
import { isReplicatedOnly } from '../../model/snapshot/restarts.ts';
import { counted } from '../../model/values/counted.ts';
import { SERVICE_CUT_OFF } from '../../model/warnings/cut-off-services.ts';
import type { ReportWarning } from './format.ts';

/** Such as `cuts off Service shop/ingress`. Undefined if the plan cuts off none. */
export function cutOffText(warnings: Plan['warnings'] = []): string | undefined {
  const services = warnings.flatMap(({ cause, subject }) => (cause === SERVICE_CUT_OFF ? subject : []));
  return services.length > 0 ? `cuts off ${firstAndMore(services)}` : undefined;
}

/** A clause that follows a gap, whose bound also holds for plans with needless restarts. Empty if it needs none. */
export function sparedRestartsText({ sparesRestarts, status, options }: Plan): string {
  const condition = ', if a restart counts as any other move';
  if (sparesRestarts) {
    const { moves, slots } = sparesRestarts;
    const further = moves > 0 ? counted(moves, 'further moves') : counted(slots, 'further slots');
    return `${condition}: ${further} ${(moves || slots) === 1 ? 'spares' : 'spare'} a restart`;
  }
  // The moves that are kept from an earlier plan may spare a restart too.
  return status === 'feasible' && options.from && (options.allowRecreate || options.restarts)
    ? condition
    : '';
}

/** @param warnings those of the plan's report. Without them, the text promises only the order of the moves. */
export function downtimeText(
  {
    downtime,
    options = {},
    facts,
    warnings: ofPlan,
  }: Pick<Plan, 'downtime'> &
    Partial<Pick<Plan, 'warnings' | 'facts'>> & {
      options?: Parameters<typeof isReplicatedOnly>[0] | undefined;
    },
  warnings?: readonly Pick<ReportWarning, 'code' | 'cause'>[],
): string {
  const cutOff = cutOffText(ofPlan);
  if (cutOff) return downtime > 0 ? `${downtimeText({ downtime, options })}, ${cutOff}` : cutOff;
  if (downtime > 0)
    return isReplicatedOnly(options)
      ? `${counted(downtime, 'restarts')}, one replica of a workload at a time`
      : `${counted(downtime, 'replicas')} with downtime`;
  const isSure =
    !facts?.partialDump &&
    warnings?.every(
      ({ code, cause }) => !hasTrait(code, 'fails-requests') && !hasTrait(cause, 'fails-requests'),
    );
  return isSure ? 'no downtime' : 'new pods start first';
}
