import { recordAt } from '../../../src/input/record.ts';
import { inherited, withLeftOut } from '../../../src/model/options/inherit.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { ReportWarning } from '../../../src/planning/report/format.ts';
import { overridden } from '../../../src/planning/settings/combine.ts';
import { OPTION_FLAGS } from '../../../src/planning/settings/flags.ts';
import { withoutStaleNames } from '../../../src/planning/settings/stale-names.ts';
import { CLUSTER_FLAGS } from '../../cluster/flags.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { optionsOf } from '../../input/request-arguments.ts';
import type { Configured } from '../../input/settings-file.ts';
import { askedOptions } from '../../input/settings-file.ts';
import { PLANNER_FLAGS } from '../../planner/planner.ts';
import type { RequestBody } from '../../planner/types.ts';
import { Failure } from '../../terminal/failure.ts';
import { valueFlag } from '../../terminal/flags.ts';
import { OUTPUT_FLAGS } from '../../terminal/format.ts';
import { condensed, warner } from '../../terminal/layout.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const namespace = {
  ...valueFlag('NAME', 'move only workloads of this namespace (default: all)'),
  short: 'n',
};

export const ASK_FLAGS = {
  ...CLUSTER_FLAGS,
  ...PLANNER_FLAGS,
  ...OUTPUT_FLAGS,
  ...OPTION_FLAGS,
  namespace,
} as const;

type Values = Parameters<typeof optionsOf>[0] & Configured & { readonly namespace?: string | undefined };

/** The options of the settings file and of the flags. @throws UsageError */
export function chosenOptions(values: Values): Options {
  return overridden(values.configured ?? {}, askedOptions(values));
}

/** @throws UsageError or Failure */
export function requestBodyOf(values: Values, cluster: ClusterState): RequestBody {
  const standing = withoutStaleNames(
    { snapshot: cluster.snapshot, options: values.configured ?? {} },
    cluster.collected,
  );
  const chosen = chosenOptions({ ...values, configured: standing.options });
  const inFile = inherited(cluster.options ?? {}, chosen);
  const { snapshot } = withLeftOut(standing, inFile, values.standing);
  const options: Record<string, unknown> = overridden(inFile.kept, chosen);
  const { namespace } = values;
  if (namespace === undefined) return { snapshot, options };
  // The flag overrides the namespaces of a settings file.
  const { namespaces: _, ...included } = recordAt(options, 'include');
  if (Object.keys(included).length > 0 || values['include-namespaces'] !== undefined)
    throw new Failure('--namespace conflicts with --include-…', 2);
  return { snapshot, options: { ...options, include: { namespaces: [existing(snapshot, namespace)] } } };
}

function existing({ workloads }: Snapshot, namespace: string): string {
  if (!workloads.some((workload) => (workload.namespace ?? 'default') === namespace))
    throw new Failure(`no workloads found in namespace ${namespace}`);
  return namespace;
}

/** Prints the snapshot's warnings. */
export function sayWarnings(
  { warnings }: { readonly warnings: readonly ReportWarning[] },
  terminal: Terminal,
  isBrief = false,
): void {
  if (isBrief) for (const text of condensed(warnings)) warner(terminal)(text);
  else
    for (const message of condensed(warnings, Number.POSITIVE_INFINITY)) terminal.say(`Warning: ${message}`);
}
