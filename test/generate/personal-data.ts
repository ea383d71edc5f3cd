import type { Snapshot } from '../../src/model/snapshot.ts';

export const PERSONAL = { matchLabels: { data: 'personal' } };

/** Two workloads with personal data in two zones of Frankfurt, and a cheaper node in Virginia. */
export function personalData(compliance?: Snapshot['compliance']): Snapshot {
  const node = (name: string, location: string, pricePerHour: number, cpu: number) => ({
    name,
    location,
    pricePerHour,
    allocatable: { cpu },
  });
  const labels = PERSONAL.matchLabels;
  return {
    nodes: [
      node('eu-1', 'eu-central-1a', 0.46, 8),
      node('eu-2', 'eu-central-1b', 0.46, 8),
      node('us-1', 'us-east-1a', 0.3, 16),
    ],
    workloads: [
      { name: 'profiles', labels, requests: { cpu: 2 }, replicas: { 'eu-1': 1 } },
      { name: 'orders', labels, requests: { cpu: 2 }, replicas: { 'eu-2': 1 } },
      { name: 'batch', requests: { cpu: 2 }, replicas: { 'us-1': 1 } },
    ],
    ...(compliance && { compliance }),
  };
}
