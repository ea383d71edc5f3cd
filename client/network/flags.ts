import { switchFlag, valueFlag } from '../terminal/flags.ts';
import { PROBE_PORT } from './probe/protocol.ts';

const port = valueFlag('N', `the probes' TCP and UDP port (${PROBE_PORT}); iperf3 uses the next one`);
const node = valueFlag('NAME', 'the name of this node');

export const MEASURE_FLAGS = {
  bandwidth: switchFlag('also measure bandwidth, which saturates each tested link'),
  seconds: valueFlag('N', 'length of a bandwidth test (2)'),
  by: valueFlag('PLACE', 'report latency by zone (default) or node'),
  'max-pairs': valueFlag('N', 'sample by zone above N pairs (1000; 100 for bandwidth)'),
  concurrency: valueFlag('N', 'pairs measured at once (8)'),
  format: valueFlag('FORMAT', 'json (default) or prometheus'),
  out: valueFlag('FILE', 'replace this file atomically instead of printing'),
  every: valueFlag('DURATION', 'repeat until stopped'),
  nodes: valueFlag('FILE', 'a list of probe hosts, instead of the cluster'),
  direct: switchFlag('connect to pod IPs instead of the API server proxy'),
  port,
  kubeconfig: valueFlag('FILE', 'kubeconfig file'),
  context: valueFlag('NAME', 'kubeconfig context'),
} as const;

export const PROBE_FLAGS = {
  node,
  address: valueFlag('IP', 'the address to listen on'),
  peers: valueFlag('A,B', 'the other probes: IP addresses or fully qualified DNS names'),
  port,
} as const;

export const INTERFACE_FLAGS = { interface: valueFlag('NAME', 'the network interface') } as const;

export const EMULATE_FLAGS = {
  ...INTERFACE_FLAGS,
  node,
  nodes: valueFlag('FILE', "the nodes' addresses, if the matrix has none"),
  for: valueFlag('DURATION', 'restore the interface after this time (10m after the last phase starts)'),
  'dry-run': switchFlag('print the tc commands and change nothing'),
  yes: switchFlag('do not ask for confirmation'),
} as const;
