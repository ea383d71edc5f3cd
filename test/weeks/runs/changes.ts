/** What other people and controllers do to a cluster while a plan waits or runs. */
import { nameOf } from '../cluster.ts';
import { type App, app } from '../ordinary/apps.ts';
import type { Scene } from '../rules/scene.ts';
import { type Drawn, MILLICORES } from './draw.ts';

export function requestedOn({ site }: Scene, node: string): number {
  return site.appsOn(node).reduce((sum, name) => sum + (site.cluster.apps.get(name)?.cpu ?? 0), 0);
}

export function fill(scene: Scene, node: string): void {
  const { site } = scene;
  const cpu = MILLICORES - 200 - requestedOn(scene, node);
  if (cpu <= 0 || site.cluster.apps.has('fill') || !site.cluster.machines.has(node)) return;
  site.cluster.apps.set('fill', app('fill', 1, cpu, 64));
  site.cluster.reconcile();
  for (const pod of site.podsOf('fill'))
    site.store.put({ ...pod, spec: { ...pod.spec, nodeName: node }, status: { phase: 'Pending' } });
}

/** @param target a node that the plan moves a pod to */
export function disturb(scene: Scene, { change, victim, other }: Drawn, target: string): void {
  const { site } = scene;
  const { cluster, store } = site;
  const subject = cluster.apps.get(victim) as App;
  const changes: Record<Drawn['change'], () => unknown> = {
    none: () => undefined,
    'scale-up': () => (subject.replicas += 1),
    'scale-down': () => (subject.replicas = Math.max(1, subject.replicas - 1)),
    rollout: () => subject.revision++,
    'new-app': () => cluster.apps.set('late', app('late', 3, 500, 64)),
    job: () => cluster.apps.set('job', app('job', 1, 500, 64, { kind: 'Job', duration: 360_000 })),
    fill: () => fill(scene, target),
    restart: () => store.remove(site.podsOf(victim)[0]),
    'new-node': () => scene.addNode('z', [2, 0]),
    cordon: () => cluster.machines.has(target) && site.cordon(target),
    'bad-image': () => (subject.isBroken = true),
    'lost-node': () => {
      for (const pod of cluster.pods.filter(({ spec }) => spec?.nodeName === other)) store.remove(pod);
      for (const node of cluster.nodes.filter((each) => nameOf(each) === other)) store.remove(node);
    },
  };
  site.lines.push(`Change: ${change}`);
  changes[change]();
}
