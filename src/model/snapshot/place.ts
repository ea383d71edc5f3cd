import { LocationName } from '../values/names.ts';

/** The fields by which a node or a pool states its place in the tree. One node of a location speaks for the others. */
export const STATED_PLACE = {
  region: LocationName.optional().describe(
    "The region. Default: the label `topology.kubernetes.io/region`, or what a large cloud's name of the location or long round trips prove.",
  ),
  cloud: LocationName.optional().describe(
    'The provider: `aws`, `azure`, `google`, or any other name. Default: what the instance type or the name of the location tells.',
  ),
};
