/** The flags of `restow plan`, grouped by the question that they answer. */
import { flagHelp } from '../../terminal/flags.ts';
import { PLAN_FLAGS } from './arguments.ts';

const FLAGS = {
  ...PLAN_FLAGS,
  output: {
    ...PLAN_FLAGS.output,
    description: 'table (default), wide, json or yaml for the plan; report, html, markdown or patches',
  },
};

const GROUPS: Readonly<Record<string, string>> = {
  'What to plan (default: the lowest bill)':
    'evacuate drain rebalance repair make-room add add-namespace accept-uncounted target',
  Input: 'config kubeconfig context objects prices opencost prometheus usage usage-window usage-selector',
  'Calls and latency':
    'network zone-latency keep-latency latency-floor latency-in communication-price hold-locations bandwidth-headroom',
  'Which nodes and pods may change': `namespace include-nodes include-workloads include-namespaces
    exclude-nodes exclude-workloads exclude-namespaces keep pool emptied ignore-priority-below`,
  'Save more, at a risk':
    'restarts allow-recreate unpin empty-dirs cross-regions local-routing no-traffic-guess right-size pack allow-majority allow-overload keep-room ignore-pending',
  'New nodes': 'catalog spot arm offer types-per-group openable',
  'Room and spread to keep':
    'growth reserve reserve-nodes headroom gpu-headroom keep-spread spread-level spread-exceptions keep-zone-balance preference-price',
  'Limits on disruption': `max-moves max-slots max-downtime nodes-per-slot replicas-per-slot workload-per-slot
    minimum-saving alpha lexicographic`,
  Search: 'strategy time-limit work-limit gap from service anonymize',
  Output: 'output json out steps saving-curve explain empty explain-limit detailed-exitcode',
};

const COMMON = `evacuate rebalance config context prices network keep-latency namespace restarts allow-recreate
  catalog max-moves strategy output out`;

function helpFor(names: string): string {
  return flagHelp(
    Object.fromEntries(names.split(/\s+/).map((name) => [name, FLAGS[name as keyof typeof FLAGS]])),
  );
}

export const ALL_FLAGS_HELP: string = Object.entries(GROUPS)
  .map(([heading, names]) => `${heading}:\n${helpFor(names)}`)
  .join('\n\n');

export const COMMON_FLAGS_HELP: string = helpFor(COMMON);
