import { failNode, findNode } from '../../faults.ts';
import { nodeObject } from '../../scene.ts';
import type { Trouble } from './trouble.ts';

const changes = /^nodes \/\w+ is another.*(restow.test\/alive|unreachable|not-ready)/;

/** A node stops responding. */
export const LOST_NODES: readonly Trouble[] = [
  {
    name: 'the node dies to which replicas go',
    at: 'arrive',
    strike: async ({ api, moves }) => {
      const to = moves[0]?.to ?? '';
      await failNode(api, to);
      return () => findNode(api, to);
    },
    reason: /not Ready/,
    lost: { 'default/web': 1, 'default/bystander': 3 },
    // A Ready copy stays in place of a replica on the failed node.
    isAnywhere: true,
    changes,
  },
  {
    name: 'the node dies from which replicas go',
    at: 'arrive',
    strike: async ({ api }) => {
      await failNode(api, 'dear');
      return () => findNode(api, 'dear');
    },
    reason: /dear, which is not Ready/,
    isAnywhere: true,
    changes,
  },
  {
    name: 'a node dies that has nothing to do with it',
    at: 'arrive',
    prepare: (api) =>
      api.post(
        '/api/v1/nodes',
        nodeObject({ name: 'aside', pricePerHour: '7', allocatable: { cpu: '1', memory: '1Gi' } }),
      ),
    strike: async ({ api }) => {
      await failNode(api, 'aside');
      return () => findNode(api, 'aside');
    },
    changes,
  },
];
