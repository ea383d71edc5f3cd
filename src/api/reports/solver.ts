import type { Context } from 'hono';
import { createJob } from '../../jobs/create-job.ts';
import { questionDigest, sha256 } from '../../model/canonical.ts';
import { withDefaults } from '../../model/options/defaults.ts';
import { DEFAULT_WORK_LIMIT, resolveOptions } from '../../model/options.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import { countReplicas } from '../../model/replicas/placement.ts';
import type { Solve } from '../../planning/solve-request.ts';
import { isRepeatable } from '../../solver/solve.ts';
import { drawId } from '../../store/draw-id.ts';
import { jobById, jobText } from '../../store/jobs.ts';
import { insertPlan, planByQuestion } from '../../store/plans.ts';
import { storeOf } from '../auth/access.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from '../http/problem.ts';
import { wakeJobs } from '../jobs/jobs.ts';
import { type Cache, openCache } from '../plans/plans.ts';
import { whileSolving } from '../plans/solving.ts';
import type { Service } from '../service.ts';

/** Up to this size, a plan and its steps fit the CPU time of one request with a wide margin. */
const MAX_REPLICAS_IN_REQUEST = 5_000;

/** Whether a request is too long to solve while the caller waits. */
export function needsJob({ snapshot, options }: PlanRequest): boolean {
  const replicas = snapshot.workloads.reduce((sum, workload) => sum + countReplicas(workload), 0);
  return replicas > MAX_REPLICAS_IN_REQUEST || (options.workLimit ?? 0) > DEFAULT_WORK_LIMIT;
}

/** Solves the plans of one report through the cache of `POST /v1/plans`. */
export class ReportSolver {
  /** Jobs that have not ended. While there are any, some answers are only placeholders. */
  readonly pending: string[] = [];
  readonly #context: Context<AppEnv>;
  readonly #service: Service;
  readonly #cache: Cache;
  #state: 'hit' | 'miss' | 'bypass' = 'hit';

  constructor(context: Context<AppEnv>, service: Service) {
    this.#context = context;
    this.#service = service;
    this.#cache = openCache(context, service);
  }

  /** The value of the `Restow-Cache` header. */
  get cacheState(): NonNullable<AppEnv['Variables']['cache']> {
    return this.#cache.isUp ? this.#state : 'unavailable';
  }

  async cached(request: PlanRequest): Promise<Plan | undefined> {
    const digest = await this.#digestOf(request);
    const known = await this.#cache.ask((store) => planByQuestion(store, digest));
    return known ? JSON.parse(known.chunks.join('')) : undefined;
  }

  readonly solve: Solve = async (request) => (await this.cached(request)) ?? this.#solveNow(request);

  /** Answers the first request with the plan of a job. Long further requests become jobs of their own. */
  following(job: string, plan: Plan): Solve {
    let isFirst = true;
    return async (request) => {
      if (isFirst) {
        isFirst = false;
        return plan;
      }
      if (!needsJob(request)) return this.solve(request);
      return (await this.cached(request)) ?? (await this.#solveAsJob(job, request)) ?? plan;
    };
  }

  #digestOf({ snapshot, options }: PlanRequest): Promise<string> {
    const resolved = resolveOptions(snapshot, withDefaults(snapshot, options));
    return questionDigest(snapshot, resolved, this.#service.solverVersion);
  }

  async #solveNow({ snapshot, options }: PlanRequest): Promise<Plan> {
    const [context, service] = [this.#context, this.#service];
    const solution = await whileSolving(context, service, () =>
      service.solve(snapshot, withDefaults(snapshot, options)),
    );
    const { plan, rejected } = solution;
    context.set('work', (context.get('work') ?? 0) + plan.work);
    context.set('rejected', (context.get('rejected') ?? 0) + rejected.length);
    const row = { id: drawId('pln', service), questionDigest: plan.questionDigest, createdAt: service.now() };
    const saved =
      isRepeatable(solution) &&
      (await this.#cache.ask(async (store) => {
        const statements = insertPlan(store, { ...row, json: JSON.stringify(plan) });
        return statements && store.db.batch(statements);
      }));
    if (this.#state !== 'bypass') this.#state = saved ? 'miss' : 'bypass';
    return plan;
  }

  /** The job's ID follows from its request, so that polling finds it again. @returns undefined until it has ended */
  async #solveAsJob(parent: string, { snapshot, options }: PlanRequest): Promise<Plan | undefined> {
    const [context, service] = [this.#context, this.#service];
    const store = storeOf(context);
    const id = `job_${(await sha256(`${parent} ${await this.#digestOf({ snapshot, options })}`)).slice(-32)}`;
    const job = await jobById(store, id);
    if (job?.endedAt) {
      const json = await jobText(store, id, 'plan');
      if (json === null)
        throw new RequestProblem('conflict', `The job ${id} of a step ended without a plan.`);
      return JSON.parse(json);
    }
    this.pending.push(id);
    if (job) return undefined;
    const made = { id, createdAt: service.now(), solverVersion: service.solverVersion };
    await store.db
      .batch(createJob(store, { snapshot, options: withDefaults(snapshot, options) }, made))
      .catch(async (error) => {
        // A concurrent poll may have created it.
        if (!(await jobById(store, id))) throw error;
      });
    await wakeJobs(context, service);
    return undefined;
  }
}
