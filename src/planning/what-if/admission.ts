/** A new pod as the API server stores it: with defaults, a priority, and the sidecars that running pods show. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { isLive } from '../../kubernetes/objects/live.ts';
import { type Change, containersOf, isBound, requestsOf, templateOf } from './changes.ts';
import { metadataOf, namespaceOf, type Objects } from './manifests.ts';

/** Labels and annotations that ask for a sidecar, or refuse one. */
const INJECTION = /inject|^istio\.io\/rev$|^dapr\.io\/enabled$/;
const MESH_PROXY = /^(istio|linkerd)-proxy$/;

interface Injected {
  readonly container: JsonRecord;
  readonly list: 'containers' | 'initContainers';
}

function injectedInto(pod: JsonRecord, templates: readonly unknown[]): Injected[] {
  const own = new Set(templates.flatMap(containersOf).map(({ name }) => name));
  return (['containers', 'initContainers'] as const).flatMap((list) =>
    recordsIn(recordAt(pod, 'spec')[list])
      .filter(({ name }) => !own.has(name))
      .map(({ name, resources, restartPolicy }) => ({ list, container: { name, resources, restartPolicy } })),
  );
}

export class Admission {
  readonly #objects: Objects;
  /** The sidecars of one running pod of each workload, by what asks for them. */
  readonly #peers: Map<string, { sidecars: Injected[] }[]>;

  constructor(objects: Objects) {
    this.#objects = objects;
    const running = objects.items.filter((item) => item['kind'] === 'Pod' && isBound(item) && isLive(item));
    const hasTemplate = (key: string): boolean => templateOf(objects.today(key)) !== undefined;
    const byOwner = Map.groupBy(running, (pod) => objects.lineOf(pod).slice(1).find(hasTemplate) ?? '');
    const peers = [...byOwner].flatMap(([owner, [pod]]) => {
      const template = templateOf(objects.today(owner));
      if (!template || recordAt(pod, 'spec')['hostNetwork']) return [];
      return { request: this.#request(template, namespaceOf(pod)), sidecars: injectedInto(pod, [template]) };
    });
    this.#peers = Map.groupBy(peers, ({ request }) => request);
  }

  /** The workload's own pods tell best. For a new one, it takes all workloads that ask for the same. */
  sidecarsOf({ manifest, template, oldTemplate, pods }: Change): Injected[] {
    const namespace = namespaceOf(manifest);
    const request = this.#request(template, namespace);
    const own = pods.find(isBound);
    if (own && request === this.#request(oldTemplate ?? template, namespace))
      return injectedInto(own, [template, oldTemplate]);
    const peers = recordAt(template, 'spec')['hostNetwork'] ? [] : (this.#peers.get(request) ?? []);
    const isAsked = !request.startsWith('namespace ') || peers.length > 1;
    const stated = new Set(containersOf(template).map(({ name }) => name));
    return (peers[0]?.sidecars ?? []).filter(
      ({ container: { name } }) =>
        !stated.has(name) &&
        (isAsked || MESH_PROXY.test(String(name))) &&
        peers.every(({ sidecars }) => sidecars.some(({ container }) => container['name'] === name)),
    );
  }

  /** The spec without its volumes. Devices are tolerated, as the plugin ExtendedResourceToleration does. */
  specOf(change: Change): JsonRecord {
    const spec = recordAt(change.template, 'spec');
    const ranges = this.#objects
      .all('LimitRange', namespaceOf(change.manifest))
      .flatMap((range) => recordsIn(recordAt(range, 'spec')['limits']))
      .filter(({ type }) => type === 'Container');
    const defaults = (...fields: string[]): JsonRecord =>
      Object.assign({}, ...ranges.flatMap((range) => fields.map((field) => recordAt(range, field))));
    const sidecars = this.sidecarsOf(change);
    const [containers, initContainers] = ['containers', 'initContainers'].map((name) =>
      [
        ...sidecars.filter(({ list }) => list === name).map(({ container }) => container),
        ...recordsIn(spec[name]),
      ].map((container) => ({
        ...container,
        resources: {
          ...recordAt(container, 'resources'),
          requests: { ...defaults('max', 'default', 'defaultRequest'), ...requestsOf(container) },
          limits: { ...defaults('max', 'default'), ...recordAt(container, 'resources', 'limits') },
        },
      })),
    );
    const tolerations = [
      ...recordsIn(spec['tolerations']),
      ...devicesOf(change).map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' })),
    ];
    const priority = this.#objects.named('PriorityClass', spec['priorityClassName'])?.['value'];
    return { ...spec, containers, initContainers, tolerations, priority };
  }

  /** What a template and its namespace say about sidecars, as text. */
  #request(template: JsonRecord, namespace: string): string {
    const marks = [template, this.#objects.named('Namespace', namespace)]
      .flatMap((object) =>
        ['labels', 'annotations'].flatMap((field) => Object.entries(recordAt(metadataOf(object), field))),
      )
      .filter(([key]) => INJECTION.test(key) && !/-(secret|template)-/.test(key));
    return marks.length > 0 ? JSON.stringify(marks.sort()) : `namespace ${namespace}`;
  }
}

/** The extended resources that the pods request. */
export function devicesOf({ template }: Change): string[] {
  return containersOf(template).flatMap((one) =>
    Object.keys(requestsOf(one)).filter((key) => key.includes('/')),
  );
}
