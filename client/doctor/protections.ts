import { workloadKey } from '../../src/model/snapshot.ts';
import { type Access, isAllowed } from '../cluster/access-review.ts';
import { throwUnless } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import type { ClusterState } from '../cluster/source.ts';
import {
  balancerProtections,
  eventsProtection,
  type Lack,
  lacking,
  lackText,
} from '../execute/guard/protections.ts';
import { NAMESPACE } from '../execute/names.ts';
import { namespaceOf } from '../execute/observe/lookup.ts';
import type { Finding } from './finding.ts';

const RBAC = 'rbac.authorization.k8s.io';
/** Only an agent that applies plans has this binding. */
const AGENT_BINDING = 'restow-agent-coordinator';
const AGENT = {
  user: `system:serviceaccount:${NAMESPACE}:restow-agent`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${NAMESPACE}`, 'system:authenticated'],
};

/**
 * The protections that this cluster needs and that are off for lack of a permission. Those whose roles every user
 * needs are among the missing rights instead.
 * @param covered whether runs may move pods in a namespace
 */
export async function offProtections(
  kube: Kube,
  cluster: ClusterState | undefined,
  covered: (namespace: string) => boolean,
): Promise<Finding[]> {
  const restarting = (cluster?.snapshot.workloads ?? [])
    .filter(({ mode, movable }) => mode === 'recreate' && movable !== false)
    .map((each) => namespaceOf({ workload: workloadKey(each) }));
  const balancers = await balancerProtections(kube);
  const needed = [...balancers, ...[...new Set(restarting)].filter(covered).map(eventsProtection)];
  const own = await lacking(needed, (access) => isAllowed(kube, access));
  // Whether the agent restarts pods is in its configuration, so it announces the other protections itself.
  const isAgentAsked = balancers.length > 0 && (await seesActingAgent(kube));
  const ofAgent = isAgentAsked ? await lacking(balancers, (access) => isAllowed(kube, access, AGENT)) : [];
  return [
    ...own.map((lack) => findingOf(lack, 'No permission')),
    ...ofAgent.map((lack) => findingOf(lack, 'The agent has no permission')),
  ];
}

function findingOf(lack: Lack, subject: string): Finding {
  return {
    severity: 'warning',
    code: 'missing-rights',
    objects: [`ClusterRole ${lack.role}`],
    reason: `${subject} to ${lackText(lack)}`,
    remedy: `Ask an administrator to ${lack.grant}`,
  };
}

/** Whether an agent applies plans here, and the user may ask for its permissions. */
async function seesActingAgent(kube: Kube): Promise<boolean> {
  const needed: Access[] = [
    { group: RBAC, resource: 'clusterrolebindings', verb: 'get', name: AGENT_BINDING },
    { group: 'authorization.k8s.io', resource: 'subjectaccessreviews', verb: 'create' },
  ];
  for (const access of needed) if (!(await isAllowed(kube, access))) return false;
  const path = `/apis/${RBAC}/v1/clusterrolebindings/${AGENT_BINDING}`;
  return (await kube.get(path).catch(throwUnless(404))) !== undefined;
}
