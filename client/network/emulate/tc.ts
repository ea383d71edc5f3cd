import { spawnSync } from 'node:child_process';
import { Failure } from '../../terminal/failure.ts';
import { HANDLE } from './rules.ts';

interface Qdisc {
  readonly kind: string;
  readonly handle: string;
  readonly root?: boolean;
}

function tc(args: readonly string[], rules: readonly string[] = []): string {
  const input = rules.map((rule) => `${rule}\n`).join('');
  const { status, stdout, stderr, error } = spawnSync('tc', args, {
    input,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  if (status === 0) return stdout;
  if (error && !stderr) throw new Failure(`emulation needs Linux and tc, from iproute2: ${error.message}`);
  if (stderr.includes('not permitted'))
    throw new Failure('changing an interface needs root or CAP_NET_ADMIN');
  const rule = rules[Number(/Command failed -:(\d+)/.exec(stderr)?.[1]) - 1] ?? args.join(' ');
  if (rule.includes(' netem ') && /kind is unknown|qdisc not found|No such file/.test(stderr))
    throw new Failure(
      'this kernel has no netem, which delays need. Run `modprobe sch_netem`, or emulate only bandwidth.',
    );
  throw new Failure(`tc ${rule}: ${stderr.trim()}`);
}

export function applyRules(rules: readonly string[]): void {
  tc(['-batch', '-'], rules);
}

function qdiscs(device: string): Qdisc[] {
  return JSON.parse(tc(['-json', 'qdisc', 'show', 'dev', device]));
}

export function isEmulated(device: string): boolean {
  return qdiscs(device).some(({ kind, handle, root }) => root && kind === 'htb' && handle === HANDLE);
}

/** The kernel's default qdiscs have handle 0, and return when the root is deleted. Ingress hooks are not touched. */
export function refuseForeignQdisc(device: string): void {
  const foreign = qdiscs(device).find(
    ({ kind, handle }) => handle !== '0:' && kind !== 'ingress' && kind !== 'clsact',
  );
  if (foreign)
    throw new Failure(
      `${device} has the qdisc ${foreign.kind} ${foreign.handle}, which Restow did not create and will not replace`,
    );
}

/** @returns whether there was an emulation */
export function removeRules(device: string): boolean {
  if (!isEmulated(device)) return false;
  try {
    applyRules([`qdisc del dev ${device} root handle ${HANDLE}`]);
  } catch (error) {
    // The watchdog or `clear` may have been faster.
    if (isEmulated(device)) throw error;
  }
  return true;
}
