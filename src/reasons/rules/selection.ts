/** Lifting the rules about which nodes a workload may use. */
import type { PlanRequest } from '../../model/read-question.ts';
import { byName, countReplicas } from '../../model/replicas/placement.ts';
import { matchesAnyTerm, requiredTerms, untolerated } from '../../model/scheduling/node-selection.ts';
import { type Node, type Workload, workloadKey } from '../../model/snapshot.ts';
import { type LiftRule, withWorkloads } from '../lift-rule.ts';

const running = ({ snapshot }: PlanRequest) => snapshot.workloads.filter((one) => countReplicas(one) > 0);
const keysOf = (workloads: readonly Workload[]) => workloads.map(workloadKey).sort(byName);

function isSelected({ nodeSelector = {}, affinity }: Workload, { name, labels = {} }: Node): boolean {
  if (!Object.entries(nodeSelector).every(([key, value]) => labels[key] === value)) return false;
  const terms = requiredTerms({ affinity });
  return !terms || matchesAnyTerm(terms, { name, labels: new Map(Object.entries(labels)) });
}

/** Lifting removes the workload's node selector and required node affinity. */
export const nodeAffinity: LiftRule = {
  rule: 'node-affinity',
  subjects: (request) =>
    keysOf(
      running(request).filter((workload) =>
        request.snapshot.nodes.some((node) => !isSelected(workload, node)),
      ),
    ),
  lift: (request, subjects) =>
    withWorkloads(request, (workload) => {
      if (!subjects.has(workloadKey(workload))) return workload;
      const { nodeSelector: _, affinity, ...rest } = workload;
      const { nodeAffinity: __, ...others } = affinity ?? {};
      return Object.keys(others).length > 0 ? { ...rest, affinity: others } : rest;
    }),
  words(request, subject) {
    const workload = running(request).find((one) => workloadKey(one) === subject);
    const nodes = request.snapshot.nodes.filter((node) => workload && !isSelected(workload, node));
    return `${listed(nodes.map(({ name }) => name))} ${nodes.length === 1 ? 'does' : 'do'} not match the node selector or affinity of ${subject}`;
  },
};

/** Lifting makes the workload tolerate every taint. */
export const taintToleration: LiftRule = {
  rule: 'taint-toleration',
  subjects: (request) =>
    keysOf(
      running(request).filter(({ tolerations = [] }) =>
        request.snapshot.nodes.some(({ taints = [] }) => untolerated(taints, tolerations)),
      ),
    ),
  lift: (request, subjects) =>
    withWorkloads(request, (workload) =>
      subjects.has(workloadKey(workload)) ? { ...workload, tolerations: [{ operator: 'Exists' }] } : workload,
    ),
  words(request, subject) {
    const { tolerations = [] } = running(request).find((one) => workloadKey(one) === subject) ?? {};
    const taints = request.snapshot.nodes.flatMap(({ name, taints: own = [] }) => {
      const taint = untolerated(own, tolerations);
      return taint ? [`${taint.key}${taint.value ? `=${taint.value}` : ''}:${taint.effect} of ${name}`] : [];
    });
    return `${subject} does not tolerate ${listed(taints)}`;
  },
};

/** Lifting removes the workload's host ports. */
export const nodePorts: LiftRule = {
  rule: 'node-ports',
  subjects: (request) => keysOf(running(request).filter(({ hostPorts = [] }) => hostPorts.length > 0)),
  lift: (request, subjects) =>
    withWorkloads(request, (workload) => {
      if (!subjects.has(workloadKey(workload))) return workload;
      const { hostPorts: _, ...rest } = workload;
      return rest;
    }),
  words(request, subject) {
    const { hostPorts = [] } = running(request).find((one) => workloadKey(one) === subject) ?? {};
    const ports = hostPorts.map(({ hostPort, protocol = 'TCP' }) => `${hostPort}/${protocol}`);
    return `${subject} needs host port ${listed(ports)}, which is already in use`;
  },
};

const MAX_LISTED = 5;

function listed(names: readonly string[]): string {
  const rest = names.length - MAX_LISTED;
  return rest > 0 ? `${names.slice(0, MAX_LISTED).join(', ')} and ${rest} more` : names.join(', ');
}
