import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The policy that the agent guide's command for automatic mode sets beside an autoscaler, with its consent to restarts. */
export function guidedPolicy(
  autoscaler: 'karpenter' | 'cluster-autoscaler',
): Record<string, string | number> {
  const guide = readFileSync(join(import.meta.dirname, '../../../docs/guides/agent.md'), 'utf8');
  const command = /## Automatic mode.*?```sh\n(.*?)```/s.exec(guide)?.[1] ?? '';
  const own = autoscaler === 'karpenter' ? command : command.replace(/karpenter\.enabled.*/s, '');
  return Object.fromEntries(
    Array.from(`${own} policy.restarts=evictable`.matchAll(/policy\.(\w+)=([^,\s]+)/g), ([, key, value]) => [
      key,
      /^\d+$/.test(value) ? Number(value) : value,
    ]),
  );
}
