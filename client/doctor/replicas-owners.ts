import { type ReplicasOwner, replicasOwner } from '../../src/kubernetes/objects/replicas-owner.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

const ADOPTED = 'its pods move by adoption, which does not change the replica count';
const ABOUT: Readonly<Record<ReplicasOwner['code'], Pick<Finding, 'severity' | 'reason' | 'remedy'>>> = {
  operator: {
    severity: 'info',
    reason: `owns the Deployment: ${ADOPTED}`,
    remedy: 'To keep its pods in place, annotate them with restow.dev/movable: "false"',
  },
  autoscaler: {
    severity: 'info',
    reason: `sets the replica count: ${ADOPTED}`,
    remedy: 'No action needed. `apply` checks that admission treats replacement pods like the originals',
  },
  applier: {
    severity: 'info',
    reason: `keeps resetting the replica count: ${ADOPTED}`,
    remedy: 'No action needed. Without `replicas` in its manifest, it moves like any other Deployment',
  },
};

/** Workloads whose `spec.replicas` another controller sets, by that controller's kind or name. */
export function ownedReplicas({ collected }: Pick<ClusterState, 'collected'>): Finding[] {
  const autoscalers = collected.all('HorizontalPodAutoscaler');
  const owned = collected.all('Deployment').flatMap((object) => {
    const owner = replicasOwner({ ...object, kind: 'Deployment' }, autoscalers);
    return owner === undefined
      ? []
      : [{ owner, object: `Deployment ${object.metadata?.namespace}/${object.metadata?.name}` }];
  });
  const groups = Map.groupBy(owned, ({ owner: { code, title } }) =>
    // Autoscalers are grouped by kind, since each scales one workload. A GitOps tool is listed by name.
    code === 'applier' ? title : code === 'autoscaler' ? 'An autoscaler' : `The operator of ${title}`,
  );
  return [...groups].map(([who, all]) => {
    const { code } = all[0].owner;
    const { severity, reason, remedy } = ABOUT[code];
    return {
      severity,
      code: `replicas-of-${code}`,
      objects: all.map(({ object }) => object),
      reason: `${who} ${reason}`,
      remedy,
    };
  });
}
