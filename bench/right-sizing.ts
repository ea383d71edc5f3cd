/** `npm run bench -- right-sizing`: learns on 14 days of the Bitbrains trace and replays 7, beside KRR's formula. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { report } from '../client/library.ts';
import { textTable } from '../client/terminal/text-table.ts';
import type { Plan } from '../src/model/plan.ts';
import { deployment, node } from '../test/unit/kubernetes/objects.ts';
import { OUTSIDE_DATA, requireData } from './lib/outside-data.ts';

type Size = readonly [millicores: number, mebibytes: number];
interface Machine {
  readonly name: string;
  readonly request: Size;
  /** CPU and memory at each step. A missing sample is NaN. */
  readonly usage: readonly (readonly number[])[];
}

const STEP_MINUTES = 5;
const LEARNED_STEPS = (14 * 24 * 60) / STEP_MINUTES;
/** An m5.8xlarge in us-east-1. */
const NODE = { size: [32_000, 131_072] as Size, pods: 110, pricePerHour: 1.536 };

const FOLDER = join(OUTSIDE_DATA, 'usage');
requireData('usage');

function rowsOf(file: string): Map<string, number[]> {
  const bytes = readFileSync(join(FOLDER, file));
  const lines = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().trim().split(/\r?\n/).slice(1);
  return new Map(
    lines.map((line) => line.split(',')).map(([vm, ...cells]) => [vm, cells.map(Number.parseFloat)]),
  );
}

const traces = ['cpu', 'memory'].map((resource) => rowsOf(`bitbrains-${resource}.csv.gz`));
const machines: Machine[] = [...rowsOf('bitbrains-vms.csv')]
  .map(([vm, [cpu, memory]]) => ({
    name: `vm${vm}`,
    request: [cpu, memory] as Size,
    usage: traces.map((trace) => trace.get(vm) ?? []),
  }))
  .filter(({ request }) => request.every((amount, i) => amount <= NODE.size[i]));

/** A quantile of the first 14 days, interpolated as Prometheus does. */
function quantile(series: readonly number[], rank: number): number {
  const sorted = series
    .slice(0, LEARNED_STEPS)
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const position = rank * (sorted.length - 1);
  const [low, high] = [sorted[Math.floor(position)], sorted[Math.ceil(position)]];
  return Math.ceil(low + (high - low) * (position % 1));
}

function krrRequest({ usage: [cpu, memory] }: Machine): Size {
  const wanted = [Math.max(10, quantile(cpu, 0.95)), Math.max(100, Math.ceil(quantile(memory, 1) * 1.15))];
  return [Math.min(wanted[0], NODE.size[0]), Math.min(wanted[1], NODE.size[1])];
}

/** @returns the node of each machine */
function firstFit(requestOf: (machine: Machine) => Size, isDecreasing: boolean): Map<string, string> {
  const sized = machines.map((machine) => ({ name: machine.name, size: [...requestOf(machine), 1] }));
  const share = ({ size }: (typeof sized)[number]): number =>
    Math.max(size[0] / NODE.size[0], size[1] / NODE.size[1]);
  const free: number[][] = [];
  const placement = new Map<string, string>();
  for (const { name, size } of isDecreasing ? sized.toSorted((a, b) => share(b) - share(a)) : sized) {
    let index = free.findIndex((left) => size.every((amount, i) => amount <= left[i]));
    if (index < 0) index = free.push([...NODE.size, NODE.pods]) - 1;
    free[index] = free[index].map((left, i) => left - size[i]);
    placement.set(name, `n${index}`);
  }
  return placement;
}

/** Node-minutes of the last 7 days in which the use of CPU, and of memory, exceeds the node. */
function overload(placement: ReadonlyMap<string, string>): number[] {
  const byNode = [...Map.groupBy(machines, ({ name }) => placement.get(name)).values()];
  return NODE.size.map((capacity, resource) => {
    let steps = 0;
    for (let step = LEARNED_STEPS; step < machines[0].usage[0].length; step++)
      for (const some of byNode)
        if (some.reduce((sum, { usage }) => sum + (usage[resource][step] || 0), 0) > capacity) steps++;
    return steps * STEP_MINUTES;
  });
}

