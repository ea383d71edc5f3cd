import { findNode, loseNode } from '../../faults.ts';
import type { Trouble } from './trouble.ts';

const changes = /^nodes \/\w+ is another.*(restow.test\/alive|unreachable|not-ready)/;

/** A node stops responding. */
export const LOST_NODES: readonly Trouble[] = [
  {
    name: 'the node dies to which replicas go',
    at: 'arrive',
    strike: async ({ api, moves }) => {
      const to = moves[0]?.to ?? '';
      await loseNode(api, to);
      return () => findNode(api, to);
    },
    reason: /not Ready/,
    lost: { 'default/bystander': 3 },
    changes,
  },
  {
    name: 'the node dies from which replicas go',
    at: 'arrive',
    strike: async ({ api }) => {
      await loseNode(api, 'dear');
      return () => findNode(api, 'dear');
    },
    reason: /dear, which is not Ready/,
    isAnywhere: true,
    changes,
  },
  {
    name: 'a node dies that has nothing to do with it',
    at: 'arrive',
    strike: async ({ api, moves }) => {
      const other = ['cheap', 'spare'].find((name) => moves.every(({ to }) => to !== name)) ?? '';
      await loseNode(api, other);
      return () => findNode(api, other);
    },
    lost: { 'default/web': 1, 'default/bystander': 1 },
    changes,
  },
];
