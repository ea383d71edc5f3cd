import { z } from '@hono/zod-openapi';
import { LIMITS } from '../../model/limits.ts';
import { Options } from '../../model/options.ts';
import { Compliance } from '../../model/snapshot/compliance.ts';
import { WorkloadRef } from '../../model/values/names.ts';
import { rounded, toWhole, toWholeLimit } from '../../model/values/rounding.ts';
import { KEPT } from '../../network/service-levels.ts';
import { HOLDS, type Hold } from '../../network/target-holds.ts';
import type { StoredDecision } from '../../store/deployment-targets.ts';
import { Moment, moment } from '../http/moments.ts';
import { DeploymentPlan, EXAMPLE_PROPOSED } from './plan-format.ts';

/** Targets, observations and decisions as the API shows them. */

const MOST_TARGETS = 500;
const Microseconds = rounded(z.int().min(0), toWhole);
const TargetName = z
  .string()
  .min(1)
  .max(253)
  .describe(
    'Name of a service or request path, as used in observations. The agent observes targets that name a workload.',
  );
const Quantile = z.number().gt(0).lt(1);

const ServiceLevel = z
  .strictObject({
    name: TargetName,
    maxMicroseconds: rounded(z.int().min(1), toWhole).describe('Maximum acceptable response time.'),
    quantile: Quantile.optional().describe('The quantile, such as 0.99. Omit it to use the mean.'),
  })
  .meta({ id: 'ServiceLevel' });

export const Targets = z
  .strictObject({
    targets: z.array(ServiceLevel).meta({ maxItems: MOST_TARGETS }),
    hysteresisPercent: rounded(z.int().min(0).max(99), toWholeLimit(Math.round))
      .optional()
      .describe('Margin by which a missed target must recover. Default 10.'),
    coolDownSeconds: rounded(
      z
        .int()
        .min(0)
        .max(30 * 24 * 3600),
      toWhole,
    )
      .optional()
      .describe('Minimum time between triggered plans. Default 600.'),
    compliance: Compliance.optional(),
    options: Options.optional().describe("Overrides the deployment's options for triggered plans."),
  })
  .meta({
    id: 'Targets',
    description: 'Response time targets, and settings for the plans that they trigger.',
  });
export type Targets = z.infer<typeof Targets>;

const Observation = z
  .strictObject({
    name: TargetName,
    sumMicroseconds: Microseconds.optional().describe('Sum of response times since the last observation.'),
    count: rounded(z.int().min(0), toWhole).optional().describe('Number of requests in the sum.'),
    quantiles: z
      .array(
        z.strictObject({ quantile: Quantile, microseconds: Microseconds }).meta({ id: 'ObservedQuantile' }),
      )
      .meta({ maxItems: 20 })
      .optional(),
  })
  .meta({ id: 'Observation' });

export const Observations = z
  .strictObject({
    observations: z.array(Observation).meta({ maxItems: MOST_TARGETS }),
    recentlyMoved: z
      .array(WorkloadRef)
      .meta({ maxItems: LIMITS.workloads })
      .optional()
      .describe('Workloads in their cooldown, which a triggered plan leaves in place.'),
    options: Options.optional().describe(
      "The options of the observer's own plans. A triggered plan shares their limits, such as `exclude`, `maxMoves`, `keepZoneBalance` and the latency floor, but not `keepLatency`.",
    ),
  })
  .meta({
    id: 'Observations',
    description:
      'Observations with the same name are merged: sums and counts are added, and the slowest quantile is used.',
  });

const TargetHold = z
  .strictObject({ code: z.enum(Object.keys(HOLDS) as Hold[]), message: z.string() })
  .meta({ id: 'TargetHold', description: 'Why no pods move for a missed target.' });

const HeldTarget = z
  .strictObject({ name: TargetName, quantile: Quantile.optional(), hold: TargetHold })
  .meta({ id: 'HeldTarget' });

export const HeldTargets = z.strictObject({ targets: z.array(HeldTarget) }).meta({ id: 'HeldTargets' });

const JudgedTarget = z
  .strictObject({
    name: TargetName,
    quantile: Quantile.optional(),
    kept: z
      .enum(KEPT)
      .describe('`near`: met by less than `hysteresisPercent`. `unknown`: no matching observation.'),
    microseconds: Microseconds.optional().describe('The observed value, rounded down.'),
    warnings: z.array(z.string()).optional().describe('Why the plan that this miss triggered may not help.'),
    hold: TargetHold.optional(),
  })
  .meta({ id: 'JudgedTarget' });

export const Decision = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    missed: z.array(JudgedTarget),
    plan: DeploymentPlan.describe('The plan to approve or reject.'),
  })
  .meta({ id: 'DeploymentDecision', description: 'A plan triggered by missed targets.' });

export const Judged = z
  .strictObject({
    targets: z.array(JudgedTarget),
    outcome: z
      .enum(['kept', 'asked', 'cool-down', 'answered', 'options-unfit'])
      .describe(
        '`kept`: no target was missed. `asked`: a plan was requested. `cool-down`: the last plan is too recent. `answered`: this snapshot was already planned, or every missed target has a `hold`. `options-unfit`: options refer to objects missing from the latest snapshot.',
      ),
    plan: z.string().optional().describe('ID of the triggered plan.'),
  })
  .meta({ id: 'JudgedObservations' });

export const EXAMPLE_TARGETS = {
  targets: [
    { name: 'compose-post', maxMicroseconds: 150_000 },
    { name: 'home-timeline', maxMicroseconds: 300_000, quantile: 0.99 },
  ],
};
export const EXAMPLE_OBSERVATIONS = {
  observations: [{ name: 'compose-post', sumMicroseconds: 17_000_000, count: 100 }],
};
const missed = { name: 'compose-post', kept: 'missed' as const, microseconds: 170_000 };
export const EXAMPLE_JUDGED = {
  targets: [missed, { name: 'home-timeline', quantile: 0.99, kept: 'unknown' }],
  outcome: 'asked',
  plan: EXAMPLE_PROPOSED.id,
};
export const EXAMPLE_HELD = {
  targets: [{ name: 'compose-post', hold: { code: 'not-network', message: HOLDS['not-network'] } }],
};
export const EXAMPLE_DECISION = {
  id: 'dec_1f2e3d4c5b6a79880716253443526170',
  createdAt: EXAMPLE_PROPOSED.createdAt,
  missed: [missed],
  plan: EXAMPLE_PROPOSED,
};

export function decisionShown(
  { id, createdAt, missed: json }: StoredDecision,
  plan: z.infer<typeof DeploymentPlan>,
): z.infer<typeof Decision> {
  return { id, createdAt: moment(createdAt), missed: JSON.parse(json), plan };
}
