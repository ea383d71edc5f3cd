import type { Options } from '../model/options.ts';
import type { Plan } from '../model/plan.ts';
import type { PlanRequest } from '../model/read-question.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { Explained } from '../reasons/explain.ts';
import type { ReasonsRequest } from '../reasons/explanation.ts';

/** The API's dependencies, so that it runs in workerd, in Node and in tests alike. */
export interface Service {
  /** Undefined where no database is bound: every plan is solved, none is stored. */
  db: D1Database | undefined;
  /** Whether requests need a key. `off` is for one's own machine: no other is answered then. */
  keys: 'on' | 'off';
  /** Counts a request of the key, and says what is left. Without it there are no limits. */
  limit?: (key: string) => Promise<RateLimit>;
  /** Knows how many questions of a key are being solved while somebody waits. Without it there may be any number. */
  solving?: {
    /** Whether one more may be. */
    begin(key: string, request: string): Promise<boolean>;
    end(key: string, request: string): Promise<void>;
  };
  /** Origins of pages that may read the API in a browser. */
  corsOrigins?: readonly string[];
  /** Hosts that may receive events although they are not public. */
  eventHosts?: readonly string[];
  /** The largest snapshot that fits the platform's memory. Without it, only the format's limits apply. */
  maxReplicas?: number;
  /** Bytes of heap for the objects of one Kubernetes dump. */
  maxDumpMemory?: number;
  /** The solver on an engine of this runtime; `rejected` are plans that the exit check did not let through. */
  solve(snapshot: Snapshot, options: Options): Promise<{ plan: Plan; rejected: readonly unknown[] }>;
  /** The same, with reasons why a plan does not do more. */
  explain(question: PlanRequest, reasons: ReasonsRequest): Promise<Explained>;
  /** Tells the dispatcher that there may be steps of jobs to send. */
  wakeJobs(): Promise<void>;
  /** Has events sent that are waiting. It never fails: whatever happens, they are sent later. */
  wakeEvents(): Promise<void>;
  /** Version of everything a plan depends on but the question. Part of the cache's key. */
  solverVersion: string;
  /** Swagger UI's files, under /swagger-ui/. */
  assets: { fetch(request: Request): Promise<Response> };
  /** The network, for what alert sources sign with. */
  fetch(url: string, init: RequestInit): Promise<Response>;
  /** Takes one line of structured log. */
  log(line: LogLine): void;
  /** Milliseconds since 1970. */
  now(): number;
  /** A random UUID. */
  newId(): string;
}

/** How many requests a key has left until its count starts anew. */
export interface RateLimit {
  limit: number;
  windowSeconds: number;
  /** Below 0 when this request was one too many. */
  remaining: number;
  resetSeconds: number;
}

/** One line of log: what happened, never what was sent. */
export interface LogLine {
  level: 'info' | 'warn' | 'error';
  request: string;
  [field: string]: string | number | null | undefined;
}
