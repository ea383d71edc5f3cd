import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { loadOf } from '../../admission/load.ts';
import {
  type ExtenderArgs,
  type FilterResult,
  filtered,
  type HostPriority,
  prioritized,
  readExtenderArgs,
} from '../../kubernetes/extender.ts';
import { sha256 } from '../../model/canonical.ts';
import { kindOf } from '../../model/values/error-list.ts';
import { extenderByAddress } from '../../store/extender-endpoints.ts';
import type { AppEnv } from '../context.ts';
import { MAX_BODY_BYTES, parseForeign, readBytes } from '../http/body.ts';
import { faultOf } from '../http/observe.ts';
import { RequestProblem } from '../http/problem.ts';
import { jsonBody, jsonResponse, operation, textHeader } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { FOLLOWED, type Followed, followEndpoint } from './follow.ts';

const ADDRESS = /^ext_[0-9a-f]{32}$/;
/** For callers without a valid address: enough for a pod and 5,000 node names. */
const MAX_ANONYMOUS_BYTES = 512 * 1024;
const SIZE_ADVICE = 'Check the urlPrefix of the extender, and set nodeCacheCapable: true.';
const EXAMPLE_ARGS = {
  Pod: {
    metadata: {
      name: 'a-6d4b75cb6d-x7k2p',
      namespace: 'default',
      uid: '0e9b3b8c-4f0e-4a53-9a55-0d6a1f1f2c11',
      labels: { 'pod-template-hash': '6d4b75cb6d' },
      ownerReferences: [
        {
          apiVersion: 'apps/v1',
          kind: 'ReplicaSet',
          name: 'a-6d4b75cb6d',
          uid: '5c1a3f7e',
          controller: true,
        },
      ],
    },
  },
  Nodes: null,
  NodeNames: ['n1', 'n2'],
};

const NodeList = z
  .looseObject({ items: z.array(z.unknown()) })
  .meta({ id: 'NodeList', description: 'A Kubernetes NodeList.' });
const Filtered = z
  .looseObject({
    Nodes: NodeList.optional(),
    NodeNames: z.array(z.string()).optional(),
    FailedNodes: z.record(z.string(), z.string()),
    Error: z.string(),
  })
  .meta({ id: 'ExtenderFilterResult', description: 'The kube-scheduler type of the same name.' });
const Priority = z
  .strictObject({ Host: z.string(), Score: z.int().min(0).max(10) })
  .meta({ id: 'HostPriority', description: 'The kube-scheduler type of the same name.' });

/** POST /v1/extender/{endpointId}/filter and …/prioritize. */
export function extender(app: OpenAPIHono<AppEnv>, service: Service): void {
  const common = {
    method: 'post' as const,
    tags: ['scores'],
    scope: null,
    request: {
      params: z.object({
        endpointId: z.string().meta({
          description: 'The ID in the `urlPrefix` of the extender endpoint.',
          example: `ext_${'4d'.repeat(16)}`,
        }),
      }),
      body: jsonBody(z.record(z.string(), z.unknown()), EXAMPLE_ARGS),
    },
    problems: ['malformed-json' as const, 'body-too-large' as const, 'invalid-input' as const],
  };
  const headers = {
    'Restow-Extender': textHeader('Whether a plan was followed, or why not.', [...FOLLOWED]),
  };
  operation(
    app,
    {
      ...common,
      path: '/v1/extender/{endpointId}/filter',
      operationId: 'filterNodes',
      summary: 'Filter nodes for a pod',
      description:
        'Called by kube-scheduler. Returns the planned node if it was offered. Otherwise, or on any failure, returns all offered nodes.',
      responses: {
        200: jsonResponse(
          'The remaining nodes.',
          Filtered,
          filtered(readExtenderArgs(EXAMPLE_ARGS), 'n2'),
          headers,
        ),
      },
    },
    async (context) => {
      const { args, followed } = await ask(context, service);
      const result: FilterResult = filtered(args, followed.node);
      return context.json(result, 200, { 'Restow-Extender': followed.outcome });
    },
  );

  operation(
    app,
    {
      ...common,
      path: '/v1/extender/{endpointId}/prioritize',
      operationId: 'prioritizeNodes',
      summary: 'Score nodes for a pod',
      description:
        'Called by kube-scheduler. Scores the planned node 10 and all others 0. If `filter` would return all nodes, all score 0.',
      responses: {
        200: jsonResponse(
          'Every node that was sent, with its score.',
          z.array(Priority),
          prioritized(readExtenderArgs(EXAMPLE_ARGS), 'n2'),
          headers,
        ),
      },
    },
    async (context) => {
      const { args, followed } = await ask(context, service);
      const result: HostPriority[] = prioritized(args, followed.node);
      return context.json(result, 200, { 'Restow-Extender': followed.outcome });
    },
  );
}

/** An error response would block scheduling, so any fault on our side only means that no plan is followed. */
async function ask(
  context: Context<AppEnv>,
  { db, now, log }: Service,
): Promise<{ args: ExtenderArgs; followed: Followed }> {
  const unavailable = (error: unknown): Followed => {
    log({ level: 'warn', request: context.get('requestId'), ...faultOf(error) });
    return { outcome: 'unavailable' };
  };
  // The scheduler waits only two seconds, so this request must wait neither for a thread nor for memory.
  loadOf(context.req.raw)?.commit();
  const read = async (limit: number) =>
    readExtenderArgs(readObject(await readBytes(context.req.raw, limit, SIZE_ADVICE)));
  const address = context.req.param('endpointId') ?? '';
  if (!db) return { args: await read(MAX_ANONYMOUS_BYTES), followed: { outcome: 'unavailable' } };
  const found =
    ADDRESS.test(address) && (await extenderByAddress(db, await sha256(address)).catch(unavailable));
  if (!found) return { args: await read(MAX_ANONYMOUS_BYTES), followed: { outcome: 'unknown-address' } };
  const args = await read(MAX_BODY_BYTES);
  return {
    args,
    followed: 'outcome' in found ? found : await followEndpoint(db, found, args, now()).catch(unavailable),
  };
}

function readObject(body: Uint8Array): object {
  const value = parseForeign(body, 'request');
  if (kindOf(value) === 'object') return value as object;
  throw new RequestProblem('invalid-input', `expected an object, found ${kindOf(value)}`);
}
