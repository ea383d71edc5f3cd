/** Which Services select a pod. */
import { type JsonRecord, recordAt } from './record.ts';

function labelKey(object: unknown, label: readonly unknown[] | undefined): string {
  return JSON.stringify([recordAt(object, 'metadata')['namespace'] ?? 'default', label]);
}

/** A Service without a selector selects no pod. */
export function selects(service: unknown, pod: unknown): boolean {
  const selector = Object.entries(recordAt(service, 'spec', 'selector'));
  const labels = recordAt(pod, 'metadata', 'labels');
  return (
    selector.length > 0 &&
    labelKey(service, []) === labelKey(pod, []) &&
    selector.every(([key, value]) => labels[key] === value)
  );
}

export function servicesByPod(services: readonly JsonRecord[]): (pod: unknown) => JsonRecord[] {
  const byLabel = Map.groupBy(services, (service) =>
    labelKey(service, Object.entries(recordAt(service, 'spec', 'selector'))[0]),
  );
  return (pod) =>
    Object.entries(recordAt(pod, 'metadata', 'labels'))
      .flatMap((label) => byLabel.get(labelKey(pod, label)) ?? [])
      .filter((service) => selects(service, pod));
}
