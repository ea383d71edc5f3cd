import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { withEchoedOptions } from '../../comparisons/read-request.ts';
import { MAX_VIOLATIONS } from '../../model/check/answer.ts';
import { Options } from '../../model/options.ts';
import { Level, NodePrice, Plan, PlanClaim, Slot } from '../../model/plan.ts';
import { readCheck } from '../../model/read-request.ts';
import { Snapshot } from '../../model/snapshot.ts';
import { asPlanned } from '../../model/upgrade/digest.ts';
import { Violation } from '../../model/violation.ts';
import { withPlannedEstimates } from '../../planning/prepare-snapshot.ts';
import { withOptionsInFull } from '../../planning/settings/read.ts';
import { checkWithWarnings } from '../../reasons/check-warnings.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput, validate } from '../http/body.ts';
import { example } from '../openapi/examples.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

const CheckRequest = z
  .strictObject({ snapshot: Snapshot, options: Options.optional(), plan: PlanClaim })
  .meta({
    id: 'CheckRequest',
    description:
      'A plan and a snapshot to check it against. Only slots and moves are required. Any figures in the plan are verified too. `options` defaults to the options in the plan.',
  });

const { moves: _, ...slotNumbers } = Slot.shape;
const RecomputedSlot = z.strictObject(slotNumbers).meta({ id: 'RecomputedSlot' });
const LevelValue = z
  .strictObject({ name: Level.shape.name, value: Level.shape.value })
  .meta({ id: 'LevelValue' });
const RecomputedScore = z
  .strictObject({ ...Plan.shape.objective.shape, levels: z.array(LevelValue) })
  .meta({ id: 'RecomputedScore' });

const Recomputed = z
  .strictObject({
    cost: Plan.shape.cost,
    bill: Plan.shape.bill,
    slots: z.array(RecomputedSlot),
    objective: RecomputedScore,
    downtime: Plan.shape.downtime,
    calls: Plan.shape.calls,
    communication: Plan.shape.communication,
    placement: Plan.shape.placement,
    returnable: Plan.shape.returnable,
    opened: Plan.shape.opened,
    unmet: Plan.shape.unmet,
    heldNodes: z.array(NodePrice).optional().describe('The value of `room.nodes`.'),
    wouldFit: Plan.shape.wouldFit,
  })
  .meta({
    id: 'Recomputed',
    description: 'The figures of the plan, recomputed from the snapshot, the options and the moves.',
  });

const Check = z
  .strictObject({
    valid: z.boolean().describe('Whether there are no violations.'),
    violations: z
      .array(Violation)
      .meta({ maxItems: MAX_VIOLATIONS })
      .describe(`Violations, sorted by slot, rule and subject: the first ${MAX_VIOLATIONS}.`),
    total: z.int().describe('Total number of violations.'),
    inherited: z
      .array(Violation)
      .describe('Violations that existed before the plan. They do not make it invalid.'),
    recomputed: Recomputed,
    warnings: z
      .array(z.string())
      .optional()
      .describe('Risks of a valid plan, such as a reserve that holds only in a favourable order of pods.'),
  })
  .meta({ id: 'Check' });

/** POST /v1/checks. */
export function checks(app: OpenAPIHono<AppEnv>, { maxBodyBytes }: Pick<Service, 'maxBodyBytes'> = {}): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/checks',
      operationId: 'checkPlan',
      tags: ['checks'],
      scope: 'plan',
      summary: 'Check a plan against a snapshot',
      description:
        'The checker shares no code with the solvers. An invalid plan returns 200 with `valid: false`.',
      request: { body: jsonBody(CheckRequest, { snapshot: example.snapshot, plan: example.moves }) },
      responses: { 200: jsonResponse('The result of the check.', Check, example.check) },
    },
    async (context) => {
      const body = await readBody(context.req.raw, maxBodyBytes);
      const { document } = readInput(body, withOptionsInFull);
      const { snapshot, options, plan } = validate(
        withEchoedOptions(withPlannedEstimates(document), 'plan'),
        readCheck,
      );
      const planned = await asPlanned(snapshot, options, plan);
      const answer = checkWithWarnings(planned.snapshot, options, plan, planned.digest);
      return context.json<z.infer<typeof Check>>(answer);
    },
  );
}
