import { contradicts, GOALS, type Goal, goalOf, isStated } from '../options/goals.ts';
import { type Evacuate, evacuatedNodes, isSelected, selectedKeys } from '../options/node-choice.ts';
import { isInPool } from '../options/pools.ts';
import type { Options } from '../options.ts';
import { placeLabeller } from '../places/place-labels.ts';
import type { Snapshot } from '../snapshot.ts';
import { type ErrorList, show } from '../values/error-list.ts';
import { allocatableOf, field, isWhole, nodesOf, requestsOf, text, workloadsOf } from './readable.ts';

/**
 * Reports options that conflict or can never have an effect. Options that have no effect only on this snapshot,
 * such as a limit that is never reached, are accepted.
 */

/** An excluded node cannot be drained. The table of goals says what else contradicts a goal. */
export function contradictions(options: Options, errors: ErrorList, snapshot: unknown): void {
  const { include, exclude, drain, allowRecreate, restarts, maxDowntime = 0 } = options;
  const known = new Set(nodesOf(snapshot).map((node) => text(node, 'name')));
  const included = include?.nodes ? new Set(include.nodes) : known;
  const excluded = new Set(exclude?.nodes);
  for (const [i, name] of (drain?.nodes ?? []).entries()) {
    const isExcluded = excluded.has(name);
    if (!isExcluded && (included.has(name) || !known.has(name))) continue;
    const why = isExcluded ? 'excluded' : 'not included';
    errors.add(
      ['drain', 'nodes', i],
      'contradiction',
      () => `${show(name)} is ${why}, so it cannot be drained`,
    );
  }
  const goal = goalOf(options);
  // A plan echoes the evacuated nodes in `drain`, so `impossibleEvacuation` compares those two.
  const others = { ...options, ...(goal === 'evacuate' && { drain: undefined }) };
  for (const [name, value] of Object.entries(others))
    if (isStated(name, value) && contradicts(goal, name)) addConflict(goal, name, errors, snapshot);
  if (options.steps?.includes('none') && options.steps.some((step) => step !== 'none'))
    errors.add(['steps'], 'contradiction', () => '"none" cannot be combined with a step');
  if (maxDowntime > 0 && !allowRecreate && (restarts ?? 'none') === 'none') {
    errors.add(['maxDowntime'], 'contradiction', () => 'a value above 0 requires "allowRecreate"');
  }
}

/** `growth` sets `makeRoom`, which the user then has not sent. So the error names `growth`, at the other option. */
function addConflict(goal: Goal, name: string, errors: ErrorList, snapshot: unknown): void {
  const isGrown = field(field(snapshot, 'facts'), 'growthPercent') !== undefined;
  const involvesGrowth = isGrown && (goal === 'makeRoom' || name === 'makeRoom');
  const other = name === 'makeRoom' ? goal : name;
  if (involvesGrowth) errors.add([other], 'contradiction', () => conflictWith('makeRoom', 'growth'));
  else errors.add([name], 'contradiction', () => conflictWith(goal));
}

function conflictWith(goal: Goal, name: string = goal): string {
  return `cannot be combined with "${name}", which ${GOALS[goal].optimizes}`;
}

/** A choice by labels must select a node. An empty selector would select every node. */
export function selectsNoNode(
  options: Options,
  errors: ErrorList,
  snapshot: unknown,
  readable: Snapshot,
): void {
  const nodes = nodesOf(snapshot);
  if (!isWhole(snapshot, 'nodes', nodes)) return;
  for (const option of ['drain', 'evacuate'] as const) {
    const choice = options[option];
    if (choice === undefined) continue;
    const { nodes: named = [], selector, matchExpressions = [] } = choice;
    const isByLabel = selectedKeys(choice).length > 0;
    if (!isByLabel && (selector || (option === 'evacuate' && named.length === 0)))
      errors.add([option], 'required', () => 'name a node or a label');
    else if (isByLabel && selectedNames(choice, nodes, readable).length === 0)
      errors.add(
        [option, selector ? 'selector' : 'matchExpressions'],
        'unknown-node',
        () => 'no node matches these labels',
      );
    for (const [i, { operator, values = [] }] of matchExpressions.entries())
      if (operator.endsWith('In') !== values.length > 0)
        errors.add(
          [option, 'matchExpressions', i],
          'contradiction',
          () => 'In and NotIn need values, and the other operators take none',
        );
  }
}

