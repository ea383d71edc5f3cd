/** The earlier path of these functions. */
import { ownerKey } from '../model/replicas/owners.ts';
import { rebind } from '../model/replicas/rebind.ts';

export { ownerKey, rebind };
