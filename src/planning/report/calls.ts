/** What a plan does to the application's calls, in words. */
import { inMilliseconds, milliseconds, type NumberChange } from '../../model/plan/network.ts';
import type { Plan } from '../../model/plan.ts';

/** The policies optimize for calls, not for the bill. */
const AIMS = new Map([
  ['call-graph-aware', 'less traffic between nodes'],
  ['latency-aware', 'shorter round trips'],
  ['bandwidth-aware', 'heavy traffic on fast links'],
  ['hybrid', 'fewer bytes in flight'],
]);

export function policyAim({ options }: Plan): string | undefined {
  return AIMS.get(options.strategy);
}

function changeOf({ before, after }: NumberChange, show: (value: number) => string): string {
  return [...new Set([before, after].map(show))].join(' → ');
}

/** In milliseconds, such as `45 → 0.5`. */
export function roundTripText({ network }: Plan): string | undefined {
  return network?.meanRoundTripMicroseconds && changeOf(network.meanRoundTripMicroseconds, inMilliseconds);
}

/** The shares of traffic between regions and zones, or else between locations, such as `67 → 40`. */
export function crossings({ network }: Plan): { areas: string; percent: string }[] {
  const { crossRegionPercent: regions, crossZonePercent: zones, crossLocationPercent } = network ?? {};
  return Object.entries({
    regions,
    // Where each region has one zone, the share would stand twice.
    zones: zones?.before === regions?.before && zones?.after === regions?.after ? undefined : zones,
    locations: regions || zones ? undefined : crossLocationPercent,
  }).flatMap(([areas, share]) =>
    share
      ? { areas, percent: changeOf(share, (value) => String(value < 1 ? value : Math.round(value))) }
      : [],
  );
}

export function callsText(plan: Plan): string {
  const [trip, shares] = [
    roundTripText(plan),
    crossings(plan).map(({ areas, percent }) => `between ${areas} ${percent} %`),
  ];
  return [trip && `mean round trip ${trip} ms`, shares.length > 0 && `traffic ${shares.join(', ')}`]
    .filter(Boolean)
    .join('; ');
}

/** The slower calls, unless a warning names them. */
export function slowerText({ network, slowsCalls }: Plan): string {
  const [worst, ...others] = network?.slower ?? [];
  if (!worst || slowsCalls) return '';
  const rest = others.length > 0 ? `, and ${others.length} more` : '';
  return `${worst.from} -> ${worst.to} from ${milliseconds(worst.before)} to ${milliseconds(worst.after)}${rest}`;
}
