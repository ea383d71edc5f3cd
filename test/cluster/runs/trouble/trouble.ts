import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import type { Api, KubernetesObject, List } from '../../api.ts';
import type { Bed } from '../../bed.ts';
import type { Cases } from '../../cases.ts';
import { type Ended, runClient, startClient } from '../../client.ts';
import type { Promised } from '../../judge/judge.ts';
import type { Pod } from '../../pods.ts';
import { Proxy } from '../../proxy.ts';
import type { Cluster } from '../../start.ts';
import { judged, planFor } from '../run.ts';
import { type Deployment, WEB } from '../web.ts';

const node = (name: string, pricePerHour: string) => ({
  name,
  pricePerHour,
  allocatable: { cpu: '6', memory: '8Gi' },
});
const requests = { cpu: '1', memory: '256Mi' };

/** Two replicas of `web` leave the dear node for the room that the others have left. */
const SCENE: Snapshot = {
  nodes: [node('dear', '3'), node('cheap', '1'), node('spare', '1')],
  workloads: [
    { name: 'web', requests, replicas: { dear: 2, cheap: 1 } },
    { name: 'bystander', requests, replicas: { cheap: 1, spare: 3 } },
  ],
  disruptionBudgets: [{ name: 'web', workloads: ['web'], minAvailable: 3 }],
};

export const PODS = '/api/v1/namespaces/default/pods';

export interface Scene {
  readonly api: Api;
  readonly cluster: Cluster;
  readonly moves: Plan['slots'][number]['moves'];
  readonly client: ReturnType<typeof startClient>;
  /** Between `apply` and the API server. */
  readonly proxy: Proxy;
}

/** What others do while `apply` is under way. */
export interface Trouble {
  readonly name: string;
  /** When it begins: once new copies are about to start, or old ones to go. */
  readonly at: 'arrive' | 'leave';
  /** In every test run, and how a run ends then that has paused. */
  readonly quick?: Ending;
  readonly flags?: readonly string[];
  /** Before the plan is made. */
  readonly prepare?: (api: Api) => Promise<unknown>;
  /** @returns what ends it */
  readonly strike: (scene: Scene) => Promise<(() => Promise<unknown>) | undefined>;
  /** Part of the reason why `apply` pauses; absent: it finishes. */
  readonly reason?: RegExp;
  /** `apply` ends within so many seconds of the trouble; default 60. */
  readonly seconds?: number;
  /** Replicas that the trouble itself takes away, by workload. */
  readonly lost?: Readonly<Record<string, number>>;
  /** Another has ended the run. */
  readonly isOver?: boolean;
  /** Where pods are in the end is not for the client to say. */
  readonly isAnywhere?: boolean;
  /** What the trouble changes for good: lines of `leftovers`. */
  readonly changes?: RegExp;
  /** @returns what is wrong in the end, with what the others wanted */
  readonly check?: (scene: Scene, ended: Ended) => Promise<readonly string[]>;
}

/** How a run ends that has paused. Only to go on needs the trouble to be over. */
export type Ending = 'resume' | 'rollback' | 'abort';

/** `apply` finishes, or pauses with the true reason and can be ended in every way; the judge watches all of it. */
export async function meet(cases: Cases, bed: Bed, trouble: Trouble, ending: Ending): Promise<void> {
  const { name, reason, seconds = 60, lost = {}, isAnywhere, changes } = trouble;
  const title = reason === undefined ? name : `${name}, then ${ending}`;
  await cases.run(title, () =>
    bed.play(SCENE, async (cluster) => {
      const { api } = cluster;
      await trouble.prepare?.(api);
      const { plan, file } = await planFor(cluster);
      const kept = reason === undefined || ending === 'resume' ? 'planned' : 'start';
      const end: Promised['end'] = isAnywhere ? 'anywhere' : kept;
      const wrong: string[] = [];
      const promised = { slots: plan.slots, end, downtime: lost };
      const faults = await judged(cluster, promised, async () => {
        const { reached } = await stageOf(api, trouble.at);
        const proxy = new Proxy(cluster.accessOf('restricted'));
        const kubeconfig = cluster.kubeconfigOf('restricted', await proxy.start());
        const client = startClient(kubeconfig, ['apply', file, '--yes', ...(trouble.flags ?? [])]);
        await Promise.race([reached, client.ended]);
        const scene = { api, cluster, client, proxy, moves: plan.slots.flatMap(({ moves }) => moves) };
        const struck = Date.now();
        const mend = await trouble.strike(scene).catch((error: Error) => void wrong.push(error.message));
        const ended = await client.ended;
        proxy.stop();
        const took = Math.round((Date.now() - struck) / 1000);
        if (took > seconds) wrong.push(`it took ${took} s until the client said so`);
        wrong.push(...misled(ended, reason));
        const isOpen = ended.code !== 0 && !trouble.isOver;
        if (!isOpen || ending === 'resume') await mend?.();
        if (isOpen) await runClient(cluster.restrictedKubeconfig, ending);
        if (isOpen && ending !== 'resume') await mend?.();
        wrong.push(...((await trouble.check?.(scene, ended)) ?? []));
      });
      return [...wrong, ...faults.filter((line) => !changes?.test(line))];
    }),
  );
}

/** Whether it ended as it should, for the reason that there was. */
function misled({ code, stderr }: Ended, reason: RegExp | undefined): string[] {
  const isRight = reason === undefined ? code === 0 : code === 1 && reason.test(stderr);
  return isRight ? [] : [`apply ended with ${code}, not ${reason ?? 0}:\n${stderr}`];
}

/** Returns once it watches. @returns `reached` is done when the run comes to the stage */
async function stageOf(api: Api, stage: Trouble['at']): Promise<{ readonly reached: Promise<void> }> {
  const path = '/api/v1/namespaces/restow-system/configmaps';
  const { metadata } = await api.get<List<KubernetesObject>>(path);
  const { promise, resolve } = Promise.withResolvers<void>();
  const stop = await api.watch<KubernetesObject & { data?: { progress?: string } }>(
    path,
    metadata.resourceVersion,
    ({ object }) => {
      if (JSON.parse(object.data?.progress ?? '{}').stage === stage) resolve();
    },
  );
  return { reached: promise.then(stop) };
}

/** @returns what `web` is to be and is not: so many replicas, all of one image */
export async function webIs(
  { api }: Pick<Scene, 'api'>,
  replicas: number,
  image = 'registry.example/web:1',
): Promise<string[]> {
  const { spec } = await api.get<Deployment>(WEB);
  const { items } = await api.get<List<Pod & { spec: { containers: { image: string }[] } }>>(
    `${PODS}?labelSelector=app%3Dweb`,
  );
  const live = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const wrong = live.filter((pod) => pod.spec.containers[0]?.image !== image);
  return [
    ...(spec.replicas === replicas ? [] : [`web is to have ${spec.replicas} replicas, not ${replicas}`]),
    ...(live.length === replicas ? [] : [`web has ${live.length} pods, not ${replicas}`]),
    ...wrong.map(({ metadata }) => `${metadata.name} has not the image ${image}`),
  ];
}
