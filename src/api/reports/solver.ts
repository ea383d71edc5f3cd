import type { Context } from 'hono';
import { createJob } from '../../jobs/create-job.ts';
import { questionDigest, sha256 } from '../../model/canonical.ts';
import { withDefaults } from '../../model/options/defaults.ts';
import { DEFAULT_WORK_LIMIT, resolveOptions } from '../../model/options.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import { totalReplicas } from '../../model/replicas/placement.ts';
import type { Solve } from '../../planning/solve-request.ts';
import { isRepeatable } from '../../solver/solve.ts';
import { drawId } from '../../store/draw-id.ts';
import { jobById, jobText } from '../../store/jobs.ts';
import { insertPlan, planByQuestion } from '../../store/plans.ts';
import type { Statement } from '../../store/tenant-store.ts';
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
  return (
    totalReplicas(snapshot.workloads) > MAX_REPLICAS_IN_REQUEST ||
    (options.workLimit ?? 0) > DEFAULT_WORK_LIMIT
  );
}

/** Ends the computation of a report, which must wait for a job. */
export class Suspended extends Error {
  readonly job: string;

  constructor(job: string) {
    super(`The report waits for ${job}.`);
    this.job = job;
  }
}

/** The ID of a job that follows from what it does, so that equal requests find one job. */
export async function derivedJobId(text: string): Promise<string> {
  return `job_${(await sha256(text)).slice(-32)}`;
}

/** Creates and starts a job, unless a concurrent request has. @param others further statements for the same batch */
export async function startJob(
  context: Context<AppEnv>,
  service: Service,
  id: string,
  { snapshot, options }: PlanRequest,
  others: readonly Statement[] = [],
): Promise<void> {
  const store = storeOf(context);
  const made = { id, createdAt: service.now(), solverVersion: service.solverVersion };
  await store.db
    .batch([...createJob(store, { snapshot, options: withDefaults(snapshot, options) }, made), ...others])
    .catch(async (error) => {
      if (!(await jobById(store, id))) throw error;
    });
  await wakeJobs(context, service);
}

/** Solves the plans of one report through the cache of `POST /v1/plans`. */
export class ReportSolver {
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

  readonly solve: Solve = (request) => this.#cachedOr(request, (digest) => this.#solveNow(request, digest));

  /**
   * Answers the first request with the plan of a job. Long further requests become jobs of their own.
   * @param asJobs whether the short ones do, too
   * @returns a solver that throws `Suspended` while such a job runs
   */
  following(job: string, plan: Plan, asJobs: boolean): Solve {
    let isFirst = true;
    return async (request) => {
      if (isFirst) {
        isFirst = false;
        return plan;
      }
      if (!asJobs && !needsJob(request)) return this.solve(request);
      return this.#cachedOr(request, (digest) => this.#solveAsJob(request, `${job} ${digest}`));
    };
  }

  async #cachedOr(
    { snapshot, options }: PlanRequest,
    solve: (digest: string) => Promise<Plan>,
  ): Promise<Plan> {
    const resolved = resolveOptions(snapshot, withDefaults(snapshot, options));
    const digest = await questionDigest(snapshot, resolved, this.#service.solverVersion);
    const known = await this.#cache.ask((store) => planByQuestion(store, digest));
    return known ? JSON.parse(known.chunks.join('')) : solve(digest);
  }

  async #solveNow({ snapshot, options }: PlanRequest, digest: string): Promise<Plan> {
    const [context, service] = [this.#context, this.#service];
    const solution = await whileSolving(context, service, () =>
      service.solve(snapshot, withDefaults(snapshot, options), digest),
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

  async #solveAsJob(request: PlanRequest, identity: string): Promise<Plan> {
    const store = storeOf(this.#context);
    const id = await derivedJobId(identity);
    const job = await jobById(store, id);
    if (!job) await startJob(this.#context, this.#service, id, request);
    if (!job || job.endedAt === null) throw new Suspended(id);
    const json = await jobText(store, id, 'plan');
    if (json === null) throw new RequestProblem('conflict', `The job ${id} of a step ended without a plan.`);
    return JSON.parse(json);
  }
}
