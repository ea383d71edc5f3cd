/**
 * The main controls of the Pod Security Standards. A namespace's level applies to new pods only.
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/
 */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

const SAFE_SYSCTL =
  /^(kernel\.shm_rmid_forced|net\.ipv4\.(ip_local_(port_range|reserved_ports)|ip_unprivileged_port_start|ping_group_range|tcp_(syncookies|fin_timeout|[rw]mem|keepalive_(time|intvl|probes))))$/;
const BASELINE_CAPABILITY =
  /^(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/;

export function containersIn(spec: JsonRecord): JsonRecord[] {
  return [...recordsIn(spec['containers']), ...recordsIn(spec['initContainers'])];
}

/** Each container's security context, over that of the pod. */
export function securityContexts(spec: JsonRecord): JsonRecord[] {
  return containersIn(spec).map((each) => ({
    ...recordAt(spec, 'securityContext'),
    ...recordAt(each, 'securityContext'),
  }));
}

export function hasUnsafeSysctl(spec: JsonRecord): boolean {
  return recordsIn(recordAt(spec, 'securityContext')['sysctls']).some(
    ({ name }) => !SAFE_SYSCTL.test(String(name).replaceAll('/', '.')),
  );
}

export function violatesLevel(spec: JsonRecord, level: string | undefined): boolean {
  if (level === undefined || level === 'privileged') return false;
  const contexts = securityContexts(spec);
  return (
    ['hostNetwork', 'hostPID', 'hostIPC'].some((key) => spec[key] === true) ||
    recordsIn(spec['volumes']).some(({ hostPath }) => hostPath) ||
    containersIn(spec).some(({ ports }) => recordsIn(ports).some(({ hostPort }) => hostPort)) ||
    hasUnsafeSysctl(spec) ||
    !contexts.every(isBaseline) ||
    (level === 'restricted' && !contexts.every((context) => isRestricted(context, spec)))
  );
}

function capabilities(context: JsonRecord, list: 'add' | 'drop'): string[] {
  return [recordAt(context, 'capabilities')[list] ?? []].flat().map(String);
}

function isBaseline(context: JsonRecord): boolean {
  return (
    context['privileged'] !== true &&
    ['seccompProfile', 'appArmorProfile'].every((key) => recordAt(context, key)['type'] !== 'Unconfined') &&
    capabilities(context, 'add').every((name) => BASELINE_CAPABILITY.test(name))
  );
}

function isRestricted(context: JsonRecord, spec: JsonRecord): boolean {
  const isNonRoot =
    spec['hostUsers'] === false || (context['runAsNonRoot'] === true && context['runAsUser'] !== 0);
  const isConfined =
    context['allowPrivilegeEscalation'] === false &&
    recordAt(context, 'seccompProfile')['type'] !== undefined &&
    capabilities(context, 'drop').includes('ALL') &&
    capabilities(context, 'add').every((name) => name === 'NET_BIND_SERVICE');
  return isNonRoot && (isConfined || recordAt(spec, 'os')['name'] === 'windows');
}
