import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { Plan } from '../../model/plan.ts';
import { MAX_PLACES, type PlaceScores, scorePlaces } from '../../model/score-places.ts';
import { Amount } from '../../model/values/amounts.ts';
import { RULES } from '../../model/violation.ts';
import { readBody, readInput } from '../http/body.ts';
import { example } from '../openapi/examples.ts';
import { type AppEnv, BODY_PROBLEMS, jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { readScoreRequest, ScoreRequest } from './score-request.ts';
import { requireCapacity, whileSolving } from './solving.ts';

const ScoredNode = z
  .strictObject({
    node: z.string(),
    score: z
      .int()
      .min(1)
      .max(100)
      .describe(
        'Scheduler plugin score: 100 for the planned node, then from 99 (cheapest) to 1 (most expensive).',
      ),
    extenderScore: z.int().min(1).max(10).describe('The score on the extender scale.'),
    extraPerHour: Amount.optional().describe(
      'Extra hourly cost compared with the planned node. Omitted if a price is unknown. Such nodes are listed last.',
    ),
  })
  .meta({ id: 'ScoredNode' });

const ExcludedNode = z
  .strictObject({ node: z.string(), rules: z.array(z.enum(RULES)) })
  .meta({ id: 'ExcludedNode', description: 'An infeasible node and the rules that exclude it.' });

const ReplicaScores = z
  .strictObject({
    workload: z.string(),
    replica: z.string(),
    from: z.string(),
    to: z.string().describe('The planned node.'),
    slot: z.int().optional().describe('The slot in which the replica moves. Omitted if it stays.'),
    nodes: z.array(ScoredNode).describe('Feasible nodes after the plan, best first.'),
    excluded: z.array(ExcludedNode).describe('All other nodes, sorted by name.'),
  })
  .meta({ id: 'ReplicaScores' });

const Scores = z
  .strictObject({
    replicas: z.array(ReplicaScores).describe('Replicas in move order, followed by those that stay.'),
    unscored: z
      .int()
      .describe(
        `Number of replicas left unscored. At most ${MAX_PLACES} pairs of replica and node are scored.`,
      ),
    plan: Plan.optional().describe('The computed plan, if the request had none.'),
  })
  .meta({ id: 'Scores' });

/** POST /v1/scores. */
export function scores(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/scores',
      operationId: 'scorePlaces',
      tags: ['scores'],
      scope: 'plan',
      summary: "Score nodes for a plan's replicas",
      description:
        'Ranks the feasible nodes for each replica by cost, and lists why the others are excluded.',
      request: { body: jsonBody(ScoreRequest, { snapshot: example.snapshot, plan: example.moves }) },
      responses: { 200: jsonResponse('The scores.', Scores, example.scores) },
      problems: BODY_PROBLEMS,
    },
    async (context) => {
      const { plan, workloads, ...request } = readInput(await readBody(context.req.raw), readScoreRequest);
      if (plan) return context.json<PlaceScores>(scorePlaces(request, plan, workloads));
      const { snapshot, options } = request;
      requireCapacity(service, snapshot);
      const solved = await whileSolving(context, service, () => service.solve(snapshot, options));
      context.set('work', solved.plan.work);
      context.set('rejected', solved.rejected.length);
      return context.json<z.infer<typeof Scores>>({
        ...scorePlaces(request, solved.plan, workloads),
        plan: solved.plan,
      });
    },
  );
}
