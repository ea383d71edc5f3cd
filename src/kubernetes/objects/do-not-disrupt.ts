import type { Pod } from 'kubernetes-types/core/v1';
import { recordAt, recordsIn } from '../../input/record.ts';
import { parseTimestamp } from '../../model/values/timestamp.ts';
import { DO_NOT_DISRUPT } from '../input/annotations.ts';
import { parseDuration } from '../input/duration.ts';

/** Karpenter's annotation is "true", or a duration from the pod's start. A duration holds unless it is known to be over. */
export function isDoNotDisrupt({ metadata, status }: Pod, nowMs: number): boolean {
  return DO_NOT_DISRUPT.some((key) => {
    const value = metadata?.annotations?.[key];
    const duration = typeof value === 'string' ? parseDuration(value) : undefined;
    return duration === undefined
      ? value === 'true'
      : !(parseTimestamp(status?.startTime) + duration <= nowMs);
  });
}

/** The latest node heartbeat or pod start: the dump is at least this recent, whatever the clock says. */
export function latestTime(nodes: readonly unknown[], pods: readonly unknown[]): number {
  const times = [
    ...nodes.flatMap((node) =>
      recordsIn(recordAt(node, 'status')['conditions']).map((each) => each['lastHeartbeatTime']),
    ),
    ...pods.map((pod) => recordAt(pod, 'status')['startTime']),
  ];
  return times.reduce<number>((latest, time) => Math.max(latest, parseTimestamp(time) || 0), 0);
}
