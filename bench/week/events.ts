import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import type { Api } from '../../test/cluster/api.ts';
import { FAULT, QUICK_PODS } from '../../test/cluster/stages.ts';
import { random } from '../../test/generate/random.ts';

type Requests = Readonly<Record<string, string | number>>;
export type Change =
  | { readonly do: 'scale'; readonly name: string; readonly replicas: number }
  | { readonly do: 'roll-out'; readonly name: string; readonly version: number }
  | { readonly do: 'create'; readonly name: string; readonly replicas: number; readonly requests: Requests }
  | { readonly do: 'delete'; readonly name: string }
  | { readonly do: 'job'; readonly name: string; readonly minutes: number; readonly requests: Requests };

/** Changes that happen together. */
export interface Burst {
  readonly hour: number;
  readonly changes: readonly Change[];
}

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';

/** Every third Deployment has an HPA. */
export function autoscaled({ workloads }: Snapshot): Snapshot['workloads'] {
  return workloads.filter(({ mode, movable = true }) => !mode && movable).filter((_, i) => i % 3 === 1);
}

/**
 * On each working day at 08:00, the autoscaled Deployments grow by 30 to 80 %, a fifth of all Deployments roll out, and one is added.
 * At 20:00 they shrink again, one is deleted, and three Jobs start. Nothing changes at the weekend.
 */
export function drawBursts(start: Snapshot, seed: number, days: number): Burst[] {
  const { int, pick } = random(seed);
  const scaled = autoscaled(start);
  let names = start.workloads.flatMap(({ name, mode }) => (mode ? [] : name));
  return Array.from({ length: days }, (_, day): Burst[] => {
    if (day % 7 >= 5) return [];
    const added = `new-${day}`;
    const morning: Change[] = [
      ...scaled.map((each) => ({
        do: 'scale' as const,
        name: each.name,
        replicas: Math.ceil((countReplicas(each) * int(130, 180)) / 100),
      })),
      ...names
        .filter(() => int(1, 5) === 1)
        .map((name) => ({ do: 'roll-out' as const, name, version: day + 2 })),
      { do: 'create', name: added, replicas: int(1, 6), requests: pick(start.workloads).requests },
    ];
    const deleted = pick(names.filter((name) => !scaled.some((each) => each.name === name)));
    names = [...names.filter((name) => name !== deleted), added];
    const evening: Change[] = [
      ...scaled.map((each) => ({ do: 'scale' as const, name: each.name, replicas: countReplicas(each) })),
      { do: 'delete', name: deleted },
      ...[0, 1, 2].map((i) => ({
        do: 'job' as const,
        name: `job-${day}-${i}`,
        minutes: int(1, 3),
        requests: pick(start.workloads).requests,
      })),
    ];
    return [
      { hour: 24 * day + 8, changes: morning },
      { hour: 24 * day + 20, changes: evening },
    ];
  }).flat();
}

/** No metrics exist, so the HPAs stay passive and the bursts set the replicas in their place. */
export async function addAutoscalers(api: Api, start: Snapshot): Promise<void> {
  for (const { name } of autoscaled(start))
    await api.post('/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', {
      metadata: { name },
      spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas: 99 },
    });
}

/** @param speed simulated seconds per real one */
export function makeChange(api: Api, change: Change, speed: number): Promise<unknown> {
  const { name } = change;
  const labels = { app: name };
  const containers = (requests: Requests) => [
    { name: 'main', image: `registry.example/${name}:1`, resources: { requests } },
  ];
  switch (change.do) {
    case 'scale':
      return api.patch(`${DEPLOYMENTS}/${name}`, { spec: { replicas: change.replicas } });
    case 'roll-out': {
      const path = '/spec/template/spec/containers/0/image';
      return api.patch(`${DEPLOYMENTS}/${name}`, [
        { op: 'replace', path, value: `registry.example/${name}:${change.version}` },
      ]);
    }
    case 'delete':
      return api.delete(`${DEPLOYMENTS}/${name}`);
    case 'create': {
      const template = {
        metadata: { labels, annotations: QUICK_PODS },
        spec: { containers: containers(change.requests) },
      };
      const spec = { replicas: change.replicas, selector: { matchLabels: labels }, template };
      return api.post(DEPLOYMENTS, { metadata: { name }, spec });
    }
    case 'job': {
      const annotations = { ...QUICK_PODS, [FAULT.doneAfter]: `${(60 * change.minutes) / speed}s` };
      const template = {
        metadata: { annotations },
        spec: { containers: containers(change.requests), restartPolicy: 'Never' },
      };
      return api.post('/apis/batch/v1/namespaces/default/jobs', {
        metadata: { name },
        spec: { template, ttlSecondsAfterFinished: 0 },
      });
    }
  }
}
