import { exec } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { commandEnv } from '../../cluster/command-env.ts';
import type { Connection } from '../../cluster/kube.ts';
import { query } from '../../cluster/prometheus.ts';
import { Failure } from '../../terminal/failure.ts';
import type { RunPolicy } from '../run-policy/run-policy.ts';

const COMMAND_MS = 600_000;

/**
 * Runs the health command, then the health query.
 * @param variables added to the command's environment
 * @returns why a check failed; undefined when both pass
 */
export async function healthFailure(
  { health, healthQuery }: RunPolicy,
  variables: Readonly<Record<string, string>>,
  connection: Connection = {},
): Promise<string | undefined> {
  const refused = health === undefined ? undefined : await askCommand(health, variables, connection);
  return refused ?? (healthQuery && (await askPrometheus(healthQuery)));
}

async function askCommand(
  command: string,
  variables: Readonly<Record<string, string>>,
  connection: Connection,
): Promise<string | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'restow-health-'));
  try {
    const env = { ...process.env, ...commandEnv(connection, folder), ...variables };
    await promisify(exec)(command, { env, timeout: COMMAND_MS });
    return undefined;
  } catch (error) {
    const { code, killed, stdout = '', stderr = '' } = error as Partial<Failed>;
    const how = killed ? `timed out after ${COMMAND_MS / 1000} s` : `exited with code ${code}`;
    const last = `${stdout}\n${stderr}`.trim().split('\n').at(-1);
    return `the health command ${how}${last ? `: ${last}` : ''}`;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

interface Failed {
  code: number | string;
  killed: boolean;
  stdout: string;
  stderr: string;
}

interface Answer {
  /** Thanos marks partial data with warnings, VictoriaMetrics with `isPartial`. */
  warnings?: string[];
  isPartial?: boolean;
  data?: { resultType: string; result: { metric: Record<string, string>; value: [number, string] }[] };
}

async function askPrometheus(asked: NonNullable<RunPolicy['healthQuery']>): Promise<string | undefined> {
  try {
    return queryFailure((await query(asked.prometheus, asked.query)) as Answer);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return `the health query failed: ${error.message}`;
  }
}

/** A result is healthy if it is complete, not empty, and has no zero or NaN. @returns why it is not */
export function queryFailure({ data, warnings, isPartial }: Answer): string | undefined {
  if (warnings?.length || isPartial)
    return `the health query's result may be partial: ${warnings?.join('; ') ?? 'isPartial'}`;
  if (data?.resultType !== 'vector')
    return `the health query returned a ${data?.resultType}, not an instant vector`;
  if (data.result.length === 0) return 'the health query returned no data';
  const bad = data.result.find(({ value: [, value] }) => value === 'NaN' || Number(value) === 0);
  if (bad === undefined) return undefined;
  const labels = Object.entries(bad.metric).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `the health query's result is ${bad.value[1]}${labels.length > 0 ? ` for {${labels.join(', ')}}` : ''}`;
}
