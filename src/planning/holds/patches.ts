/** The node affinities that carry out a plan's `holds`. */

import { yamlText } from '../../input/yaml.ts';
import { targetNodes } from '../../model/options/in-force.ts';
import { withOpenable } from '../../model/options/openable.ts';
import { isHeld } from '../../model/scheduling/holds.ts';
import { sortedRecord } from '../../model/snapshot/placement.ts';
import { refKey } from '../../model/snapshot.ts';
import { isRecord } from '../../model/values/records.ts';
import type { Solved } from '../solve-request.ts';
import { affinityPatch, type NodeAffinity, withHold, withoutHold } from './affinity.ts';
import { assumedFacts } from './facts.ts';
import type { HoldPatch } from './hold-patch.ts';
import { locationTerms } from './location-terms.ts';

export interface HoldPatches {
  readonly patches: HoldPatch[];
  /** The held workloads that get no patch. */
  readonly unpatched: { workload: string; reason: string }[];
}

export function holdPatches({ request: { snapshot }, plan }: Solved): HoldPatches {
  const found: HoldPatches = { patches: [], unpatched: [] };
  if (!plan.holds) return found;
  const { holding } = snapshot.alternatives ?? {};
  const { templates, sites } = holding ?? assumedFacts(snapshot);
  const labels = new Map(sites.flatMap((site) => site.nodes.map((node) => [node, site.labels])));
  const used = new Set([...snapshot.nodes.map(({ name }) => name), ...targetNodes(plan)]);
  // A patch goes to a real cluster, so it selects only by stated labels.
  const termsOf = locationTerms(
    withOpenable(snapshot, plan.options.openable, targetNodes(plan))
      .nodes.filter(({ name }) => used.has(name))
      .map((node) => ({ ...node, labels: { ...node.labels, ...labels.get(node.name) } })),
  );
  // A snapshot may have reordered the terms of an earlier hold, so only the template shows which they are.
  const known = templates.filter(({ nodeAffinity }) => holding || !isHeld({ affinity: { nodeAffinity } }));
  const byWorkload = new Map(known.map((template) => [refKey(template.workload), template]));
  for (const { workload, locations, strength } of plan.holds.workloads) {
    const [template, places] = [byWorkload.get(workload), termsOf(locations)];
    if (!template || !places) {
      const reason = places
        ? 'its pods do not all come from one known Deployment template'
        : 'no node label names its locations';
      found.unpatched.push({ workload, reason });
      continue;
    }
    const { deployment: name, nodeAffinity: today = {} } = template;
    const metadata = { name, namespace: workload.split('/')[0] };
    const document = (before: NodeAffinity, after: NodeAffinity): string => {
      const spec = { template: { spec: { affinity: { nodeAffinity: affinityPatch(before, after) } } } };
      // A copy has no shared objects, which YAML would write as aliases.
      return `---\n${yamlText(JSON.parse(JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec })))}`;
    };
    const free = withoutHold(today);
    const held = withHold(free, strength, places);
    found.patches.push({
      workload,
      kind: 'Deployment',
      ...metadata,
      patch: document(today, held),
      release: document(held, free),
      ...(textOf(held) === textOf(today) && { isApplied: true }),
    });
  }
  return found;
}

/** Equal for affinities that differ only in the order of their keys. */
function textOf(affinity: NodeAffinity): string {
  return JSON.stringify(affinity, (_, value) =>
    isRecord(value) ? sortedRecord(Object.entries(value)) : value,
  );
}
