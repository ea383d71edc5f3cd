/** Turns the text of `kubectl top pods` into the metrics API's PodMetrics. */
import { ReadError } from '../../input/read-error.ts';
import type { JsonRecord } from '../../input/record.ts';
import { parseQuantity } from '../../model/quantity.ts';

/** With or without `--all-namespaces` and `--containers`. */
export const TOP_HEADER = /^(NAMESPACE\s+)?(POD\s+)?NAME\s+CPU\(cores\)\s+MEMORY\(bytes\)/;

/** Each header starts another sample, as when the command is repeated in a loop. @throws ReadError */
export function metricsOfTop(text: string): JsonRecord {
  const pods = new Map<string, { metadata: JsonRecord; timestamp: string; containers: JsonRecord[] }>();
  let columns: string[] = [];
  let sample = 0;
  for (const [i, line] of text.split(/\r\n?|\n/).entries()) {
    const cells = line.trim().split(/\s+/);
    if (TOP_HEADER.test(line.trim())) [columns, sample] = [cells, sample + 1];
    else if (cells[0] !== '' && !/\bkubectl /.test(line)) {
      const cell = (title: string): string | undefined => cells[columns.indexOf(title)];
      const [namespace, name] = [cell('NAMESPACE'), cell('POD') ?? cell('NAME')];
      const usage = { cpu: cell('CPU(cores)'), memory: cell('MEMORY(bytes)') };
      if (
        cells.length !== columns.length ||
        Object.values(usage).some((each) => parseQuantity(each ?? '') === null)
      )
        throw new ReadError(`line ${i + 1}: expected the columns ${columns.join(', ').slice(0, 200)}`);
      const key = `${sample} ${namespace}/${name}`;
      const pod = pods.get(key) ?? { metadata: { namespace, name }, timestamp: `${sample}`, containers: [] };
      pods.set(key, pod);
      pod.containers.push({ ...(cell('POD') && { name: cell('NAME') }), usage });
    }
  }
  return { apiVersion: 'metrics.k8s.io/v1beta1', kind: 'PodMetricsList', items: [...pods.values()] };
}
