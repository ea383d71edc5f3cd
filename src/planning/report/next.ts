/** What to do after a report, and the command for it. */

import { NODE_POOL } from '../../kubernetes/objects/node-pool.ts';
import { nodesToRemove } from '../../model/plan/removable.ts';
import { whyHypothetical } from '../../model/plan/rules.ts';
import { rentedSpares } from '../../model/plan/spares.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { cordonedNodes } from '../broken-nodes.ts';
import { undrainedNodes } from '../drain/obstacles.ts';
import type { Step } from './format/steps.ts';
import type { Next, Report } from './format.ts';
import { isKarpenter } from './step-rules.ts';
import { refusedPods } from './what-if.ts';

/** The first further step that saves. Giving up the room for a zone's loss is priced, but never recommended. */
export function recommendedStep(steps: readonly Step[]): Step | undefined {
  return steps.find(({ id, status }) => status === 'saves' && id !== 'consolidate' && id !== 'zone-room');
}

export function commandOf(...args: string[]): Pick<Next, 'command' | 'args'> {
  return { command: args.join(' '), args };
}

const PATCH: Next = {
  action: 'patch',
  message: 'merge the patches that lower requests, and plan again once they have rolled out. To print them',
  ...commandOf('restow', 'plan', '-o', 'patches'),
};

const PATCH_SERVICES: Next = {
  action: 'patch',
  message: 'patch the Services, and then apply this plan or plan again. To print the patches',
  ...commandOf('restow', 'plan', '--local-routing', '-o', 'patches'),
};

/** Snapshots of other orchestrators use the labels for hosts and zones too, because the rules refer to them. */
const KUBERNETES_LABEL = /^(?!topology\.).*kubernetes\.io\/(?!hostname$)/;

/**
 * `apply` finds pods by name, in Kubernetes. A snapshot of another orchestrator may name its replicas too. A workload
 * that never moves, such as the stand-in for a managed database, needs no names.
 */
function namesItsPods(snapshot: Snapshot): boolean {
  return (
    isOfKubernetes(snapshot) &&
    snapshot.workloads
      .filter(({ movable }) => movable !== false)
      .every(({ replicas }) =>
        Array.isArray(replicas)
          ? replicas.every(({ name }) => name !== undefined)
          : Object.values(replicas).every((count) => count === 0),
      )
  );
}

function isOfKubernetes({ nodes, alternatives, assumptions }: Snapshot): boolean {
  if (alternatives ?? assumptions) return true;
  return nodes.some(({ labels = {} }) => Object.keys(labels).some((key) => KUBERNETES_LABEL.test(key)));
}

/** Undefined for a plan that can be applied. */
function nextForRoom(
  { slots, opened = [], room }: Report['plan'],
  isWhatIf: boolean,
  hasCluster: boolean,
): Next | undefined {
  const deploy = (message: string, args: string[]): Next => ({
    action: 'deploy',
    message,
    ...commandOf(...args),
  });
  const watch = hasCluster
    ? ['kubectl', 'get', 'pods', '-A', '--field-selector', 'status.phase=Pending']
    : [];
  if (slots.length > 0 && !isWhatIf) return undefined;
  if (room?.unplaced.length && (isWhatIf || room.places.length === 0))
    return deploy('add nodes that match these pods or lower their requests, then look again', watch);
  const first = opened.length > 0 ? 'add the new nodes, unless an autoscaler does. Then ' : '';
  if (slots.length > 0)
    return deploy(`${first}deploy it, and make room for its pods`, [
      'restow',
      'plan',
      '--make-room',
      '--out',
      'plan.json',
    ]);
  return deploy(`${first}${isWhatIf ? 'deploy it, and ' : ''}check that no pod stays Pending`, watch);
}

export function nextOf(
  report: Pick<Report, 'plan' | 'steps' | 'warnings' | 'room'>,
  snapshot: Snapshot,
): Next {
  const { plan } = report;
  if (refusedPods(report.room) > 0)
    return {
      action: 'deploy',
      message: 'fix what refuses the pods, which the warnings name, then ask again',
      ...commandOf('kubectl', 'describe', 'quota,limits', '-A'),
    };
  if (whyHypothetical(plan))
    return {
      action: 'plan-cluster',
      message: `${plan.rules?.growthPercent ? 'this load is assumed' : 'this plan only answers the question'}, so there is nothing to apply`,
      command: '',
    };
  const isWhatIf = plan.facts?.whatIf === true;
  return (
    (plan.options.makeRoom && nextForRoom(plan, isWhatIf, isOfKubernetes(snapshot))) ||
    nextForBlockedDrain(plan, snapshot) ||
    nextForMoves(report, snapshot)
  );
}

