/** `npm run bench -- drain DUMP...`: how many nodes each drain command can empty. See bench/methods.md for the method. */
import type { Pod } from 'kubernetes-types/core/v1';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1';
import { loadCluster } from '../client/cluster/source.ts';
import { readRequest } from '../client/commands/plan/request.ts';
import { drainRequest, planDrain } from '../client/drain/plan.ts';
import { refusalOf } from '../client/drain/refusal.ts';
import { occupies } from '../client/execute/nodes/retention.ts';
import type { DrainPolicy } from '../client/execute/objects/drain-policy.ts';
import { controllerOf, isReady, nameOf } from '../client/execute/objects/pods.ts';
import { TERMINAL } from '../client/terminal/terminal.ts';
import { movesOf } from '../src/later-checks/slot-check.ts';

const POLICIES: Record<string, DrainPolicy> = {
  restow: {},
  'restow --evict-rest': { evictsRest: true, deletesEmptyDirs: true },
  'restow --force': { evictsRest: true, deletesEmptyDirs: true, evictsBarePods: true },
};

function covers({ metadata, spec }: PodDisruptionBudget, pod: Pod): boolean {
  const { namespace, labels = {} } = pod.metadata ?? {};
  if (!spec?.selector || metadata?.namespace !== namespace) return false;
  const { matchLabels = {}, matchExpressions = [] } = spec.selector;
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(
      ({ key, operator, values }) =>
        (values?.includes(labels[key]) ?? key in labels) === ['In', 'Exists'].includes(operator),
    )
  );
}

function disruptionsAllowed(budget: PodDisruptionBudget, pods: readonly Pod[]): number {
  const covered = pods.filter((pod) => covers(budget, pod));
  const count = (share: number | string): number =>
    typeof share === 'string' ? Math.ceil((Number.parseInt(share, 10) * covered.length) / 100) : share;
  const { minAvailable, maxUnavailable = 0 } = budget.spec ?? {};
  const desired = minAvailable === undefined ? covered.length - count(maxUnavailable) : count(minAvailable);
  return budget.status?.disruptionsAllowed ?? covered.filter(isReady).length - desired;
}

for (const file of process.argv.slice(2)) {
  const { collected } = await loadCluster({ files: [file] });
  const all = collected.all('Pod');
  const isEvictable = (pod: Pod): boolean => {
    const budgets = collected.all('PodDisruptionBudget').filter((budget) => covers(budget, pod));
    return (
      pod.status?.phase === 'Pending' ||
      (budgets.length < 2 && budgets.every((each) => disruptionsAllowed(each, all) > 0))
    );
  };
  const rows: Record<string, { drained: number; pods: number; startFirst: number }> = {};
  const count = (command: string, drains: boolean, pods: readonly Pod[], startFirst = 0): void => {
    rows[command] ??= { drained: 0, pods: 0, startFirst: 0 };
    if (!drains) return;
    rows[command].drained++;
    rows[command].pods += pods.length;
    rows[command].startFirst += startFirst;
  };
  const byNode = Map.groupBy(
    all.filter((pod) => pod.spec?.nodeName && occupies(pod)),
    ({ spec }) => spec?.nodeName,
  );
  for (const [evacuate, pods] of byNode) {
    count('kubectl', pods.every(isEvictable) && pods.every(controllerOf), pods);
    count('kubectl --force', pods.every(isEvictable), pods);
    for (const [command, policy] of Object.entries(POLICIES)) {
      const request = await drainRequest(
        (unpin) => readRequest({ files: [file], evacuate, unpin: [...unpin] }, TERMINAL),
        policy,
      );
      const found = await planDrain(request, policy);
      const evicted = policy.evictsRest ? pods.filter((pod) => found.rest.has(nameOf(pod))) : [];
      const drains =
        !refusalOf(found, { snapshot: request.snapshot, pods }, policy, []) && evicted.every(isEvictable);
      count(
        command,
        drains,
        pods,
        movesOf(found.plan.slots).filter(({ from, mode }) => from === evacuate && mode === 'surge').length,
      );
    }
  }
  console.log(`${file}: ${byNode.size} nodes in use`);
  console.table(rows);
}
