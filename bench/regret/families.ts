/** The families of generated requests whose best known plans are stored. */
import type { Options } from '../../src/model/options.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { cloudApplications } from '../../test/generate/cloud-applications.ts';
import { drawFleet, fleetSnapshot } from '../../test/generate/fleet.ts';
import { nodeGroupsRequest } from '../../test/generate/node-groups.ts';
import { poolCluster } from '../../test/generate/pools.ts';
import { afterPlainDrain } from '../pools/plain-drain.ts';
import { groupSearch } from './group-search.ts';

export interface Request {
  readonly snapshot: Snapshot;
  readonly options: Options;
}

export interface Family {
  /** The number of seeds that the results page uses. */
  readonly count: number;
  requestOf(seed: number): Request;
  /** The objective per hour that a search without any code of the solver reaches. It may go on from the plan. */
  rival?(request: Request, plan: Plan): number;
  /** Set where regret is a share of the objective, because traffic makes today's bill a poor base. */
  readonly isByObjective?: true;
}

const RESERVED: Options = { reserve: { rollouts: true, nodeLoss: true } };
const FLEET_SIZES = [12, 14, 16, 18, 20, 24];

const plainDrain: Family['rival'] = ({ snapshot, options }, plan) =>
  afterPlainDrain(snapshot, options, plan).value;
const catalog = (types?: number): Family => ({
  count: 15,
  requestOf: (seed) => nodeGroupsRequest(seed, types),
});

export const FAMILIES: Readonly<Record<string, Family>> = {
  pools: {
    count: 50,
    requestOf: (seed) => ({ snapshot: poolCluster(seed), options: RESERVED }),
    rival: plainDrain,
  },
  fleets: {
    count: 12,
    requestOf(seed) {
      const fleet = drawFleet(FLEET_SIZES[seed % FLEET_SIZES.length], seed, { hasRules: true });
      return { snapshot: fleetSnapshot(fleet), options: RESERVED };
    },
    rival: plainDrain,
  },
  'one-type': catalog(1),
  'two-types': catalog(2),
  'any-types': catalog(),
  clouds: {
    count: 10,
    requestOf: (seed) => cloudApplications(seed),
    rival: (request, plan) => groupSearch(request, { start: plan }),
    isByObjective: true,
  },
};
