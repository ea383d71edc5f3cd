/** What the command, the page and the agent call a setting. Every sentence that names one asks here. */
import type { Report } from './format.ts';
import { LABELS, roomLabel } from './setting-labels.ts';

export type Reader = NonNullable<Report['reader']>;

function labelled(name: keyof typeof LABELS, value?: string): string {
  return `"${LABELS[name]}${value ? `: ${value}` : ''}"`;
}

/** By flag: its control on the page, and its key in the agent's config. `$` is the flag's value. */
const SETTINGS: Readonly<Record<string, Record<Reader, string>>> = {
  '--allow-majority': { page: labelled('keepMajority', 'off'), agent: 'planning.keepMajority: false' },
  '--allow-overload': { page: labelled('keepLoad', 'off'), agent: 'planning.keepLoad: false' },
  '--allow-recreate': { page: labelled('allowRecreate'), agent: 'policy.allowRecreate: true' },
  '--alpha': { page: labelled('objective'), agent: 'planning.alpha' },
  '--alpha $': { page: '"Lowest cost"', agent: 'planning.alpha: $' },
  '--arm': { page: labelled('arm'), agent: 'planning.arm: true' },
  '--catalog': { page: labelled('catalog'), agent: 'catalog: true' },
  '--catalog FILE': { page: 'a file with "catalog" in its name', agent: 'prices' },
  '--communication-price $': {
    page: labelled('communicationPrice', '$'),
    agent: 'planning.communicationPrice: $',
  },
  '--cross-regions': { page: labelled('crossRegions'), agent: 'planning.crossRegions: true' },
  '--headroom': { page: labelled('headroom'), agent: 'planning.headroom' },
  '--hold-locations': { page: labelled('holdLocations'), agent: 'planning.holdLocations: true' },
  '--ignore-pending': { page: labelled('keepRoom', 'off'), agent: 'planning.keepRoom: false' },
  '--ignore-priority-below $': {
    page: labelled('ignorePriorityBelow', '$'),
    agent: 'planning.ignorePriorityBelow: $',
  },
  '--keep $': { page: labelled('keep', '$'), agent: 'planning.keep: [$]' },
  '--keep': { page: labelled('keep'), agent: 'planning.keep' },
  '--keep-latency': { page: labelled('keepLatency'), agent: 'planning.keepLatency: true' },
  '--latency-floor $': { page: 'a latency floor of $ µs', agent: 'planning.latencyFloorMicroseconds: $' },
  '--latency-in $': { page: labelled('latencyIn', '$'), agent: 'planning.latencyIn: $' },
  '--make-room': { page: labelled('makeRoom'), agent: 'policy.makeRoom: true' },
  '--no-traffic-guess': { page: labelled('guessTraffic', 'off'), agent: 'planning.guessTraffic: false' },
  '--open': { page: 'see the help of restow apply', agent: 'karpenter.enabled' },
  '--pack': { page: labelled('keepSpread', 'off'), agent: 'planning.keepSpread: false' },
  '--preference-price': { page: labelled('preferencePrice'), agent: 'planning.preferencePrice' },
  '--preference-price $': { page: labelled('preferencePrice', '$'), agent: 'planning.preferencePrice: $' },
  '--prometheus URL': { page: 'Prometheus, through the command', agent: 'prometheus' },
  '--rebalance': { page: 'the goal "Rebalance"', agent: 'policy.rebalance: true' },
  '--reserve $': { page: labelled('reserve', 'with a scale-up'), agent: 'policy.reserve.scaleUp' },
  '--repair': { page: labelled('repair'), agent: 'restow plan --repair' },
  '--reserve no-zone-loss': {
    page: `"${roomLabel('zone')}: off"`,
    agent: 'policy.reserve.zoneLoss: false',
  },
  '--reserve none': { page: labelled('reserve', 'none'), agent: 'policy.reserve: none' },
  // Both make room for rollouts by themselves.
  '--reserve rollouts': { page: '', agent: '' },
  '--restarts $': { page: '"Restart replicated workloads"', agent: 'policy.restarts: $' },
  '--restarts evictable': {
    page: '"Also those with scratch data or an operator"',
    agent: 'policy.restarts: evictable',
  },
  '--local-routing': { page: labelled('localRouting'), agent: 'the patches of the Services' },
  '--right-size': { page: labelled('rightSize'), agent: 'the patches' },
  '--spread-level $': { page: labelled('spreadLevel', '$'), agent: 'planning.spreadLevel: $' },
  '--spot': { page: labelled('spot'), agent: 'planning.spot: true' },
  '--strategy $': { page: 'the strategy $', agent: 'planning.strategy: $' },
  '--types-per-group $': { page: labelled('typesPerGroup', '$'), agent: 'planning.typesPerGroup: $' },
  '--unpin $': { page: '"Unpin $"', agent: 'planning.unpin: [$]' },
  '--work-limit': { page: labelled('workLimit'), agent: 'policy.workLimit' },
  '-o patches': { page: '"Requests to lower"', agent: 'restow plan -o patches' },
};

/** The reader's names for these arguments of `restow plan`. Without a reader, they are the arguments themselves. */
export function settingNames(reader: Reader | undefined, ...words: readonly string[]): string {
  if (!reader) return words.join(' ');
  return words
    .flatMap((flag, i) => {
      if (!flag.startsWith('-')) return [];
      const value = words[i + 1]?.startsWith('-') ? undefined : words[i + 1];
      if (value === undefined) return SETTINGS[flag]?.[reader] ?? flag;
      const names = SETTINGS[`${flag} ${value}`] ?? SETTINGS[`${flag} $`];
      return names?.[reader].replace('$', () => value) ?? `${flag} ${value}`;
    })
    .filter(Boolean)
    .join(', ');
}