/** No method that uses KRR's CPU values fits this many nodes with fewer changes, even if nodes pooled their CPU. */
function fewestChanges(nodes: number): number {
  let excess = machines.reduce((sum, { request }) => sum + request[0], -nodes * NODE.size[0]);
  const freed = machines.map((machine) => machine.request[0] - krrRequest(machine)[0]).sort((a, b) => b - a);
  let count = 0;
  while (excess > 0 && count < freed.length) excess -= freed[count++];
  return count;
}

function objectsOf(placement: ReadonlyMap<string, string>): unknown[] {
  const annotations = { 'restow.dev/price-per-hour': `${NODE.pricePerHour}` };
  const allocatable = { cpu: `${NODE.size[0]}m`, memory: `${NODE.size[1]}Mi` };
  const nodes = Array.from(new Set(placement.values()), (name) => node(name, allocatable, { annotations }));
  const workloads = machines.flatMap(({ name, request, usage: [cpu, memory] }) => {
    const resources = { requests: { cpu: `${request[0]}m`, memory: `${request[1]}Mi` } };
    const history = {
      name: 'main',
      cpuP95: `${quantile(cpu, 0.95)}m`,
      cpuP99: `${quantile(cpu, 0.99)}m`,
      memoryMax: `${quantile(memory, 1)}Mi`,
      oomKilled: false,
      from: 0,
      to: LEARNED_STEPS * STEP_MINUTES * 60,
    };
    return [
      ...deployment(name, [placement.get(name) ?? ''], {
        spec: { containers: [{ name: 'main', resources }] },
      }),
      {
        apiVersion: 'restow.dev/v1',
        kind: 'PodUsage',
        metadata: { namespace: 'shop', name: `${name}-0` },
        containers: [history],
      },
    ];
  });
  return [...nodes, ...workloads];
}

function after(start: ReadonlyMap<string, string>, { slots }: Plan): Map<string, string> {
  const moved = slots.flatMap(({ moves }) =>
    moves.map(({ workload, to }) => [workload.split('/')[1], to] as const),
  );
  return new Map([...start, ...moved]);
}

function row(
  method: string,
  placement: ReadonlyMap<string, string>,
  changed: number,
  monthlyCost?: string,
): string[] {
  const cost = Number(monthlyCost ?? new Set(placement.values()).size * NODE.pricePerHour * 730);
  return [
    method,
    ...[cost / 730 / NODE.pricePerHour, cost, changed, ...overload(placement)].map((each) => each.toFixed(0)),
  ];
}

const start = firstFit(({ request }) => request, true);
const changedByKrr = machines.filter((machine) => `${krrRequest(machine)}` !== `${machine.request}`).length;
const rows = [
  ['Method', 'Nodes', 'USD a month', 'Workloads changed', 'CPU overload', 'Memory overload'],
  row('As provisioned', start, 0),
  row('KRR, first fit', firstFit(krrRequest, false), changedByKrr),
  row('KRR, first fit decreasing', firstFit(krrRequest, true), changedByKrr),
];
/** Only a step that is named has its plan. */
const UP_TO_RIGHT_SIZE = ['instance-types', 'replicated-restarts', 'restarts', 'right-size'] as const;
for (const [method, options] of [
  ['Restow', {}],
  ['Restow, --reserve none', { reserve: 'none' }],
] as const) {
  const { steps, plan } = await report(objectsOf(start), { ...options, steps: [...UP_TO_RIGHT_SIZE] });
  const step = steps.find(({ id }) => id === 'right-size');
  rows.push(row(method, after(start, step?.plan ?? plan), step?.changes?.length ?? 0, step?.monthlyCost));
}
console.log(`${machines.length} workloads. Overload is in node-minutes.\n${textTable(rows).join('\n')}`);
const krrNodes = new Set(firstFit(krrRequest, false).values()).size;
console.log(`${krrNodes} nodes need at least ${fewestChanges(krrNodes)} changed workloads.`);
