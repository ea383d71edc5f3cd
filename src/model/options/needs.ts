/** What each setting needs in order to act. The command, the API and the library all say so if it is missing. */

import { ZONE } from '../scheduling/pod-selection.ts';
import { isConverted } from '../snapshot/cluster-facts.ts';
import type { Snapshot } from '../snapshot.ts';

/** What a request offers its settings. A caller states the facts of the settings that it asks about. */
interface Facts {
  readonly alternatives?: Snapshot['alternatives'];
  /** Whether the request lists pools of new nodes itself. */
  readonly hasPools?: boolean;
  readonly keepsSpread?: boolean | undefined;
  readonly hasZones?: boolean;
  readonly hasCalls?: boolean;
  readonly canGrow?: boolean;
  readonly isPatched?: boolean;
}

const newNodes = ({ alternatives, hasPools }: Facts): string | false =>
  !alternatives &&
  !hasPools &&
  'no instance types are on offer. Give the nodes the label node.kubernetes.io/instance-type, or set options.openable';

/** Each gives the reason why its setting cannot act, or false. */
const NEEDS = {
  catalog: newNodes,
  spot: newNodes,
  arm: newNodes,
  rightSize: ({ alternatives }) =>
    !alternatives?.rightSizing &&
    (isConverted({ alternatives })
      ? 'no recommendation lowers a request. Recommendations come from a VPA, a KRR scan or a week of usage from Prometheus, and never from a sample such as kubectl top'
      : 'it needs a dump or a cluster with usage'),
  localRouting: ({ isPatched }) =>
    !isPatched && 'no patch of a Service is known to lower the charges for calls',
  unpin: ({ alternatives }) => !isConverted({ alternatives }) && 'a hand-written snapshot has its own pins',
  crossRegions: ({ alternatives }) =>
    !isConverted({ alternatives }) && 'a hand-written snapshot has no borders between regions',
  keepZoneBalance: ({ keepsSpread, hasZones }) =>
    keepsSpread ? !hasZones && `no node has a location or the label ${ZONE}` : 'keepSpread is off',
  keepLatency: ({ hasCalls }) => !hasCalls && 'no calls between running workloads are known',
  'reserve.scaleUp': ({ canGrow }) => !canGrow && 'no workload can grow',
} satisfies Record<string, (facts: Facts) => string | false>;

/** The settings that were asked for and cannot act, each with a sentence. */
export function idleSettings(
  asked: Partial<Record<keyof typeof NEEDS, unknown>>,
  facts: Facts,
): [name: string, sentence: string][] {
  return Object.entries(NEEDS).flatMap(([name, lackOf]): [string, string][] => {
    const reason = Boolean(asked[name as keyof typeof NEEDS]) && lackOf(facts);
    return reason ? [[name, `${name} has no effect, because ${reason}.`]] : [];
  });
}
