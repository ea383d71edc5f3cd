import type { Api, KubernetesObject, List } from './api.ts';
import { until } from './scene.ts';

/** What scenes are made of, and what the client has while it is at work: owners before what they own. */
const KINDS = [
  ...['deployments', 'statefulsets', 'daemonsets', 'replicasets'].map((kind) => `/apis/apps/v1/${kind}`),
  ...['/apis/batch/v1/jobs', '/apis/autoscaling/v2/horizontalpodautoscalers'],
  ...['/apis/policy/v1/poddisruptionbudgets', '/apis/scheduling.k8s.io/v1/priorityclasses'],
  '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings',
  ...['volumeattachments', 'csinodes', 'storageclasses'].map((kind) => `/apis/storage.k8s.io/v1/${kind}`),
  ...[
    'persistentvolumeclaims',
    'persistentvolumes',
    'resourcequotas',
    'limitranges',
    'replicationcontrollers',
  ].map(inCore),
  ...['pods', 'nodes', 'namespaces'].map(inCore),
];

function inCore(kind: string): string {
  return `/api/v1/${kind}`;
}

/** What a control plane has from the beginning, and what `kubectl restow install` adds. */
const KEPT = /^(default|kube-.*|system-.*|restow-system)$/;
/** A run that did not end. */
const RUN = [
  'api/v1/namespaces/restow-system/configmaps',
  'apis/coordination.k8s.io/v1/namespaces/restow-system/leases',
];

/**
 * Deletes a scene and whatever has come of it, so that the next one can begin on the same control plane. The client stays installed.
 * @param kept namespaces that the next one needs, too: it takes seconds until one is gone
 */
export async function clear(api: Api, kept: readonly string[] = []): Promise<void> {
  await until('the cluster is empty', async () => {
    const lists = await Promise.all(KINDS.map((path) => pathsOf(api, path)));
    const paths = lists.flat().filter((path) => !kept.some((name) => path === `/api/v1/namespaces/${name}`));
    // Without grace: what is on a node that is gone would wait for ever.
    const options = { gracePeriodSeconds: 0, propagationPolicy: 'Background' };
    await Promise.all(
      [...paths, ...RUN.map((path) => `/${path}/restow-run`)].map((path) => remove(api, path, options)),
    );
    return paths.length === 0;
  });
}

async function pathsOf(api: Api, path: string): Promise<string[]> {
  const { items } = await api.get<List<KubernetesObject>>(path).catch(ifMissing({ items: [] }));
  const [, base, plural] = /^(.*)\/(\w+)$/.exec(path) as unknown as string[];
  return items
    .filter(({ metadata }) => metadata.namespace !== undefined || !KEPT.test(metadata.name))
    .map(({ metadata: { namespace, name } }) =>
      namespace === undefined ? `${path}/${name}` : `${base}/namespaces/${namespace}/${plural}/${name}`,
    );
}

async function remove(api: Api, path: string, options: object): Promise<void> {
  await api.delete(path, options).catch(ifMissing(undefined));
}

/** An API server without admission policies does not know their kinds, and what is gone need not be deleted. */
function ifMissing<Answer>(answer: Answer): (error: { status?: number }) => Answer {
  return (error) => {
    if (error.status !== 404) throw error;
    return answer;
  };
}
