import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { formatMoney, money } from '../../model/decimal.ts';
import { Money } from '../../model/values/amounts.ts';
import { changeDeployment } from '../../store/deployments.ts';
import { writeAudited } from '../auth/audit.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { deploymentParams, findDeployment } from './format.ts';

const ApprovalPolicy = z
  .strictObject({
    automatic: z
      .boolean()
      .describe('Whether plans within these limits are approved as soon as they are ready.'),
    minimumSaving: Money.optional().describe(
      'Minimum hourly saving, as in `bill.saved`: nodes that are already empty do not count. Without it, plans that raise the bill are approved too, such as those for a missed target.',
    ),
    maxMoves: z
      .int()
      .min(1)
      .max(1_000_000)
      .optional()
      .describe('Maximum moves of a plan. Default: no limit.'),
    allowRecreate: z.boolean().optional().describe('Whether plans may allow downtime. Default false.'),
  })
  .meta({ id: 'ApprovalPolicy', description: 'Which plans are approved without a person.' });

const readPolicy = fieldsOf(ApprovalPolicy);
const EXAMPLE = { automatic: true, minimumSaving: '0.5', maxMoves: 50 };
const common = { path: '/v1/deployments/{name}/approval-policy', tags: ['deployments'] };

/** GET and PUT /v1/deployments/{name}/approval-policy. */
export function approvalPolicy(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      ...common,
      method: 'get',
      operationId: 'getApprovalPolicy',
      scope: 'read',
      summary: "Get a deployment's approval policy",
      request: { params: deploymentParams },
      responses: { 200: jsonResponse('The policy.', ApprovalPolicy, EXAMPLE) },
    },
    async (context) => {
      const { approvalPolicy: json } = (await findDeployment(context)).deployment;
      return context.json<z.infer<typeof ApprovalPolicy>>(json ? JSON.parse(json) : { automatic: false });
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'put',
      operationId: 'putApprovalPolicy',
      scope: 'approve',
      summary: "Set a deployment's approval policy",
      description:
        'Applies to every plan that becomes ready from now on, including those that alerts trigger. A plan needs a person if it has no moves, if it repeats one that was rejected within a day, if it cannot be approved on a snapshot or under a compliance rule that arrived during its search, or while another plan is being applied. The policy must still be on when the plan is claimed.',
      request: { params: deploymentParams, body: jsonBody(ApprovalPolicy, EXAMPLE) },
      responses: { 204: { description: 'Saved.' } },
    },
    async (context) => {
      const { deployment } = await findDeployment(context);
      const { minimumSaving, ...limits } = readInput(await readBody(context.req.raw), readPolicy);
      // The store compares `minimumSaving` as a canonical decimal.
      const policy = {
        ...limits,
        ...(minimumSaving !== undefined && { minimumSaving: formatMoney(money(minimumSaving)) }),
      };
      const change = changeDeployment(storeOf(context), deployment.id, {
        approvalPolicy: JSON.stringify(policy),
      });
      await writeAudited(context, service, deployment.name, change);
      return context.body(null, 204);
    },
  );
}
