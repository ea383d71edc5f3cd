import type { PlanRequest } from '../../model/read-question.ts';
import { byName, countReplicas } from '../../model/replicas/placement.ts';
import { type Workload, workloadKey } from '../../model/snapshot.ts';
import { type LiftRule, withWorkloads } from '../lift-rule.ts';

/** Lifting the rules between replicas, and those about spot nodes. */

const TERMS = 'requiredDuringSchedulingIgnoredDuringExecution';

function keysWhere({ snapshot }: PlanRequest, demands: (workload: Workload) => boolean): string[] {
  return snapshot.workloads
    .filter((workload) => countReplicas(workload) > 0 && demands(workload))
    .map(workloadKey)
    .sort(byName);
}

/** Lifting removes the workload's required pod affinity or anti-affinity. */
function podTerms(rule: string, kind: 'podAffinity' | 'podAntiAffinity', words: string): LiftRule {
  return {
    rule,
    subjects: (question) =>
      keysWhere(question, ({ affinity }) => (affinity?.[kind]?.[TERMS]?.length ?? 0) > 0),
    lift: (question, subjects) =>
      withWorkloads(question, (workload) => {
        if (!subjects.has(workloadKey(workload))) return workload;
        const { [TERMS]: _, ...preferences } = workload.affinity?.[kind] ?? {};
        return { ...workload, affinity: { ...workload.affinity, [kind]: preferences } };
      }),
    words: (_, subject) => `${subject} ${words}`,
  };
}

export const podAffinity = podTerms('pod-affinity', 'podAffinity', 'is restricted by required pod affinity');

export const podAntiAffinity = podTerms(
  'pod-anti-affinity',
  'podAntiAffinity',
  'is restricted by required pod anti-affinity',
);

type Constraint = NonNullable<Workload['topologySpreadConstraints']>[number];
const isHard = ({ whenUnsatisfiable = 'DoNotSchedule' }: Constraint) => whenUnsatisfiable === 'DoNotSchedule';

/** Lifting removes the workload's hard spread constraints. */
export const topologySpread: LiftRule = {
  rule: 'topology-spread',
  subjects: (question) =>
    keysWhere(question, ({ topologySpreadConstraints = [] }) => topologySpreadConstraints.some(isHard)),
  lift: (question, subjects) =>
    withWorkloads(question, (workload) => {
      if (!subjects.has(workloadKey(workload))) return workload;
      const preferences = (workload.topologySpreadConstraints ?? []).filter((one) => !isHard(one));
      return { ...workload, topologySpreadConstraints: preferences };
    }),
  words(question, subject) {
    const workload = question.snapshot.workloads.find((one) => workloadKey(one) === subject);
    const hard = (workload?.topologySpreadConstraints ?? []).filter(isHard);
    const keys = hard.map(({ topologyKey, maxSkew }) => `${topologyKey} (maxSkew ${maxSkew})`);
    return `${subject} must stay spread over ${keys.join(', ')}`;
  },
};

/** Lifting allows spot nodes for the workload. */
export const spotAllowed: LiftRule = {
  rule: 'spot-allowed',
  subjects: (question) =>
    question.snapshot.nodes.some(({ capacityType }) => capacityType === 'spot')
      ? keysWhere(question, ({ spot }) => spot === undefined)
      : [],
  lift: (question, subjects) =>
    withWorkloads(question, (workload) =>
      subjects.has(workloadKey(workload)) && workload.spot === undefined
        ? { ...workload, spot: {} }
        : workload,
    ),
  words: (_, subject) => `${subject} does not allow spot nodes`,
};

/** Lifting removes the workload's limit on its spot share. */
export const spotShare: LiftRule = {
  rule: 'spot-share',
  subjects: (question) => keysWhere(question, ({ spot }) => spot?.maxShare !== undefined),
  lift: (question, subjects) =>
    withWorkloads(question, (workload) =>
      subjects.has(workloadKey(workload)) && workload.spot ? { ...workload, spot: {} } : workload,
    ),
  words(question, subject) {
    const workload = question.snapshot.workloads.find((one) => workloadKey(one) === subject);
    return `at most ${workload?.spot?.maxShare} of the replicas of ${subject} may be on spot nodes`;
  },
};
