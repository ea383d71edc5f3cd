/** Records a running server's answers to most operations, for generated clients to read. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { OPENAPI_FILE } from '../../../../sdk/document.ts';
import type { Document } from '../../../../src/api/openapi/schemas.ts';
import { RELEASE_INPUTS } from '../../released/inputs.ts';

export interface Answer {
  operation: string;
  /** Pairs a job's input with its whole plan. */
  input: string | undefined;
  /** The name of its schema. */
  type: string;
  json: string;
}

interface Call {
  input?: string;
  /** The values of the path's parameters. */
  at?: string[];
  query?: string;
  /** By default, the operation's example. */
  body?: object;
  headers?: Record<string, string>;
  isRefused?: boolean;
}

function example(file: string) {
  const text = readFileSync(`examples/${file}`, 'utf8');
  return file.endsWith('.json') ? JSON.parse(text) : parse(text);
}

const [bill, shop] = ['bill/dump.json', 'shop/snapshot.json'].map(example);
const QUICK = 'workLimit=30000';
const WAIT = { Prefer: 'wait=50' };
const LIMITS = {
  maxMoves: 3,
  include: { namespaces: ['shop'] },
  headroom: { cpu: '10%' },
  minimumSaving: { plan: '0.01' },
  objective: { kind: 'weighted', alpha: 0.9 },
  savingCurve: true,
};
const INPUTS = [
  ...RELEASE_INPUTS,
  ...[
    { name: 'shop', body: { ...shop, resources: { cpu: { transient: false } } } },
    { name: 'affinity', body: example('nomad/snapshot.yaml'), more: '&allowRecreate=true' },
    {
      name: 'clouds',
      body: example('multi-cloud/snapshot.yaml'),
      more: '&keepLatency=true&holdLocations=true',
    },
    { name: 'pending', body: example('multi-cloud/new-application.yaml'), more: '&makeRoom=true' },
    { name: 'usage', body: example('usage/dump.json'), more: '&rightSize=true' },
    {
      name: 'traffic',
      body: { objects: bill, network: { calls: [{ from: 'shop/web', to: 'shop/search', stress: '3M' }] } },
    },
    { name: 'evacuate', body: { objects: bill, options: { evacuate: { nodes: ['node-2'] } } } },
    { name: 'limits', body: { objects: bill, options: LIMITS } },
  ].map(({ more = '', ...input }) => ({ ...input, query: QUICK + more })),
];
export const ROUND_TRIPS = INPUTS.length;

const { paths }: Document = JSON.parse(readFileSync(OPENAPI_FILE, 'utf8'));
const OPERATIONS = new Map(
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, each]) => [each.operationId, { path, method, ...each }] as const),
  ),
);

function recorder(server: string, credentials: Record<string, string>, answers: Answer[]) {
  return async (operation: string, { input, at = [], query = '', body, headers, isRefused }: Call = {}) => {
    const { path, method, requestBody, responses } = OPERATIONS.get(operation) ?? assert.fail(operation);
    const values = [...at];
    const response = await fetch(
      `${server}${path.replaceAll(/{\w+}/g, () => values.shift() ?? '')}?${query}`,
      {
        method: method.toUpperCase(),
        headers: { 'Content-Type': 'application/json', Connection: 'close', ...credentials, ...headers },
        body: JSON.stringify(body ?? requestBody?.content?.['application/json'].example),
      },
    );
    const json = await response.text();
    assert.equal(response.ok, !isRefused, `${operation}: ${json.slice(0, 500)}`);
    const type = Object.values(responses[response.status]?.content ?? {})[0]
      ?.schema.$ref?.split('/')
      .at(-1);
    if (type) answers.push({ operation, input, type, json });
    return json && JSON.parse(json);
  };
}
type Ask = ReturnType<typeof recorder>;

async function askEach(ask: Ask, operations: string, call?: Call) {
  for (const operation of operations.split(' ')) await ask(operation, call);
}

async function askForPlans(ask: Ask) {
  for (const { name: input, body, query } of INPUTS) {
    const plan = await ask('createPlan', { body, query: `${query}&scores=true` });
    await ask('createPlan', { input, body, query });
    await ask('getJobInput', { input, at: [(await ask('createJob', { body, query, headers: WAIT })).id] });
    if (input === 'shop') await ask('createPlan', { body: { snapshot: body, options: { from: plan } } });
    if (['bill', 'gpu', 'shop', 'databases'].includes(input))
      await ask('createReport', { body, query: QUICK });
    if (['cluster', 'gpu', 'node-pool'].includes(input))
      await ask('convertCluster', { body: { objects: body, estimatePrices: true } });
  }
  await ask('createReport', { body: shop, query: 'workLimit=30001', headers: { Prefer: 'respond-async' } });
  await askEach(ask, 'getJob getJobMetadata', { at: [(await ask('createJob', { query: 'maxMoves=7' })).id] });
  await askEach(ask, 'createComparison explainPlan checkPlan scorePlaces listStrategies');
  await askEach(ask, 'generateWorkload createDelayMatrices createCallGraph convertCluster');
  await ask('explainPlan', { body: bill, query: QUICK });
  await ask('createPlan', { body: { snapshot: { nodes: [{}] } }, isRefused: true });
  await ask('getJob', { at: ['none'], isRefused: true });
}

async function runDeployment(ask: Ask) {
  const at = ['production'];
  await ask('putSnapshot', { at, body: bill });
  const claim = { at: [...at, (await ask('planDeployment', { at, headers: WAIT })).id, '1'] };
  await askEach(
    ask,
    'getDeploymentPlan getDeploymentPlanScores reviewPlan approvePlan getClaimTerms claimPlan renewClaim',
    claim,
  );
  const changed = JSON.stringify(bill)
    .replaceAll('"nodeName":"node-2"', '"nodeName":"node-1"')
    .replace('"cpu":"4"', '"cpu":"2"');
  await ask('putSnapshot', { at, body: JSON.parse(changed) });
  await askEach(ask, 'reviewPlan endClaim', claim);
  await ask('reportCluster', { at, body: JSON.parse(changed) });
  await ask('claimPlan', { ...claim, isRefused: true });
  await ask('putOptions', {
    at,
    body: { exclude: { namespaces: ['shop'] }, include: { nodes: [] }, reserve: 'none', gap: '1%' },
  });
  const { id, url, secret } = await ask('createWebhookEndpoint');
  await ask('receiveAlert', { at: url.split('/').slice(-1), headers: { Authorization: `Bearer ${secret}` } });
  await ask('listWebhookDeliveries', { at: [id] });
  await askEach(
    ask,
    'getDeployment getLatestSnapshot listSnapshots getOptions listDeploymentPlans getApprovalPolicy',
    { at },
  );
  await askEach(ask, 'getSavings putTargets getTargets observeDeployment getHeldTargets listDecisions', {
    at,
  });
  await askEach(ask, 'listDeployments getMe listJobs listAuditEntries');
}

export async function recordAnswers(server: string, credentials: Record<string, string>): Promise<Answer[]> {
  const answers: Answer[] = [];
  const ask = recorder(server, credentials, answers);
  await askForPlans(ask);
  await runDeployment(ask);
  return answers;
}
