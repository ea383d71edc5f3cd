import { parseArgs } from 'node:util';
import { bytedance, inLocations } from './bytedance.ts';
import { dlrm } from './dlrm.ts';
import { openb } from './openb.ts';
import { tianchi } from './tianchi.ts';
import type { Sample, Trace } from './trace.ts';

const TRACES: Record<string, (sample: Sample) => Trace> = {
  bytedance,
  'bytedance-zones': () => inLocations(bytedance(), 3, '0.01'),
  'bytedance-hosts': () => inLocations(bytedance(), 96, '0.01'),
  'bytedance-hosts-dear': () => inLocations(bytedance(), 96, '1'),
  tianchi,
  'tianchi-split': (sample) => tianchi(sample, 'split'),
  'tianchi-no-rules': (sample) => tianchi(sample, 'no-rules'),
  'tianchi-peaks': (sample) => tianchi(sample, 'peaks'),
  'dlrm-gpu': (sample) => dlrm(sample, 'HN'),
  'dlrm-gpu-spread': (sample) => dlrm(sample, 'HN', 500),
  'dlrm-cpu': (sample) => dlrm(sample, 'CN'),
  'openb-shared': openb,
};

/** @param input such as `tianchi --every 4 --offset 1 --dump` */
export function traceOf(input: string): { trace: Trace; isDump: boolean } {
  const { values, positionals } = parseArgs({
    args: input.split(' '),
    allowPositionals: true,
    options: {
      dump: { type: 'boolean', default: false },
      every: { type: 'string', default: '1' },
      offset: { type: 'string', default: '0' },
    },
  });
  const read = TRACES[positionals[0]];
  if (!read) throw new Error(`"${input}" must start with one of ${Object.keys(TRACES).join(', ')}`);
  const trace = read((items) => items.filter((_, i) => i % Number(values.every) === Number(values.offset)));
  return { trace, isDump: values.dump };
}
