import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The outside data beside the repository, or where RESTOW_SHARED says; it may be absent. */
export const OUTSIDE_DATA = join(
  process.env['RESTOW_SHARED'] ?? join(import.meta.dirname, '../../../shared'),
  'data',
);

const tianchi = (table: string): string =>
  `scheduling_preliminary_b_${table}_20180726.csv from data/preliminary_dataB_20180726.zip of github.com/konnase/tianchi`;
const alibaba = (path: string): string => `cluster-trace-gpu-${path} of github.com/alibaba/clusterdata`;

/** What belongs at each path. */
const SOURCES = {
  'production/bytedance-m3.json': 'dataset/M3.json of github.com/bytedance/research-cluster-dataset',
  'production/tianchi-apps.csv': tianchi('app_resources'),
  'production/tianchi-machines.csv': tianchi('machine_resources'),
  'production/tianchi-instances.csv': tianchi('instance_deploy'),
  'production/tianchi-interference.csv': tianchi('app_interference'),
  'production/dlrm.csv': alibaba('v2025/disaggregated_DLRM_trace.csv'),
  'alibaba/openb_node_list_all_node.csv': alibaba('v2023/csv/openb_node_list_all_node.csv'),
  'alibaba/openb_pod_list_default.csv': alibaba('v2023/csv/openb_pod_list_default.csv'),
  alibaba: `openb_node_list_all_node.csv and openb_pod_list_default.csv from ${alibaba('v2023/csv')}`,
  repricing: 'the seven price tables that bench/methods.md lists',
  roadef2012: 'model_a1_N.txt and assignment_a1_N.txt, for N from 1 to 5, of the ROADEF/EURO challenge 2012',
  'packing/monaci': "the .txt files of Monaci's instances for variable-size bin packing",
  usage:
    'August 2013 of the trace GWA-T-12 Rnd from the Grid Workloads Archive, as the tables bitbrains-vms.csv, bitbrains-cpu.csv.gz and bitbrains-memory.csv.gz that bench/right-sizing.ts reads',
  apps: 'NAME.json for each application that bench/call-offers/public-apps.ts names, with the services and calls of its manifests',
  'pricing/instance_prices.json':
    "Azure's sizes and hourly prices by region, in the form that bench/call-offers/public-apps.ts reads",
  'latency/region_latency.json':
    "the round trips between Azure's regions, in the form that bench/call-offers/public-apps.ts reads",
  'snapshots/idynamics_socialnetwork.json':
    'the cluster in mainController_test.ipynb and output_policy4_scheduler.log of github.com/Cloudslab/iDynamics, transcribed as bench/network/social-network.ts describes',
};

export type OutsideFile = keyof typeof SOURCES;

/** Says what to download, and where to put it. */
export function missingData(file: OutsideFile): string {
  return `Skipped: ${join(OUTSIDE_DATA, file)} must hold ${SOURCES[file]}. Set RESTOW_SHARED to read $RESTOW_SHARED/data instead.`;
}

/** Ends a benchmark that lacks any of these files, and names each one. */
export function requireData(...files: OutsideFile[]): void {
  const missing = files.filter(
    (file) => ![file, `${file}.gz`].some((name) => existsSync(join(OUTSIDE_DATA, name))),
  );
  if (missing.length === 0) return;
  console.log(missing.map(missingData).join('\n'));
  process.exit(0);
}
