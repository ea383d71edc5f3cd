/**
 * Scheduling gates keep a new pod from the scheduler until the run has chosen its node. Restow's admission
 * policy adds the gate, but only to pods that a policy binding selects. This file manages those bindings.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Stuck } from '../groups/errors.ts';
import type { Group } from '../groups/group.ts';
import { hashLabelOf, needsGate } from '../groups/group.ts';
import { GATE, NAMESPACE, POLICY } from '../objects/names.ts';

/** MutatingAdmissionPolicy is v1 since Kubernetes 1.36. In 1.34 and 1.35 it is v1beta1, if enabled. */
const VERSIONS = ['v1', 'v1beta1'];
/** A gate that has had no effect for this long does not work. */
export const GATE_TIMEOUT_MS = 60_000;
export const MISSING_GATE_HINT = 'A mutating webhook may remove scheduling gates';
const PROBE_ROUND_MS = 10_000;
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
export async function listBindings(kube: Kube, api: string): Promise<string[]> {
  const { items } = await kube.get<{ items: { metadata: { name: string } }[] }>(bindingsPath(api));
  return items.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(`${POLICY}-`));
}

/** Deletes bindings, ignoring those that are already gone. @param api from `gateApi` */
export async function deleteBindings(kube: Kube, api: string, names: readonly string[]): Promise<void> {
  for (const name of names) await kube.delete(`${bindingsPath(api)}/${name}`).catch(throwUnless(404));
}

/** Deletes all our bindings, whichever client created them. */
export async function deleteAllBindings(kube: Kube): Promise<void> {
  const api = await gateApi(kube);
  if (api !== undefined) await deleteBindings(kube, api, await listBindings(kube, api));
}

/** Label that a StatefulSet gives each of its pods. */
const POD_NAME_LABEL = 'statefulset.kubernetes.io/pod-name';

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
    const gated = groups.filter(needsGate);
    const byLabel = Map.groupBy(gated, (group) =>
      group.controller.kind === 'StatefulSet' ? POD_NAME_LABEL : hashLabelOf(group),
    );
    this.#bindings = [...byLabel].map(([label, members], i) => ({
      name: `${POLICY}-${name}-${i}`,
      label,
      values: members.flatMap(({ hash, podMoves }) =>
        label === POD_NAME_LABEL ? podMoves.map((each) => each.name) : (hash ?? []),
      ),
      namespaces: namespacesOf(members),
    }));
  }

  /**
   * Returns once a probe pod is gated. Other API server replicas may lag, which `nextSteps` handles.
   * @param mayRetry is asked after each round of probes that has failed
   * @throws Stuck
   */
  async arm(mayRetry: () => boolean = () => true): Promise<void> {
    const end = performance.now() + GATE_TIMEOUT_MS;
    while (!(await this.tryArm()))
      if (!mayRetry() || performance.now() >= end)
        throw new Stuck(
          `the API server does not gate new pods, although the admission policy is bound. ${MISSING_GATE_HINT}`,
        );
  }

  /** Creates the bindings, and probes for one round. @returns whether they have taken effect */
  async tryArm(): Promise<boolean> {
    this.#isArmed = true;
    await this.bind();
    const inEffect = await Promise.all(this.#bindings.map((binding) => this.#awaitGating(true, binding)));
    return !inEffect.includes(false);
  }

  /** Sends the writes of `arm`, for a client that makes only dry runs. */
  async rehearse(): Promise<void> {
    await this.bind();
    if (this.#bindings.length > 0) await this.#isGating({});
  }

  /** Creates the bindings without waiting for them to take effect. */
  async bind(): Promise<void> {
    await Promise.all(this.#bindings.map((binding) => this.#bind(binding)));
  }

  /** Returns once a probe pod is no longer gated. Pods created before then may still have the gate. */
  async disarm(): Promise<void> {
    if (!this.#isArmed) return;
    await deleteBindings(this.#kube, this.#api, await listBindings(this.#kube, this.#api));
    await this.#awaitGating(false, this.#bindings[0]);
    this.#isArmed = false;
  }

  async #bind({ name, label, values, namespaces }: Binding): Promise<void> {
    const inNamespaces = {
      key: 'kubernetes.io/metadata.name',
      operator: 'In',
      values: [...namespaces, NAMESPACE],
    };
    const binding = {
      metadata: { name },
      spec: {
        policyName: POLICY,
        matchResources: {
          namespaceSelector: { matchExpressions: [inNamespaces] },
          objectSelector: { matchExpressions: [{ key: label, operator: 'In', values }] },
        },
      },
    };
    await this.#kube.create(bindingsPath(this.#api), binding).catch(throwUnless(409));
  }

  /** Probes until the binding has, or no longer has, an effect. @returns false on a timeout */
  async #awaitGating(
    isGatingExpected: boolean,
    { label, values }: Pick<Binding, 'label' | 'values'>,
  ): Promise<boolean> {
    for (const end = performance.now() + PROBE_ROUND_MS; performance.now() < end; await sleep(PROBE_MS))
      if ((await this.#isGating({ [label]: values[0] })) === isGatingExpected) return true;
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
    const probe = await this.#kube.create<{ spec: { schedulingGates?: { name: string }[] } }>(
      `/api/v1/namespaces/${NAMESPACE}/pods?dryRun=All`,
      { metadata: { name: 'probe', labels }, spec: { containers: [container], securityContext } },
    );
    return probe.spec.schedulingGates?.some(({ name }) => name === GATE) ?? false;
  }
}

function namespacesOf(groups: readonly Group[]): string[] {
  return [...new Set(groups.map(({ namespace }) => namespace))];
}
