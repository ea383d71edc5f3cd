/** Reads the flags that `restow drain` shares with `kubectl drain`. */
import { parseDuration } from '../../src/kubernetes/input/duration.ts';
import type { Evacuate } from '../../src/model/options/node-choice.ts';
import { evacuationOf, SELECTOR_PREFIX } from '../../src/planning/settings/node-selection.ts';
import { UnexpectedText } from '../../src/planning/settings/text.ts';
import type { DrainPolicy } from '../execute/objects/drain-policy.ts';
import { type Flags, type FlagValues, switchFlag, UsageError, valueFlag } from '../terminal/flags.ts';
import { secondsOf } from '../terminal/seconds.ts';

export const DRAIN_FLAGS = {
  'evict-rest': switchFlag('evict the pods that cannot move, within their disruption budgets'),
  force: switchFlag('also evict pods that would not come back; implies --evict-rest'),
  'delete-emptydir-data': switchFlag('also move or evict pods that have an emptyDir, whose data is lost'),
  selector: {
    ...valueFlag('SELECTOR', "drain the nodes that match, such as 'pool=blue,zone in (a,b),!gpu'"),
    short: 'l',
  },
  'pod-selector': valueFlag('SELECTOR', 'drain only the pods that match'),
  timeout: valueFlag('DURATION', 'pause after this time, such as 30m (default: never)'),
  'grace-period': valueFlag('S', "seconds for each pod to stop, at least 1 (default: the pod's own)"),
  'skip-wait-for-delete-timeout': valueFlag(
    'S',
    'ignore pods whose deletion is overdue by this many seconds',
  ),
  yes: { ...switchFlag('skip the confirmation prompt'), short: 'y' },
} as const;

/** These change nothing here, or are refused. */
export const OTHER_KUBECTL_FLAGS = {
  'ignore-daemonsets': { type: 'boolean' },
  namespace: { type: 'string', short: 'n' },
  v: { type: 'string', short: 'v' },
  'chunk-size': { type: 'string' },
  'request-timeout': { type: 'string' },
  'disable-eviction': { type: 'boolean' },
} as const;

/** Rewrites `--force=true` and `--force=false`, in every spelling of Go's `ParseBool`. */
export function withPlainSwitches(argv: readonly string[], flags: Flags): string[] {
  return argv.flatMap((arg) => {
    const [, name, value] = /^--([\w-]+)=(.*)$/s.exec(arg) ?? [];
    if (flags[name]?.type !== 'boolean') return arg;
    if (/^(1|t|true)$/i.test(value)) return `--${name}`;
    if (/^(0|f|false)$/i.test(value)) return [];
    throw new UsageError(`--${name} must be true or false, not ${value}`);
  });
}

/** As in kubectl, a negative number stands for the default. */
const SIGNED = /^[-+]?\d{1,9}$/;

export function policyOf(values: FlagValues<typeof DRAIN_FLAGS & typeof OTHER_KUBECTL_FLAGS>): DrainPolicy {
  if (values['disable-eviction'])
    throw new UsageError(
      '--disable-eviction is not supported, because deleting pods would bypass their disruption budgets',
    );
  const grace = secondsOf('--grace-period', values['grace-period'], SIGNED) ?? -1;
  const skipWait =
    secondsOf('--skip-wait-for-delete-timeout', values['skip-wait-for-delete-timeout'], SIGNED) ?? -1;
  return {
    evictsRest: values['evict-rest'] || values.force,
    evictsBarePods: values.force,
    deletesEmptyDirs: values['delete-emptydir-data'],
    keepsEmptyDirs: !values['delete-emptydir-data'],
    gracePeriodSeconds: grace < 0 ? undefined : Math.max(1, grace),
    skipWaitSeconds: skipWait > 0 ? skipWait : undefined,
    podSelector: values['pod-selector'] ? podSelectorOf(values['pod-selector']) : undefined,
  };
}

function podSelectorOf(text: string): Evacuate {
  try {
    return evacuationOf(SELECTOR_PREFIX + text);
  } catch (error) {
    if (!(error instanceof UnexpectedText)) throw error;
    throw new UsageError(`--pod-selector must be a label selector such as app!=backup, not ${text}`);
  }
}

export function selectionOf(names: readonly string[], selector: string | undefined): string {
  if (names.length > 0 === (selector !== undefined))
    throw new UsageError('name the nodes, or select them with -l');
  if (selector !== undefined) return SELECTOR_PREFIX + selector;
  if (/[=!(:]/.test(names.join())) throw new UsageError('select nodes by their labels with -l KEY=VALUE');
  return names.map((name) => name.replace(/^nodes?\//, '')).join();
}

export function timeoutOf(text = '0'): number {
  const milliseconds = text === '0' ? 0 : parseDuration(text);
  if (milliseconds === undefined)
    throw new UsageError(`--timeout must be a duration such as 30m, not ${text}`);
  return milliseconds;
}
