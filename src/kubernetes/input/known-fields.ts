import type {
  Affinity,
  Container,
  NodeAffinity,
  NodeSelectorTerm,
  NodeSpec,
  PodAffinityTerm,
  PodSpec,
  ResourceRequirements,
  Toleration,
  TopologySpreadConstraint,
} from 'kubernetes-types/core/v1';
import type { PodDisruptionBudgetSpec } from 'kubernetes-types/policy/v1';
import type { Warnings } from '../warnings.ts';
import type { Unvalidated } from './unvalidated.ts';

/**
 * The known fields of the types that affect scheduling. The compiler keeps the lists complete, and newer
 * Kubernetes fields are added by hand. Any other field may be an unknown scheduling rule.
 */
export type Fields<T> = Readonly<Record<keyof T, 1>>;

const POD_SPEC: Fields<PodSpec & SincePodSpec> = {
  activeDeadlineSeconds: 1,
  affinity: 1,
  automountServiceAccountToken: 1,
  containers: 1,
  dnsConfig: 1,
  dnsPolicy: 1,
  enableServiceLinks: 1,
  ephemeralContainers: 1,
  hostAliases: 1,
  hostIPC: 1,
  hostNetwork: 1,
  hostPID: 1,
  hostUsers: 1,
  hostname: 1,
  hostnameOverride: 1,
  imagePullSecrets: 1,
  initContainers: 1,
  nodeName: 1,
  nodeSelector: 1,
  os: 1,
  overhead: 1,
  preemptionPolicy: 1,
  priority: 1,
  priorityClassName: 1,
  readinessGates: 1,
  resourceClaims: 1,
  resources: 1,
  restartPolicy: 1,
  runtimeClassName: 1,
  schedulerName: 1,
  schedulingGates: 1,
  securityContext: 1,
  serviceAccount: 1,
  serviceAccountName: 1,
  setHostnameAsFQDN: 1,
  shareProcessNamespace: 1,
  subdomain: 1,
  terminationGracePeriodSeconds: 1,
  tolerations: 1,
  topologySpreadConstraints: 1,
  volumes: 1,
};

/** Pod-level resources (1.32) and the host name's override (1.34). */
export interface SincePodSpec {
  resources?: Container['resources'];
  hostnameOverride?: string;
}

const CONTAINER: Fields<Container & { restartPolicyRules?: unknown }> = {
  args: 1,
  command: 1,
  env: 1,
  envFrom: 1,
  image: 1,
  imagePullPolicy: 1,
  lifecycle: 1,
  livenessProbe: 1,
  name: 1,
  ports: 1,
  readinessProbe: 1,
  resizePolicy: 1,
  resources: 1,
  restartPolicy: 1,
  restartPolicyRules: 1,
  securityContext: 1,
  startupProbe: 1,
  stdin: 1,
  stdinOnce: 1,
  terminationMessagePath: 1,
  terminationMessagePolicy: 1,
  tty: 1,
  volumeDevices: 1,
  volumeMounts: 1,
  workingDir: 1,
};

const AFFINITY: Fields<Affinity> = { nodeAffinity: 1, podAffinity: 1, podAntiAffinity: 1 };
const KINDS_OF_AFFINITY: Fields<NodeAffinity> = {
  preferredDuringSchedulingIgnoredDuringExecution: 1,
  requiredDuringSchedulingIgnoredDuringExecution: 1,
};
const NODE_TERM: Fields<NodeSelectorTerm> = { matchExpressions: 1, matchFields: 1 };
const POD_TERM: Fields<PodAffinityTerm> = {
  labelSelector: 1,
  matchLabelKeys: 1,
  mismatchLabelKeys: 1,
  namespaceSelector: 1,
  namespaces: 1,
  topologyKey: 1,
};
const SPREAD: Fields<TopologySpreadConstraint> = {
  labelSelector: 1,
  matchLabelKeys: 1,
  maxSkew: 1,
  minDomains: 1,
  nodeAffinityPolicy: 1,
  nodeTaintsPolicy: 1,
  topologyKey: 1,
  whenUnsatisfiable: 1,
};
const TOLERATION: Fields<Toleration> = { effect: 1, key: 1, operator: 1, tolerationSeconds: 1, value: 1 };
const RESOURCES: Fields<ResourceRequirements> = { claims: 1, limits: 1, requests: 1 };
const NODE_SPEC: Fields<NodeSpec> = {
  configSource: 1,
  externalID: 1,
  podCIDR: 1,
  podCIDRs: 1,
  providerID: 1,
  taints: 1,
  unschedulable: 1,
};
const BUDGET_SPEC: Fields<PodDisruptionBudgetSpec> = {
  maxUnavailable: 1,
  minAvailable: 1,
  selector: 1,
  unhealthyPodEvictionPolicy: 1,
};

