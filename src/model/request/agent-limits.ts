/** Combines the options that are asked of a deployment with the limits of its agent. */
import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { withExistingNames } from '../options/existing.ts';
import { goalOf, serves } from '../options/goals.ts';
import { withOutagesFor } from '../options/inherit.ts';
import { evacuatedNodes, withDrainedNames } from '../options/node-choice.ts';
import { isLimiting, withRole } from '../options/roles.ts';
import { resolveExclusion, withWholeOwners } from '../options/taking-part.ts';
import { Options } from '../options.ts';
import type { PlanRequest } from '../read-request.ts';
import { countsOf } from '../snapshot/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';
import { NodeName, WorkloadRef } from '../values/names.ts';

/** The `User-Agent` of the agent, whose own requests contain its limits. */
export const AGENT_NAME = 'restow-agent';

export const AgentWait = z
  .strictObject({
    reason: z.string().min(1).max(1_000),
    until: z.iso.datetime({ offset: true }).optional().describe('When the wait ends by itself.'),
  })
  .meta({ id: 'AgentWait', description: 'Why the agent does not start an approved plan yet.' });

export const AgentLimits = z
  .strictObject({
    options: Options.optional().describe(
      "The options of the agent's own plans. Other plans share their limits, such as `exclude`, `reserve` and `minimumSaving`, but no permission.",
    ),
    recentlyMoved: z
      .array(WorkloadRef)
      .meta({ maxItems: LIMITS.workloads })
      .optional()
      .describe('Workloads in their cooldown. They move only for a drain.'),
    avoidedNodes: z
      .array(NodeName)
      .meta({ maxItems: LIMITS.nodes })
      .optional()
      .describe('Nodes on which moves have failed. They are excluded, unless they are drained.'),
    keptNodes: z
      .array(NodeName)
      .meta({ maxItems: LIMITS.nodes })
      .optional()
      .describe('Nodes that cost plans leave alone, such as those that a person has uncordoned.'),
    frozenNodes: z
      .array(NodeName)
      .meta({ maxItems: LIMITS.nodes })
      .optional()
      .describe(
        "Those of `keptNodes` that only a disruption budget keeps. A person's request may empty them.",
      ),
    repairs: z
      .boolean()
      .optional()
      .describe(
        'Whether the agent repairs outdated moves within what an approval covers. Plans with such moves can then be approved.',
      ),
    waitsFor: AgentWait.optional(),
  })
  .meta({ id: 'AgentLimits', description: 'What the agent of a deployment allows its plans.' });
export type AgentLimits = z.infer<typeof AgentLimits>;

/** The options that bind the plans of others. Permissions are left out, because an approval policy would refuse them. */
export function limitsAmong({ typesPerGroup, ...options }: Options): Options {
  return {
    ...withRole(options, isLimiting),
    ...(typesPerGroup !== undefined && { typesPerGroup }),
  };
}

/** A person often plans during a NodePool's freeze for the time after it. The approved plan waits for that. */
export function withoutFreezes({ keptNodes, frozenNodes, ...limits }: AgentLimits): AgentLimits {
  return { ...limits, keptNodes: [...new Set(keptNodes).difference(new Set(frozenNodes))] };
}

/** The request's options, with those of the agent's limits that serve its goal. */
export function withinLimits(
  { snapshot, options: asked }: PlanRequest,
  { options = {}, recentlyMoved = [], avoidedNodes = [], keptNodes = [] }: AgentLimits,
): Options {
  const drained = new Set([
    ...evacuatedNodes(snapshot, asked.drain),
    ...evacuatedNodes(snapshot, asked.evacuate),
  ]);
  const leaving = new Set(
    snapshot.workloads.filter((workload) => !drained.isDisjointFrom(countsOf(workload))).map(workloadKey),
  );
  const paused = {
    nodes: [
      ...avoidedNodes.filter((name) => !drained.has(name)),
      ...(goalOf(asked) === 'save' ? keptNodes : []),
    ],
    workloads: recentlyMoved.filter((ref) => !leaving.has(refKey(ref))),
  };
  const serving = Object.entries(limitsAmong(withOutagesFor(goalOf(asked), options))).filter(([name]) =>
    serves(goalOf(asked), name),
  );
  const own: Options = { ...Object.fromEntries(serving), ...excluding(options.exclude, paused) };
  // Without a permission to restart, this limit would be a contradiction.
  if (!asked.allowRecreate && (asked.restarts ?? 'none') === 'none') delete own.maxDowntime;
  return overAgentOptions(
    withDrainedNames(snapshot, asked),
    withExistingNames(snapshot, withWholeOwners(snapshot, own)),
    snapshot,
  );
}

/**
 * The asked options take precedence, but cannot lift the agent's `include`, `exclude`, `keep` or limit on moves.
 * Only a drain lifts `keep`. A budget that they do not name stays the agent's.
 * @param snapshot needed to keep both sides' `include`
 */
export function overAgentOptions(asked: Options, own: Options, snapshot?: Snapshot): Options {
  const kept = [...new Set(own.keep?.nodes).union(new Set(asked.keep?.nodes))];
  const notIncluded =
    snapshot &&
    asked.include &&
    resolveExclusion(snapshot, withWholeOwners(snapshot, { include: own.include }));
  return {
    ...own,
    ...asked,
    ...(own.budgets && { budgets: { ...own.budgets, ...asked.budgets } }),
    ...excluding(asked.exclude, own.exclude, notIncluded),
    ...(own.keep && { keep: { nodes: kept.filter((name) => !asked.drain?.nodes.includes(name)) } }),
    ...(own.maxMoves !== undefined && { maxMoves: Math.min(own.maxMoves, asked.maxMoves ?? Infinity) }),
  };
}

/** The option that excludes all of these, if they name anything. */
export function excluding(...all: readonly Options['exclude'][]): Pick<Options, 'exclude'> {
  const lists = (['nodes', 'workloads', 'namespaces'] as const)
    .map((kind) => [kind, [...new Set(all.flatMap((each) => each?.[kind] ?? []))]] as const)
    .filter(([, names]) => names.length > 0);
  return lists.length > 0 ? { exclude: Object.fromEntries(lists) } : {};
}

/** The code of the pins that an agent adds for its policy, and for pods that it cannot move. */
export const AGENT_PIN = 'agent-policy';
