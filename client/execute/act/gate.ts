import { setTimeout as sleep } from 'node:timers/promises';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { GATE, NAMESPACE, POLICY } from '../names.ts';
import type { Group } from '../plan/group.ts';
import { hashLabelOf } from '../plan/group.ts';

/** v1 since Kubernetes 1.36; 1.34 and 1.35 have v1beta1 where it is switched on. */
const VERSIONS = ['v1', 'v1beta1'];
const TIMEOUT_MS = 10_000;
const PROBE_MS = 250;

/** @returns where the API server has admission policies; undefined when it has none, or ours is not installed */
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

/** The names of all our bindings, also of clients that died. @param api as `gateApi` has it */
export async function armedGates(kube: Kube, api: string): Promise<string[]> {
  const { items } = await kube.get<{ items: { metadata: { name: string } }[] }>(bindingsPath(api));
  return items.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(`${POLICY}-`));
}

/** Deletes bindings. What is gone already is as good. @param api as `gateApi` has it */
export async function openGates(kube: Kube, api: string, names: readonly string[]): Promise<void> {
  for (const name of names) await kube.delete(`${bindingsPath(api)}/${name}`).catch(throwUnless(404));
}

/** Those that nobody keeps any more, whoever has armed them. */
export async function openAllGates(kube: Kube): Promise<void> {
  const api = await gateApi(kube);
  if (api !== undefined) await openGates(kube, api, await armedGates(kube, api));
}

/** Label that a StatefulSet gives each of its pods. */
const ORDINAL = 'statefulset.kubernetes.io/pod-name';

/** Pods of these namespaces with one of the values of a label. */
interface Binding {
  readonly name: string;
  readonly label: string;
  readonly values: readonly string[];
  readonly namespaces: readonly string[];
}

/**
 * The gate of a slot: while it is armed, the API server gives every new pod of what moves a scheduling gate. Bindings are made and
 * deleted, never changed: to arm or disarm twice does no harm.
 */
export class Gate {
  readonly #kube: Kube;
  readonly #api: string;
  readonly #bindings: readonly Binding[];
  #isArmed = false;

  /** @param name of the slot and of who carries it out: nobody takes the bindings of another for their own */
  constructor(kube: Kube, api: string, name: string, groups: readonly Group[]) {
    this.#kube = kube;
    this.#api = api;
    const gated = groups.filter(({ way }) => way !== 'adopt');
    const byLabel = Map.groupBy(gated, (group) =>
      group.controller.kind === 'StatefulSet' ? ORDINAL : hashLabelOf(group),
    );
    this.#bindings = [...byLabel].map(([label, own], i) => ({
      name: `${POLICY}-${name}-${i}`,
      label,
      values: own.flatMap(({ hash, errands }) =>
        label === ORDINAL ? errands.map((each) => each.name) : (hash ?? []),
      ),
      namespaces: namespacesOf(own),
    }));
  }

  /** Until an API server is seen to gate; with several of them, others may be later, which `nextSteps` knows. */
  async arm(): Promise<void> {
    this.#isArmed = true;
    await this.bind();
    const heeded = await Promise.all(this.#bindings.map((binding) => this.#until(true, binding)));
    if (heeded.includes(false))
      throw new Failure('the API server does not gate new pods, although the admission policy is bound');
  }

  /** Only asks for it. */
  async bind(): Promise<void> {
    await Promise.all(this.#bindings.map((binding) => this.#bind(binding)));
  }

  /** Until an API server is seen to gate no more: a pod that is made before may still come behind it. */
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
      if ((await this.#isHeeded({ [label]: values[0] })) === isHeeded) return true;
    return false;
  }

  /** A pod that is never made, in our own namespace, where the right to make one is worth nothing. */
  async #isHeeded(labels: Record<string, string>): Promise<boolean> {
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