/** @param nodes also those with a fault, whose labels still count */
function selectedNames(choice: Evacuate, nodes: readonly unknown[], readable: Snapshot): string[] {
  const known = new Set(readable.nodes.map(({ name }) => name));
  const faulty = nodes.filter((node) => !known.has(`${text(node, 'name')}`));
  return [
    ...evacuatedNodes(readable, { ...choice, nodes: [] }),
    ...faulty.flatMap((node) => (isSelected(choice, { labels: labelsOf(node) }) && text(node, 'name')) || []),
  ];
}

/** An evacuation leaves excluded nodes alone, and asks no other question. */
export function impossibleEvacuation(
  options: Options,
  errors: ErrorList,
  snapshot: unknown,
  readable: Snapshot,
): void {
  const { evacuate, drain, include, exclude } = options;
  const nodes = nodesOf(snapshot);
  if (evacuate === undefined || !isWhole(snapshot, 'nodes', nodes)) return;
  const all = new Set([...(evacuate.nodes ?? []), ...selectedNames(evacuate, nodes, readable)]);
  const takingPart = new Set(include?.nodes ?? all).difference(new Set(exclude?.nodes));
  for (const name of all.difference(takingPart))
    errors.add(['evacuate'], 'contradiction', () => `${show(name)} is excluded, so it cannot be evacuated`);
  if (drain?.nodes.some((name) => !all.has(name)))
    errors.add(['drain'], 'contradiction', () => conflictWith('evacuate'));
}

/** `pods` is a valid resource even if no node limits it. */
const ALWAYS_KNOWN = 'pods';

/** Headroom for a resource that no node has and no workload requests is probably misspelt. */
export function unknownResources(
  { headroom = {}, openable = [] }: Options,
  errors: ErrorList,
  snapshot: unknown,
) {
  const asked = Object.keys(headroom);
  const [nodes, workloads] = [nodesOf(snapshot), workloadsOf(snapshot)];
  if (asked.length === 0 || !isWhole(snapshot, 'nodes', nodes) || !isWhole(snapshot, 'workloads', workloads))
    return;
  const known = new Set([ALWAYS_KNOWN]);
  for (const node of [...nodes, ...openable]) for (const [name] of allocatableOf(node)) known.add(name);
  for (const workload of workloads) for (const [name] of requestsOf(workload)) known.add(name);
  for (const name of asked) {
    if (known.has(name)) continue;
    errors.add(
      ['headroom', name],
      'unknown-resource',
      () => `unknown resource ${show(name)}: no node provides it and no workload requests it`,
    );
  }
}

/** A pool's minimum cannot exceed its size. An empty pool with a minimum of 0 is valid. */
export function tooSmallPools(
  { pools = [], openable = [] }: Options,
  errors: ErrorList,
  snapshot: unknown,
  readable: Snapshot,
): void {
  const given = nodesOf(snapshot);
  if (pools.length === 0 || !isWhole(snapshot, 'nodes', given)) return;
  const labelled = placeLabeller(readable);
  const valid = new Map(readable.nodes.map((node) => [node.name, labelled(node)]));
  const nodes = given.map((node) => valid.get(`${text(node, 'name')}`) ?? node);
  const offered = openable.map((pool) => labelled({ ...pool, name: '' }));
  for (const [i, { selector, minimum }] of pools.entries()) {
    const has = (node: unknown) => isInPool(selector, { labels: labelsOf(node) });
    const opened = offered.filter(has).reduce((sum, { count }) => sum + count, 0);
    const most = nodes.filter(has).length + opened;
    if (most >= minimum) continue;
    if (most === 0)
      errors.add(['pools', i, 'selector'], 'unknown-node', () => 'no node matches these labels');
    else
      errors.add(
        ['pools', i, 'minimum'],
        'contradiction',
        () => `${minimum} exceeds the pool size of ${most}`,
      );
  }
}

function labelsOf(node: unknown): Record<string, string> {
  const labels = field(node, 'labels');
  return typeof labels === 'object' && labels !== null ? (labels as Record<string, string>) : {};
}
