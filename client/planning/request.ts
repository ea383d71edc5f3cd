import type { JsonRecord } from '../../src/input/record.ts';
import { buildCatalog, type Catalog } from '../../src/kubernetes/groups/catalog.ts';
import { withinLimits } from '../../src/kubernetes/groups/limits.ts';
import { groupMinimums } from '../../src/kubernetes/groups/minimums.ts';
import { readNodes } from '../../src/kubernetes/groups/templates.ts';
import { Options } from '../../src/model/options.ts';
import type { Plan } from '../../src/model/plan.ts';
import { DEFAULT_CURRENCY, workloadKey } from '../../src/model/snapshot.ts';
import { collectNodeGroups } from '../cluster/collect.ts';
import { Kube } from '../cluster/kube.ts';
import { pricesFrom, type Seen, withPoolLabels } from '../cluster/source.ts';
import { questionOf } from '../commands/question.ts';
import { unsupportedIn } from '../execute/plan/capabilities.ts';
import type { Asked } from '../planner/types.ts';
import { Failure } from '../terminal/failure.ts';
import { warner } from '../terminal/layout.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { PlanValues } from './arguments.ts';
import { untouchedNodes } from './untouched.ts';

export interface PlanRequest {
  readonly cluster: Seen;
  readonly asked: Asked;
  readonly catalog?: Catalog | undefined;
}

/** Karpenter's default disruption budget. */
const LIVE_NODES_PER_SLOT = '10%';

/** The flags' request, completed with what the cluster says about its node groups. */
export async function prepareRequest(
  values: PlanValues,
  seen: Seen,
  terminal: Terminal,
): Promise<PlanRequest> {
  const warn = warner(terminal);
  const { options } = questionOf(values, seen);
  const parsed = Options.safeParse(options);
  if (values.catalog !== undefined && seen.origin === 'snapshot')
    throw new Failure(
      '--catalog needs a dump or a cluster. For a snapshot, set options.openable in the file.',
      2,
    );
  // The planner reports invalid options.
  if (!parsed.success || seen.origin === 'snapshot')
    return { cluster: seen, asked: { snapshot: seen.snapshot, options } };
  const { budgets, keep, exclude, drain, pools: chosen = [] } = parsed.data;
  if (seen.origin === 'cluster') options['budgets'] = { nodesPerSlot: LIVE_NODES_PER_SLOT, ...budgets };

  const groups = seen.nodeGroups ?? (await collectNodeGroups(new Kube(values), warn));
  const selectors = new Set(chosen.map(({ selector }) => JSON.stringify(selector)));
  const found = groupMinimums(groups, readNodes(seen.collected.all('Node')), warn);
  const pools = [...chosen, ...found.filter(({ selector }) => !selectors.has(JSON.stringify(selector)))];
  const cluster = withPoolLabels(seen, pools);
  if (pools.length > 0) options['pools'] = pools;
  const untouched = untouchedNodes(cluster, pools).filter((node) => !drain?.nodes.includes(node));
  if (untouched.length > 0) options['keep'] = { nodes: [...(keep?.nodes ?? []), ...untouched] };
  const unsupported = seen.origin === 'cluster' ? await unsupportedWorkloads(values, seen, warn) : [];
  options['exclude'] = {
    nodes: [...(exclude?.nodes ?? []), ...untouched],
    workloads: [...(exclude?.workloads ?? []), ...unsupported],
  };
  const catalog = values.catalog === undefined ? undefined : catalogOf(values.catalog, cluster, groups, warn);
  if (catalog) options['openable'] = catalog.offers.map(({ pool }) => pool);
  return { cluster, catalog, asked: { snapshot: cluster.snapshot, options } };
}

/** Workloads that `apply` cannot move in this cluster. */
async function unsupportedWorkloads(
  values: PlanValues,
  seen: Seen,
  warn: (text: string) => void,
): Promise<string[]> {
  const all = await unsupportedIn(new Kube(values), seen);
  const surging = new Set(seen.snapshot.workloads.filter(({ mode }) => mode !== 'recreate').map(workloadKey));
  const [first, ...more] = all.filter(({ workload }) => values['allow-recreate'] || surging.has(workload));
  if (first)
    warn(
      `Excluded ${first.workload}${more.length > 0 ? ` and ${more.length} more` : ''}, which apply cannot move. ${first.reason}`,
    );
  return all.map(({ workload }) => workload);
}

function catalogOf(
  file: string,
  { snapshot, collected, given = {} }: Seen,
  groups: readonly JsonRecord[],
  warn: (text: string) => void,
): Catalog {
  const { prices: rows = [], currency } = file === '' ? given : pricesFrom(file, warn);
  const expected = snapshot.currency ?? DEFAULT_CURRENCY;
  if (currency !== undefined && currency !== expected)
    throw new Failure(`${file}: the catalog is in ${currency}, the node prices are in ${expected}`, 2);
  return buildCatalog(
    rows,
    { snapshot, groups, nodes: collected.all('Node'), pods: collected.all('Pod') },
    warn,
  );
}

/** NodePool limits span instance types, which the solver cannot express. A plan beyond them is redone with fewer offers. */
export async function planWithinLimits(
  { asked, catalog }: PlanRequest,
  plan: (asked: Asked) => Promise<Plan>,
): Promise<{ answer: Plan; asked: Asked }> {
  const answer = await plan(asked);
  const openable = catalog && withinLimits(catalog.offers, answer.opened ?? []);
  if (openable === undefined) return { answer, asked };
  const narrowed = { ...asked, options: { ...asked.options, openable } };
  return { answer: await plan(narrowed), asked: narrowed };
}
