/**
 * A border separates nodes in a way that the scheduler does not know, such as cloud and on-premises. A converted
 * workload keeps to its side through a node affinity, which every release obeys, and which a drain may lift.
 */
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';
import type { NodeSelectorRequirement } from './node-scheduling.ts';
import { meets, requiredTerms } from './node-selection.ts';

/** No node has this label value. Among a requirement's values, it tells a border from the pod's own affinity. */
export const BORDER = 'border.restow.dev';
export const CROSSES_BORDER = 'crosses-border';

function isBorder({ values = [] }: NodeSelectorRequirement): boolean {
  return values.includes(BORDER);
}

export function bordersOf(workload: Workload): NodeSelectorRequirement[] {
  return requiredTerms(workload)?.[0]?.matchExpressions?.filter(isBorder) ?? [];
}

/** @param kept the labels of borders that stay */
export function withoutBorders(
  snapshot: Snapshot,
  keys: ReadonlySet<string>,
  kept: readonly string[] = [],
): Snapshot {
  if (keys.size === 0) return snapshot;
  const workloads = snapshot.workloads.map((workload): Workload => {
    if (!keys.has(workloadKey(workload)) || bordersOf(workload).length === 0) return workload;
    const { requiredDuringSchedulingIgnoredDuringExecution: _, ...preferred } =
      workload.affinity?.nodeAffinity ?? {};
    const terms = (requiredTerms(workload) ?? []).map(({ matchExpressions = [], matchFields = [] }) => ({
      matchExpressions: matchExpressions.filter((each) => !isBorder(each) || kept.includes(each.key)),
      matchFields,
    }));
    const isFree = terms.some((term) => term.matchExpressions.length + term.matchFields.length === 0);
    const nodeAffinity = isFree
      ? preferred
      : { ...preferred, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } };
    return { ...workload, affinity: { ...workload.affinity, nodeAffinity } };
  });
  return { ...snapshot, workloads };
}

const BORDERS_BEFORE_012 = [
  'eks.amazonaws.com/compute-type',
  'node.kubernetes.io/windows-build',
  'iam.gke.io/gke-metadata-server-enabled',
];

/** Only the borders that a plan's version knew. Its reserve may count on room beyond later ones, as the scheduler does. */
export function withBordersOf(snapshot: Snapshot, solverVersion = ''): Snapshot {
  if (!/^0\.(\d|1[01])\./.test(solverVersion)) return snapshot;
  const affected = snapshot.workloads.filter((each) =>
    bordersOf(each).some(({ key }) => !BORDERS_BEFORE_012.includes(key)),
  );
  return withoutBorders(snapshot, new Set(affected.map(workloadKey)), BORDERS_BEFORE_012);
}

type Arrivals = readonly { readonly workload: string; readonly to: string }[];

/** The workloads that these moves take across a border. */
export function crossingWorkloads({ nodes, workloads }: Snapshot, moves: Arrivals): Set<string> {
  const labels = new Map(nodes.map(({ name, labels = {} }) => [name, labels]));
  const borders = new Map(workloads.map((each) => [workloadKey(each), bordersOf(each)]));
  const crossing = moves.filter(
    ({ workload, to }) =>
      labels.has(to) && borders.get(workload)?.some((each) => !meets(each, labels.get(to)?.[each.key])),
  );
  return new Set(crossing.map(({ workload }) => workload));
}

/** A later snapshot has every border again. Those that the approved slots cross stay open. */
export function withCrossings(snapshot: Snapshot, slots: readonly { readonly moves: Arrivals }[]): Snapshot {
  return withoutBorders(
    snapshot,
    crossingWorkloads(
      snapshot,
      slots.flatMap(({ moves }) => moves),
    ),
  );
}

export function crossingWarnings(
  { workloads }: Snapshot,
  keys: ReadonlySet<string>,
): NonNullable<Snapshot['warnings']> {
  return workloads
    .filter((each) => keys.has(workloadKey(each)))
    .map((each) => {
      const [subject, labels] = [workloadKey(each), bordersOf(each).map(({ key }) => key)];
      const message = `${subject} may move to nodes with another ${labels.join(' or ')}. Make sure that it works there.`;
      return { code: CROSSES_BORDER, cause: CROSSES_BORDER, subject, message };
    });
}