/** Warns of each unknown field. @returns whether there is one */
export function hasOthers(
  value: Unvalidated<unknown>,
  known: object,
  what: string,
  warnings: Warnings,
): boolean {
  let any = false;
  for (const key of value.keys()) {
    if (Object.hasOwn(known, key)) continue;
    any = true;
    warnings.add('unknown-field', `${what}.${key.slice(0, 100)}`, value.origin.title);
  }
  return any;
}

/** Warns of an unknown enum value without quoting it, since it may be a secret. @returns whether it is unknown */
export function hasOtherValue(
  value: Unvalidated<string>,
  known: readonly string[],
  what: string,
  warnings: Warnings,
): boolean {
  const text = value.text() ?? '';
  if (text === '' || known.includes(text)) return false;
  warnings.add('unknown-value', what, value.origin.title);
  return true;
}

export function isKnownToleration(toleration: Unvalidated<Toleration>, warnings: Warnings): boolean {
  return !hasOthers(toleration, TOLERATION, 'Toleration', warnings);
}

/** Warns of each unknown field of a pod spec that may be a scheduling rule. @returns whether there is one */
export function hasUnknownFields(spec: Unvalidated<PodSpec>, warnings: Warnings): boolean {
  const found: boolean[] = [];
  const look = (value: Unvalidated<unknown>, known: object, what: string) =>
    found.push(hasOthers(value, known, what, warnings));
  const choose = (value: Unvalidated<string>, known: readonly string[], what: string) =>
    found.push(hasOtherValue(value, known, what, warnings));
  look(spec, POD_SPEC, 'Pod spec');
  look((spec as Unvalidated<PodSpec & SincePodSpec>).at('resources'), RESOURCES, 'Pod spec.resources');
  for (const container of [...spec.at('containers').list(), ...spec.at('initContainers').list()]) {
    hasOthers(container, CONTAINER, 'Container', warnings);
    look(container.at('resources'), RESOURCES, 'Container resources');
    const policy = (container as Unvalidated<{ restartPolicy?: string }>).at('restartPolicy');
    choose(policy, ['Always', 'Never', 'OnFailure'], 'Container restartPolicy');
  }
  const affinity = spec.at('affinity');
  look(affinity, AFFINITY, 'Affinity');
  const nodes = affinity.at('nodeAffinity');
  look(nodes, KINDS_OF_AFFINITY, 'NodeAffinity');
  const required = nodes.at('requiredDuringSchedulingIgnoredDuringExecution');
  look(required, { nodeSelectorTerms: 1 }, 'NodeSelector');
  for (const term of required.at('nodeSelectorTerms').list()) look(term, NODE_TERM, 'NodeSelectorTerm');
  for (const key of ['podAffinity', 'podAntiAffinity'] as const) {
    const pods = affinity.at(key);
    look(pods, KINDS_OF_AFFINITY, 'PodAffinity');
    for (const term of pods.at('requiredDuringSchedulingIgnoredDuringExecution').list())
      look(term, POD_TERM, 'PodAffinityTerm');
  }
  for (const constraint of spec.at('topologySpreadConstraints').list()) {
    look(constraint, SPREAD, 'TopologySpreadConstraint');
    const known = ['DoNotSchedule', 'ScheduleAnyway'];
    choose(constraint.at('whenUnsatisfiable'), known, 'TopologySpreadConstraint.whenUnsatisfiable');
  }
  return found.includes(true);
}

export function warnOfNodeFields(spec: Unvalidated<NodeSpec>, warnings: Warnings): void {
  hasOthers(spec, NODE_SPEC, 'Node spec', warnings);
}

export function hasUnknownBudgetFields(
  spec: Unvalidated<PodDisruptionBudgetSpec>,
  warnings: Warnings,
): boolean {
  const policy = spec.at('unhealthyPodEvictionPolicy');
  const what = 'PodDisruptionBudget spec.unhealthyPodEvictionPolicy';
  const isOther = hasOtherValue(policy, ['AlwaysAllow', 'IfHealthyBudget'], what, warnings);
  return hasOthers(spec, BUDGET_SPEC, 'PodDisruptionBudget spec', warnings) || isOther;
}