function nextForBlockedDrain(plan: Report['plan'], snapshot: Snapshot): Next | undefined {
  const { evacuate } = plan.options;
  if (!evacuate || undrainedNodes(plan).length === 0 || !namesItsPods(snapshot)) return undefined;
  return {
    action: 'explain',
    message: 'see what a drain would do that evicts the pods which cannot move',
    ...commandOf('kubectl', 'restow', 'drain', ...evacuate.nodes, '--evict-rest', '--dry-run'),
  };
}

function nextForMoves(
  { plan, steps, warnings }: Pick<Report, 'plan' | 'steps' | 'warnings'>,
  snapshot: Snapshot,
): Next {
  const codes = new Set(warnings.map(({ code }) => code));
  const fromCluster = (message: string): Next => ({
    action: 'plan-cluster',
    message,
    ...commandOf('restow', 'plan'),
  });
  if (plan.facts?.partialDump)
    return fromCluster('the dump looks partial, so do not remove nodes yet. Plan from the cluster');
  const hasTypo = codes.has('price-unused') && codes.has('no-price');
  if (hasTypo || codes.has('price-unreadable') || codes.has('price-ambiguous'))
    return {
      action: 'fix-prices',
      message: 'fix the prices named in the warnings, then plan again',
      ...commandOf('restow', 'plan'),
    };
  if (plan.facts?.rightSized) return PATCH;
  if (plan.rules?.routingPatches) return PATCH_SERVICES;
  if (plan.options.rebalance && plan.slots.length === 0)
    return { action: 'plan-cluster', message: 'there is nothing to apply', command: '' };
  // An empty node that is evacuated still needs its cordon.
  const isEmpty = plan.options.evacuate
    ? undrainedNodes(plan).length > 0
    : plan.slots.length === 0 && nodesToRemove(plan).length === 0 && rentedSpares(plan).length === 0;
  if (isEmpty || plan.violations?.length) {
    const step = recommendedStep(steps);
    if (!step)
      return {
        action: 'explain',
        message: 'see why each node stays',
        ...commandOf('restow', 'plan', '--explain'),
      };
    if (step.id === 'right-size') return PATCH;
    return {
      action: 'plan-step',
      message: `plan the step "${step.title}"`,
      ...commandOf('restow', 'plan', ...step.flags),
    };
  }
  if (plan.downtime > 0 && codes.has('manual-move'))
    return fromCluster(
      'apply cannot move Jobs or pods of custom owners. Plan from the cluster, which leaves them out',
    );
  if (!namesItsPods(snapshot))
    return {
      action: 'save-plan',
      message: runMessage('save-plan', { plan, steps }),
      ...commandOf('restow', 'plan', '--out', 'plan.json'),
    };
  return nextToApply({ plan, steps }, snapshot);
}

function nextToApply({ plan, steps }: Pick<Report, 'plan' | 'steps'>, snapshot: Snapshot): Next {
  const names = new Set(nodesToRemove(plan));
  const cordoned = cordonedNodes(snapshot);
  const removed = snapshot.nodes.filter(({ name }) => names.has(name));
  if (
    plan.slots.length === 0 &&
    !plan.options.evacuate &&
    rentedSpares(plan).length === 0 &&
    removed.every(({ name }) => cordoned.has(name))
  )
    return {
      action: 'remove-nodes',
      message:
        "the nodes to remove are empty and cordoned already. Remove their machines with your cloud's tools, unless an autoscaler does",
      command: '',
    };
  const opener = plan.opened?.length ? (isKarpenter(plan) ? 'karpenter' : 'COMMAND') : undefined;
  // New nodes only raise the bill until the old ones go.
  const isReplacing =
    opener === 'karpenter' && removed.length > 0 && removed.every(({ labels = {} }) => NODE_POOL in labels);
  return {
    action: 'apply',
    message: runMessage('apply', { plan, steps }),
    ...commandOf(
      'restow',
      'apply',
      'plan.json',
      ...(opener ? ['--open', opener] : []),
      ...(isReplacing ? ['--emptied', 'karpenter'] : []),
    ),
  };
}

/** How to run a plan, after whatever must change first. @param isSaved whether the plan is in a file already */
export function runMessage(
  action: 'apply' | 'save-plan',
  { plan, steps: [{ requires }] }: Pick<Report, 'plan' | 'steps'>,
  isSaved = false,
): string {
  const task =
    action === 'apply'
      ? `apply ${isSaved ? 'the plan' : 'it'}`
      : plan.slots.length > 0
        ? `make ${isSaved ? "the plan's" : 'its'} moves with your own tools, one slot after another`
        : 'remove the empty nodes with your own tools';
  const needsCommand = action === 'apply' && plan.opened?.length && !isKarpenter(plan);
  const open = needsCommand ? ', with your own COMMAND that adds a node' : '';
  return `${requires ? `${requires} Then ` : ''}${isSaved ? '' : 'save the plan and '}${task}${open}`;
}
