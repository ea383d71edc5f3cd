import { SPECIAL_KINDS } from '../../src/kubernetes/machines/machine-type.ts';
import { EMPTY_DIR_POLICIES } from '../../src/kubernetes/volumes/empty-dirs.ts';
import { UNPIN_VALUES } from '../../src/model/snapshot/assumptions.ts';
import { nameList } from '../../src/model/values/name-list.ts';
import type { Network } from '../../src/network/with-network.ts';
import type { ConversionSettings, RequestSettings } from '../../src/planning/request.ts';
import { type FlagValues, flagHelp, oneOf, switchFlag, valueFlag } from '../terminal/flags.ts';
import { USAGE_FLAGS } from './usage.ts';

export const CONNECTION_FLAGS = {
  kubeconfig: valueFlag('FILE', 'kubeconfig file'),
  context: valueFlag('NAME', 'kubeconfig context'),
} as const;

export const CLUSTER_FLAGS = {
  ...CONNECTION_FLAGS,
  objects: valueFlag('PATH', 'read a dump instead of the cluster'),
  prices: valueFlag('FILE', 'node prices as JSON, YAML or CSV; see `restow prices`'),
  opencost: valueFlag('URL', 'read missing prices from OpenCost'),
  prometheus: valueFlag(
    'URL',
    'read usage, missing prices, zone latency and traffic from Prometheus. Credentials: user:password@ in the URL, or RESTOW_PROMETHEUS_HEADERS[_FILE]',
  ),
  ...USAGE_FLAGS,
  network: valueFlag('FILE', 'latency, calls, paths and bandwidth, or a table of latencies'),
  'zone-latency': valueFlag('N', 'microseconds between unmeasured zones of one region'),
  'empty-dirs': valueFlag('POLICY', 'whether pods with an emptyDir move: by-owner (default), move or stay'),
  unpin: { ...valueFlag('A,B', `move pods despite these pins: ${UNPIN_VALUES.join(', ')}`), multiple: true },
  'cross-regions': switchFlag("let pods move to a cloud's region where their workload does not run"),
  offer: valueFlag('A,B', `for --catalog, also offer these types: ${SPECIAL_KINDS.join(', ')}`),
} as const;
export const CLUSTER_HELP = flagHelp(CLUSTER_FLAGS);

export type ClusterValues = FlagValues<typeof CLUSTER_FLAGS> & {
  readonly files?: readonly string[];
  readonly emptyConfig?: string;
  /** Whether a verdict on a plan depends on the dump, so that one which lacks pods is refused. */
  readonly needsPods?: boolean;
  /** The network that a saved plan carries. Its pairs of zones win over a table of regions. */
  readonly planned?: Network | undefined;
  readonly readText?: ((file: string) => string) | undefined;
};

/** @throws UsageError */
export function conversionOf({
  offer,
  unpin,
  'empty-dirs': emptyDirs,
  'cross-regions': crossRegions,
}: ClusterValues): ConversionSettings & Pick<RequestSettings, 'offer'> {
  return {
    ...(offer !== undefined && { offer: nameList(offer).map((kind) => oneOf('offer', kind, SPECIAL_KINDS)) }),
    ...(crossRegions && { crossRegions }),
    ...(unpin && {
      unpin: unpin.flatMap(nameList).map((pin) => oneOf('unpin', pin, UNPIN_VALUES)),
    }),
    ...(emptyDirs !== undefined && { emptyDirs: oneOf('empty-dirs', emptyDirs, EMPTY_DIR_POLICIES) }),
  };
}
