import { setTimeout as sleep } from 'node:timers/promises';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { GATE, NAMESPACE, POLICY } from '../names.ts';
import type { Group } from '../plan/group.ts';
import { hashLabelOf } from '../plan/group.ts';

/** MutatingAdmissionPolicy is v1 since Kubernetes 1.36. In 1.34 and 1.35 it is v1beta1, if enabled. */
const VERSIONS = ['v1', 'v1beta1'];
const TIMEOUT_MS = 10_000;
const PROBE_MS = 250;

/** @returns the API path of admission policies; undefined when the server has none, or ours is not installed */
export async function gateApi(kube: Kube): Promise<string | undefined> {
  for (const version of VERSIONS) {
    const api = `/apis/admissionregistration.k8s.io/${version}`;
    const policy = await kube.get(`${api}/mutatingadmissionpolicies/${POLICY}`).catch(throwUnless(404));
    if (policy !== undefined) return api;
  }
  return undefined;
}

function bindingsPath(api: string): string {
  return `${api}/mutatingadmissionpolicybindings`;
}

/** The names of all our bindings, including those of crashed clients. @param api from `gateApi` */
export async function armedGates(kube: Kube, api: string): Promise<string[]> {
  const { items } = await kube.get<{ items: { metadata: { name: string } }[] }>(bindingsPath(api));
  return items.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(`${POLICY}-`));
}

/** Deletes bindings, ignoring those that are already gone. @param api from `gateApi` */
export async function openGates(kube: Kube, api: string, names: readonly string[]): Promise<void> {
  for (const name of names) await kube.delete(`${bindingsPath(api)}/${name}`).catch(throwUnless(404));
}

/** Deletes all our bindings, whichever client created them. */
export async function openAllGates(kube: Kube): Promise<void> {
  const api = await gateApi(kube);
  if (api !== undefined) await openGates(kube, api, await armedGates(kube, api));
}

/** Label that a StatefulSet gives each of its pods. */
const ORDINAL = 'statefulset.kubernetes.io/pod-name';

/** Selects the pods in these namespaces whose label has one of the values. */
interface Binding {
  readonly name: string;
  readonly label: string;
  readonly values: readonly string[];
  readonly namespaces: readonly string[];
}

/**
 * The admission policy bindings of one batch. While they are armed, the API server adds a scheduling gate to every
 * new pod of the moving workloads. Bindings are only created and deleted, so arming and disarming are idempotent.
 */
export class Gate {
  readonly #kube: Kube;
  readonly #api: string;
  readonly #bindings: readonly Binding[];
  #isArmed = false;

  /** @param name identifies the slot and the lease holder, so that no two clients share a binding */
  constructor(kube: Kube, api: string, name: string, groups: readonly Group[]) {
    this.#kube = kube;
    this.#api = api;
    const gated = groups.filter(({ way: method }) => method !== 'adopt');
    const byLabel = Map.groupBy(gated, (group) =>
      group.controller.kind === 'StatefulSet' ? ORDINAL : hashLabelOf(group),
    );
    this.#bindings = [...byLabel].map(([label, own], i) => ({
      name: `${POLICY}-${name}-${i}`,
      label,
      values: own.flatMap(({ hash, errands: podMoves }) =>
        label === ORDINAL ? podMoves.map((each) => each.name) : (hash ?? []),
      ),
      namespaces: namespacesOf(own),
    }));
  }

  /** Returns once a probe pod is gated. Other API server replicas may lag, which `nextSteps` handles. */
  async arm(): Promise<void> {
    this.#isArmed = true;
    await this.bind();
    const heeded = await Promise.all(this.#bindings.map((binding) => this.#until(true, binding)));
    if (heeded.includes(false))
      throw new Failure('the API server does not gate new pods, although the admission policy is bound');
  }

  /** Creates the bindings without waiting for them to take effect. */
  async bind(): Promise<void> {
    await Promise.all(this.#bindings.map((binding) => this.#bind(binding)));
  }

  /** Returns once a probe pod is no longer gated. Pods created before then may still have the gate. */
  async disarm(): Promise<void> {
    if (!this.#isArmed) return;
    await openGates(this.#kube, this.#api, await armedGates(this.#kube, this.#api));
    await this.#until(false, this.#bindings[0]);
    this.#isArmed = false;
  }

  async #bind({ name, label, values, namespaces }: Binding): Promise<void> {
    const within = { key: 'kubernetes.io/metadata.name', operator: 'In', values: [...namespaces, NAMESPACE] };
    const binding = {
      metadata: { name },
      spec: {
        policyName: POLICY,
        matchResources: {
          namespaceSelector: { matchExpressions: [within] },
          objectSelector: { matchExpressions: [{ key: label, operator: 'In', values }] },
        },
      },
    };
    await this.#kube.create(bindingsPath(this.#api), binding).catch(throwUnless(409));
  }

  async #until(isHeeded: boolean, { label, values }: Pick<Binding, 'label' | 'values'>): Promise<boolean> {
    for (const end = performance.now() + TIMEOUT_MS; performance.now() < end; await sleep(PROBE_MS))
      if ((await this.#isGating({ [label]: values[0] })) === isHeeded) return true;
    return false;
  }

  /**
   * Whether a dry-run pod with these labels gets the gate. It uses our own namespace, so that no permission to create
   * pods is needed in the workloads' namespaces.
   */
  async #isGating(labels: Record<string, string>): Promise<boolean> {
    const container = {
      name: 'probe',
      image: 'probe',
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    };
    const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
    const made = await this.#kube.create<{ spec: { schedulingGates?: { name: string }[] } }>(
      `/api/v1/namespaces/${NAMESPACE}/pods?dryRun=All`,
      { metadata: { name: 'probe', labels }, spec: { containers: [container], securityContext } },
    );
    return made.spec.schedulingGates?.some(({ name }) => name === GATE) ?? false;
  }
}

function namespacesOf(groups: readonly Group[]): string[] {
  return [...new Set(groups.map(({ namespace }) => namespace))];
}
