import { LATENCY_MODES, type Options } from '../../src/model/options.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { withBandwidth } from './bandwidth.ts';
import { drawnChoices } from './choices.ts';
import { drawnRestarts, withKindRules } from './kind-rules.ts';
import { withNodeRules } from './node-rules.ts';
import { withPaths, withRoutedHops } from './paths.ts';
import { withPodRules } from './pod-rules.ts';
import { PREFERENCE_PRICES, withPreferences } from './preferences.ts';
import { withSpreadRules } from './spread-rules.ts';
import { COMMUNICATION_PRICES, withTraffic } from './traffic.ts';

/** Every rule about nodes, pods and kinds of workloads, some of them left out so that not everything is stuck. */
export function mixedSnapshot(snapshot: Snapshot, seed: number): Snapshot {
  const nodes = seed % 4 === 0 ? withNodeRules(snapshot, seed) : snapshot;
  const kinds = seed % 3 === 0 ? withKindRules(nodes, seed) : nodes;
  const chained = seed % 8 > 4 ? withPaths(kinds, seed) : kinds;
  const paths = seed % 8 > 5 ? withRoutedHops(chained, seed) : chained;
  const pods = seed % 2 === 0 ? withPodRules(paths, seed) : paths;
  if (seed % 5 === 1) return withSpreadRules(pods, seed);
  if (seed % 5 === 2) return withTraffic(pods, seed);
  if (seed % 5 === 4) return withBandwidth(pods, seed);
  return seed % 5 === 3 ? withPreferences(pods, seed) : pods;
}

export function mixedOptions(snapshot: Snapshot, seed: number): Options {
  return {
    latencyIn: LATENCY_MODES[seed % LATENCY_MODES.length],
    objective: seed % 4 === 0 ? { kind: 'lexicographic' } : { kind: 'weighted' },
    keepSpread: seed % 7 < 4,
    ...(seed % 5 === 4 && { bandwidthHeadroom: 10 * (seed % 4) }),
    ...(seed % 3 === 0 && drawnRestarts(seed)),
    ...(seed % 9 === 0 && { maxDowntime: 2 }),
    ...(seed % 4 < 2 && drawnChoices(snapshot, seed)),
    ...(seed % 5 === 3 && { preferencePrice: PREFERENCE_PRICES[seed % PREFERENCE_PRICES.length] }),
    ...(seed % 5 === 2 && { communicationPrice: COMMUNICATION_PRICES[seed % COMMUNICATION_PRICES.length] }),
    savingCurve: seed % 10 < 2,
  };
}

/** Mostly the default of a dump, and sometimes one part of it, a scale-up or a scope. */
export function drawnReserve({ nodes }: Snapshot, seed: number): NonNullable<Options['reserve']> {
  const scope = nodes.filter((_, n) => n % 2 === 0).map(({ name }) => name);
  const parts = [{}, {}, { rollouts: false }, { nodeLoss: false }, { scaleUp: 50 }, { nodes: scope }];
  return { rollouts: true, nodeLoss: true, ...parts[(seed >> 1) % parts.length] };
}
