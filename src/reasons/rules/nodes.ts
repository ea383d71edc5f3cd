/** Lifting the rules about a node's own state. */
import type { PlanRequest } from '../../model/read-question.ts';
import { byName, occupiedNodes } from '../../model/replicas/placement.ts';
import type { Node } from '../../model/snapshot.ts';
import { type LiftRule, withNodes } from '../lift-rule.ts';

const namesOf = (nodes: readonly Node[]) => nodes.map(({ name }) => name).sort(byName);

function emptyUnpricedNodes({ snapshot }: PlanRequest): Node[] {
  const occupied = occupiedNodes(snapshot);
  return snapshot.nodes.filter(({ name, pricePerHour }) => pricePerHour === undefined && !occupied.has(name));
}

/** Lifting uncordons the node. */
export const nodeUnschedulable: LiftRule = {
  rule: 'node-unschedulable',
  subjects: ({ snapshot }) => namesOf(snapshot.nodes.filter(({ unschedulable }) => unschedulable)),
  lift: (request, subjects) =>
    withNodes(request, ({ unschedulable, ...node }) =>
      unschedulable && !subjects.has(node.name) ? { ...node, unschedulable } : node,
    ),
  words: (_, node) => `${node} is cordoned, so no replica can move to it`,
};

/** Lifting makes the node Ready. */
export const nodeNotReady: LiftRule = {
  rule: 'node-not-ready',
  subjects: ({ snapshot }) => namesOf(snapshot.nodes.filter(({ ready }) => ready === false)),
  lift: (request, subjects) =>
    withNodes(request, ({ ready, ...node }) =>
      ready === false && !subjects.has(node.name) ? { ...node, ready } : node,
    ),
  words: (_, node) => `${node} is not ready, so no replica can move to or from it`,
};

/** Lifting lets replicas move to an empty node without a price. It counts as free, like such a node in use. */
export const pricedTarget: LiftRule = {
  rule: 'priced-target',
  subjects: (request) => namesOf(emptyUnpricedNodes(request)),
  lift(request, subjects) {
    const unpriced = new Set(emptyUnpricedNodes(request).map(({ name }) => name));
    return withNodes(request, (node) =>
      unpriced.has(node.name) && subjects.has(node.name) ? { ...node, pricePerHour: '0' } : node,
    );
  },
  words: (_, node) => `${node} is empty and its price is unknown, so no replica can move to it`,
};
