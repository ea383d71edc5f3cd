import type { OpenAPIHono } from '@hono/zod-openapi';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import { CallGraph } from './call-graph-format.ts';
import { CallGraphRequest, readCallGraphRequest } from './call-graph-request.ts';

const counter = (__name__: string, first: string, last: string) => ({
  metric: {
    __name__,
    reporter: 'source',
    source_workload: 'web',
    source_workload_namespace: 'shop',
    destination_workload: 'cart',
    destination_workload_namespace: 'shop',
  },
  values: [
    [1718000000, first],
    [1718000060, last],
  ],
});

/** One call, a minute long. */
const EXAMPLE = {
  counters: [
    {
      status: 'success',
      data: {
        resultType: 'matrix',
        result: [
          counter('istio_tcp_sent_bytes_total', '5000', '65000'),
          counter('istio_tcp_received_bytes_total', '900', '12900'),
        ],
      },
    },
  ],
};

/** POST /v1/call-graphs. */
export function callGraphs(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/call-graphs',
      operationId: 'createCallGraph',
      tags: ['network'],
      scope: 'plan',
      summary: 'Build a call graph from metrics',
      description:
        'Computes the traffic between workloads from Prometheus responses. Copy `calls` into a snapshot. Nothing is stored.',
      request: { body: jsonBody(CallGraphRequest, EXAMPLE) },
      responses: { 200: jsonResponse('The graph.', CallGraph, readCallGraphRequest(EXAMPLE)) },
    },
    async (context) => {
      const body = await readBody(context.req.raw);
      return context.json(readInput(body, readCallGraphRequest));
    },
  );
}
