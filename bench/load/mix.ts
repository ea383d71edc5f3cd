import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Answer, Caller } from './caller.ts';

const file = join(import.meta.dirname, '../../examples/hand/snapshot.json');
const snapshot: { nodes: object[]; workloads: object[] } = JSON.parse(readFileSync(file, 'utf8'));

/** A small request that is not cached yet. */
export function newQuestion(number: number) {
  const [first, ...others] = snapshot.nodes;
  const pricePerHour = (10 + number / 1_000_000).toFixed(6);
  return { snapshot: { ...snapshot, nodes: [{ ...first, pricePerHour }, ...others] } };
}

export const KINDS = ['cached plan', 'metadata', 'new plan', 'job', 'healthz'] as const;
export type Kind = (typeof KINDS)[number];

/** The kind of a client's next request: of a hundred, 70, 20, 5 and 5, well mixed. */
export function kindOf(number: number): Kind {
  const place = (number * 37) % 100;
  if (place < 70) return 'cached plan';
  if (place < 90) return 'metadata';
  return place < 95 ? 'new plan' : 'job';
}

/** @param job one that there is */
export function ask(caller: Caller, kind: Kind, number: number, job: string): Promise<Answer> {
  switch (kind) {
    case 'cached plan':
      return caller.post('/v1/plans', { snapshot });
    case 'metadata':
      return caller.get(`/v1/jobs/${job}/metadata`);
    case 'new plan':
      return caller.post('/v1/plans', newQuestion(number));
    case 'job':
      return caller.post('/v1/jobs', newQuestion(-number));
    case 'healthz':
      return caller.get('/healthz');
  }
}
