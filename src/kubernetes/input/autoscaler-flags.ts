/** The node groups that Cluster Autoscaler's command line states. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

const NODES_FLAG = /(?:^|\s)--nodes[= ](\d{1,6}):\d{1,6}:(\S{1,300})/g;

function isAutoscaler({ image, name }: JsonRecord): boolean {
  return /cluster-autoscaler(?![\w-]*(operator|exporter))/.test(`${image} ${name}`);
}

/** Its `--nodes` flags alone, to keep as a container's `args`. Other flags may hold secrets. */
export function nodesFlags(container: JsonRecord): string[] {
  if (!isAutoscaler(container)) return [];
  const line = [container['command'], container['args']].flat().join(' ');
  return Array.from(line.matchAll(NODES_FLAG), ([flag]) => flag.trim());
}

/** @returns undefined if none of the pods runs Cluster Autoscaler */
export function groupsInFlags(pods: readonly unknown[]): { name: string; minimum: number }[] | undefined {
  const containers = pods.flatMap((pod) =>
    recordsIn(recordAt(pod, 'spec')['containers']).filter(isAutoscaler),
  );
  if (containers.length === 0) return undefined;
  const flags = containers.flatMap(nodesFlags).join(' ').matchAll(NODES_FLAG);
  const minimums = new Map(Array.from(flags, ([, minimum, name]) => [name, Number(minimum)]));
  return Array.from(minimums, ([name, minimum]) => ({ name, minimum }));
}
