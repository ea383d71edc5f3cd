import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { PlaceScores } from '../../model/place-scores.ts';
import { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-request.ts';
import { scorePlaces } from '../../model/score-places.ts';
import { parseStoredPlan } from '../../model/upgrade/plan.ts';
import { parseStoredRequest } from '../../model/upgrade/snapshot.ts';
import { fromText } from '../../planning/settings/text.ts';
import { jobText } from '../../store/jobs.ts';
import type { AppEnv } from '../context.ts';
import { findPlan, planParams, storedPlan } from '../deployments/plan-format.ts';
import { validate } from '../http/body.ts';
import { RequestProblem } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { findJob, jobParams } from '../jobs/answer.ts';
import { example } from '../openapi/examples.ts';
import { jsonResponse, operation, readQuery } from '../openapi/operation.ts';
import {
  type Answer,
  answerByBody,
  CACHE_HEADER,
  type Cache,
  cachedAnswer,
  openCache,
  saveAnswer,
} from '../plans/cache.ts';
import { requireCapacity } from '../plans/solving.ts';
import { requestBody } from '../requests/format.ts';
import { requestReader } from '../requests/reader.ts';
import { readParameter } from '../requests/settings.ts';
import type { Service } from '../service.ts';
import { readScoreRequest, SCORE_FIELDS, ScoreRequest } from './score-request.ts';

const Scores = z
  .strictObject({
    ...PlaceScores.shape,
    plan: Plan.optional().describe('The computed plan, if the request had none.'),
  })
  .meta({ id: 'Scores' });

const reader = requestReader({ own: SCORE_FIELDS, validate: readScoreRequest });

const StoredQuery = z.strictObject({
  workloads: reader.parameters.query.shape['workloads'] as z.ZodOptional<z.ZodString>,
});

/** POST /v1/scores, and the scores of jobs and deployment plans. */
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
        'Ranks the feasible nodes for each replica, and lists why the others are excluded. Without a `plan`, it uses the plan and the cache of `POST /v1/plans`.',
      ...reader.parameters,
      request: { body: requestBody(ScoreRequest, { snapshot: example.snapshot, plan: example.moves }) },
      responses: {
        200: jsonResponse('The scores.', Scores, example.scores, { 'Restow-Cache': CACHE_HEADER }),
      },
    },
    async (context) => {
      const cache = openCache(context, service);
      const digest = await reader.requestDigest(context, service);
      const known = digest && (await answerByBody(cache, service, digest));
      const answer = known || (await computeScores(context, service, cache));
      if (!known) await saveAnswer(cache, service, digest, answer);
      const state = cache.isUp ? answer.state : 'unavailable';
      context.set('cache', state);
      return context.body(answer.json, 200, {
        'Content-Type': 'application/json',
        'Restow-Cache': state,
      });
    },
  );
  const stored = {
    method: 'get' as const,
    tags: ['scores'],
    scope: 'read' as const,
    query: StoredQuery,
    responses: { 200: jsonResponse('The scores.', PlaceScores, example.scores) },
    problems: ['not-found', 'conflict', 'invalid-input'] as const,
  };
  operation(
    app,
    {
      ...stored,
      path: '/v1/jobs/{id}/scores',
      operationId: 'getJobScores',
      summary: "Get the scores for a job's plan",
      description: 'Scores the best plan so far, and solves nothing.',
      request: { params: jobParams },
    },
    async (context) => {
      const { id, state } = await findJob(context);
      const [input, plan] = await Promise.all(
        (['input', 'plan'] as const).map((kind) => jobText(storeOf(context), id, kind)),
      );
      if (!input || !plan) throw new RequestProblem('conflict', `The job ${id} is ${state} and has no plan.`);
      return answerStored(context, parseStoredRequest(input), parseStoredPlan(plan));
    },
  );
  operation(
    app,
    {
      ...stored,
      path: '/v1/deployments/{name}/plans/{id}/scores',
      operationId: 'getDeploymentPlanScores',
      summary: "Get the scores for a deployment's plan",
      description: 'Uses the snapshot that was planned, and solves nothing.',
      request: { params: planParams },
    },
    async (context) => {
      const { request, plan } = await storedPlan(context, await findPlan(context));
      return answerStored(context, request, plan);
    },
  );
}

async function computeScores(context: Context<AppEnv>, service: Service, cache: Cache): Promise<Answer> {
  const { plan: given, workloads, ...request } = (await reader.read(context, service)).request;
  if (given) return { json: JSON.stringify(scorePlaces(request, given, workloads)), state: 'miss' };
  requireCapacity(service, request.snapshot);
  const { json, state } = await cachedAnswer(context, service, request, cache);
  const plan: Plan = JSON.parse(json);
  const answer: z.infer<typeof Scores> = { ...scorePlaces(request, plan, workloads), plan };
  return { json: JSON.stringify(answer), state };
}

function answerStored(context: Context<AppEnv>, request: PlanRequest, plan: Plan): Response {
  const refs = readQuery(context, StoredQuery).workloads;
  const chosen = refs === undefined ? undefined : { ...request, workloads: workloadsIn(refs) };
  const workloads = chosen && validate(chosen, readScoreRequest).workloads;
  return context.json<PlaceScores>(scorePlaces(request, plan, workloads));
}

function workloadsIn(text: string): unknown {
  return readParameter('workloads', () => fromText(SCORE_FIELDS.workloads, text));
}
