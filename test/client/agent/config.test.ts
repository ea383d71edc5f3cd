import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { agentConfig } from '../../../client/agent/config.ts';

const folder = mkdtempSync(join(tmpdir(), 'restow-agent-'));
afterAll(() => rmSync(folder, { recursive: true }));
const service = { url: 'https://restow.example', deployment: 'shop' };

function read(config: object, policy: object = {}) {
  const file = join(folder, 'agent.yaml');
  writeFileSync(file, JSON.stringify({ ...config, policy: { namespaces: ['shop'], ...policy } }));
  return agentConfig(file);
}

test('the mode is report, or approve without adoption or new types where a service is configured', () => {
  expect(read({}).mode).toBe('report');
  expect(read({ service, open: 'karpenter' })).toMatchObject({
    mode: 'approve',
    policy: { adopt: false },
    planning: { catalog: false },
  });
});

test('automatic mode adopts, and uses the catalog if it can open nodes', () => {
  expect(read({ mode: 'automatic', open: 'karpenter', emptied: 'karpenter' })).toMatchObject({
    policy: { adopt: true },
    planning: { catalog: true },
  });
});

test("the chart's policy is the default policy", () => {
  const { adopt: _, ...policy } = parse(readFileSync('charts/restow/values.yaml', 'utf8')).agent.config
    .policy;
  expect(read({}, policy).planning).toEqual(read({}).planning);
});

test('a price file beside the configuration is read, whatever its name', () => {
  writeFileSync(join(folder, 'prices'), 'instanceType,pricePerHour\nm5.large,0.096\n');
  expect(read({ pricesFile: 'prices' }).prices.prices).toMatchObject([{ instanceType: 'm5.large' }]);
});

test.each([
  [{ mode: 'approve' }, {}, 'needs a service'],
  [{ mode: 'auto' }, {}, 'mode'],
  [{ mode: 'automatic', catalog: true }, {}, 'catalog needs open'],
  [{ mode: 'automatic', open: 'karpenter' }, {}, 'catalog needs emptied'],
  [{}, { interval: '0s' }, 'at least 1s'],
  [{}, { minimumSaving: 'much' }, 'minimumSaving'],
  [{}, { reserve: 'some' }, 'reserve'],
])('%j with the policy %j is refused', (config, policy, said) => {
  expect(() => read(config, policy)).toThrow(said);
});
