import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { questionDigest, sha256 } from '../../model/canonical.ts';
import { Options, resolveOptions } from '../../model/options.ts';
import { Plan } from '../../model/plan.ts';
import { readQuestion } from '../../model/read-question.ts';
import { Snapshot } from '../../model/snapshot.ts';
import { isRepeatable } from '../../solver/solve.ts';
import { drawId } from '../../store/draw-id.ts';
import {
  planByBody,
  planById,
  planByQuestion,
  type StoredPlan,
  saveBody,
  savePlan,
} from '../../store/plans.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import { storeOf } from '../auth/access.ts';
import { readBody, readInput } from '../http/body.ts';
import { matches } from '../http/etags.ts';
import { faultOf } from '../http/observe.ts';
import { RequestProblem } from '../http/problem.ts';
import { EXAMPLE_ID, example } from '../openapi/examples.ts';
import {
  type AppEnv,
  BODY_PROBLEMS,
  jsonBody,
  jsonContent,
  operation,
  textHeader,
} from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { requireCapacity, whileSolving } from './solving.ts';

/** A snapshot and options. */
export const PlanRequest = z
  .strictObject({ snapshot: Snapshot, options: Options.optional() })
  .meta({ id: 'PlanRequest' });

const CACHE_HEADER = textHeader(
  '`hit`: read from the cache. `miss`: computed and cached. `bypass`: not cached, because the checker rejected a candidate, the engine failed or the plan is too large. `unavailable`: the cache failed.',
  ['hit', 'miss', 'bypass', 'unavailable'],
);
const LOCATION_HEADER = textHeader('URL of the plan, if it was cached.');
const ETAG_HEADER = textHeader('Digest of the request.');

/** POST /v1/plans and GET /v1/plans/{id}. */
export function plans(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/plans',
      operationId: 'createPlan',
      tags: ['plans'],
      scope: 'plan',
      summary: 'Create a plan',
      description:
        'Responds when the plan is ready. Equivalent snapshots and options return identical plans.',
      request: { body: jsonBody(PlanRequest, { snapshot: example.snapshot }) },
      responses: {
        200: {
          description: 'The plan. It may have no moves.',
          headers: { Location: LOCATION_HEADER, 'Restow-Cache': CACHE_HEADER },
          content: jsonContent(Plan, example.plan),
        },
      },
      problems: BODY_PROBLEMS,
    },
    (context) => answerQuestion(context, service),
  );

  operation(
    app,
    {
      method: 'get',
      path: '/v1/plans/{id}',
      operationId: 'getPlan',
      tags: ['plans'],
      scope: 'read',
      summary: 'Get a plan',
      request: {
        params: z.object({
          id: z.string().openapi({
            param: { name: 'id', in: 'path' },
            description: 'The ID from the `Location` header.',
            example: EXAMPLE_ID,
          }),
        }),
      },
      responses: {
        200: {
          description: 'The plan. It never changes.',
          headers: { ETag: ETAG_HEADER },
          content: jsonContent(Plan, example.plan),
        },
        304: { description: 'Not modified.' },
      },
      problems: ['not-found'],
    },
    answerStored,
  );
}

async function answerQuestion(context: Context<AppEnv>, service: Service): Promise<Response> {
  const { solverVersion } = service;
  const body = await readBody(context.req.raw);
  const cache = openCache(context, service);

  const bodyDigest = await sha256(body);
  const asked = await cache.ask((store) => planByBody(store, bodyDigest, solverVersion));
  if (asked) return storedAnswer(context, asked);

  const { snapshot, options } = readInput(body, readQuestion);
  requireCapacity(service, snapshot);
  const digest = await questionDigest(snapshot, resolveOptions(snapshot, options), solverVersion);
  const known = await cache.ask((store) => planByQuestion(store, digest));
  if (known) {
    await cache.ask((store) => saveBody(store, { bodyDigest, solverVersion, questionDigest: digest }));
    return storedAnswer(context, known);
  }

  const solution = await whileSolving(context, service, () => service.solve(snapshot, options, digest));
  const { plan, rejected } = solution;
  context.set('work', plan.work);
  context.set('rejected', rejected.length);
  const json = JSON.stringify(plan);
  if (!isRepeatable(solution)) return planAnswer(context, json, 'bypass');
  const row = {
    id: drawId('pln', service),
    questionDigest: digest,
    bodyDigest,
    solverVersion,
    createdAt: service.now(),
    json,
  };
  const id = await cache.ask((store) => savePlan(store, row));
  if (id === null) return planAnswer(context, json, cache.isUp ? 'bypass' : 'unavailable');
  return planAnswer(context, json, 'miss', id);
}

async function answerStored(context: Context<AppEnv>): Promise<Response> {
  const id = context.req.param('id') ?? '';
  const plan = PLAN_ID.test(id) ? await planById(storeOf(context), id) : null;
  if (plan === null) throw new RequestProblem('not-found', `There is no plan ${id.slice(0, 100)}.`);
  const headers = { ETag: `"${plan.questionDigest}"`, 'Cache-Control': 'private, no-cache' };
  if (matches(context.req.header('If-None-Match'), headers.ETag))
    return new Response(null, { status: 304, headers });
  return new Response(plan.chunks.join(''), { headers: { 'Content-Type': 'application/json', ...headers } });
}

/** The bytes as they were stored, unparsed. */
function storedAnswer(context: Context<AppEnv>, { id, chunks }: StoredPlan): Response {
  return planAnswer(context, chunks.join(''), 'hit', id);
}

function planAnswer(
  context: Context<AppEnv>,
  json: string,
  cache: NonNullable<AppEnv['Variables']['cache']>,
  id?: string,
): Response {
  context.set('cache', cache);
  const headers = new Headers({
    'Content-Type': 'application/json',
    'Cache-Control': 'no-store',
    'Restow-Cache': cache,
  });
  if (id !== undefined) headers.set('Location', `/v1/plans/${id}`);
  return new Response(json, { headers });
}

const PLAN_ID = /^pln_[0-9a-f]{32}$/;

/** The plan cache. A database fault disables it, but never fails the request. */
export interface Cache {
  /** Whether the database is bound and has had no fault in this request. */
  readonly isUp: boolean;
  /** Runs a query. After a database fault it returns null, and skips all later queries of this request. */
  ask<T>(query: (store: TenantStore) => Promise<T>): Promise<T | null>;
}

export function openCache(context: Context<AppEnv>, { log }: Pick<Service, 'log'>): Cache {
  const store = context.get('store');
  let isUp = store !== undefined;
  return {
    get isUp() {
      return isUp;
    },
    async ask(query) {
      if (!isUp || !store) return null;
      try {
        return await query(store);
      } catch (error) {
        isUp = false;
        log({ level: 'warn', request: context.get('requestId'), ...faultOf(error) });
        return null;
      }
    },
  };
}
