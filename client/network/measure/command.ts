import { accessSync, constants, lstatSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kube } from '../../cluster/kube.ts';
import { readDocument } from '../../input/files.ts';
import { Failure } from '../../terminal/failure.ts';
import { oneOf, UsageError } from '../../terminal/flags.ts';
import { warner } from '../../terminal/layout.ts';
import { untilStopped } from '../../terminal/stopped.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { countUpTo, duration, onlyFlags } from '../arguments.ts';
import { MEASURE_FLAGS } from '../flags.ts';
import { readHosts } from '../inventory.ts';
import { exposition, type Sample } from '../metrics.ts';
import { MAX_TEST_SECONDS, PROBE_PORT, probeToken } from '../probe/protocol.ts';
import { type CollectOptions, collectSamples } from './collector.ts';
import { chartToken, discoverProbes } from './discovery.ts';
import { directPost, type Target } from './probe-client.ts';
import { failuresOf, networkOf } from './report.ts';

export async function measure(argv: readonly string[], terminal: Terminal): Promise<0> {
  const values = onlyFlags(argv, MEASURE_FLAGS);
  const by = oneOf('by', values.by, ['zone', 'node']);
  const format = oneOf('format', values.format, ['json', 'prometheus']);
  const every = values.every === undefined ? undefined : duration('every', values.every);
  const port = countUpTo(65_534, 'port', values.port) ?? PROBE_PORT;
  const limits = {
    concurrency: countUpTo(256, 'concurrency', values.concurrency),
    maxPairs: countUpTo(100_000, 'max-pairs', values['max-pairs']),
    seconds: countUpTo(MAX_TEST_SECONDS, 'seconds', values.seconds),
  };
  const write = values.out === undefined ? terminal.out : atomicWriter(values.out);
  const warn = warner(terminal);
  const source = values.nodes ?? new Kube(values);
  const runRound = async (options: Partial<CollectOptions>) => {
    const isFile = typeof source === 'string';
    const targets = isFile
      ? listedProbes(source, port)
      : await discoverProbes(source, { port, isDirect: values.direct ?? false, warn });
    if (targets.length < 2) throw new Failure('measuring needs probes on at least two nodes');
    const token = probeToken(terminal.env['RESTOW_PROBE_TOKEN'] || (isFile ? '' : await chartToken(source)));
    const collect = (kind: Sample['kind']) =>
      collectAndReport(kind, targets, { ...options, ...limits, token }, terminal);
    const samples = [...(await collect('latency')), ...(values.bandwidth ? await collect('bandwidth') : [])];
    write(
      format === 'json'
        ? `${JSON.stringify(networkOf(samples, targets, by), null, 2)}\n`
        : exposition(samples),
    );
  };
  if (every === undefined) {
    await runRound({});
    return 0;
  }
  const signal = untilStopped();
  for (let round = 0; !signal.aborted; round++) {
    await runRound({ round, signal }).catch((error: Error) => {
      if (round === 0 && error instanceof Failure && error.exitCode === 2) throw error;
      if (!signal.aborted) warn(error.message);
    });
    await sleep(every, undefined, { signal }).catch(() => undefined);
  }
  return 0;
}

async function collectAndReport(
  kind: Sample['kind'],
  targets: readonly Target[],
  options: CollectOptions,
  terminal: Terminal,
): Promise<Sample[]> {
  const samples = await collectSamples(kind, targets, {
    ...options,
    progress: (text) => terminal.status?.(text),
  });
  options.signal?.throwIfAborted();
  for (const text of failuresOf(samples)) warner(terminal)(text);
  const measured = samples.filter(({ value }) => value !== undefined).length;
  if (measured === 0) throw new Failure(`no ${kind} could be measured`);
  const all = targets.length * (targets.length - 1);
  terminal.say(
    `Measured ${kind} for ${measured} of ${samples.length} pairs${samples.length < all ? `, sampled from ${all}` : ''}.`,
  );
  return samples;
}

function listedProbes(file: string, port: number): Target[] {
  return readHosts(readDocument(file), file).map(({ name, addresses, zone = name }) => {
    const address = addresses.find((each) => isIP(each));
    if (address === undefined)
      throw new Failure(`${file}: ${name} has ranges, but no address for its probe`, 2);
    return { name, address, zone, post: directPost(address, port) };
  });
}

/** Checks the path at once, so that a long measurement is not lost to a typo. */
function atomicWriter(file: string): (text: string) => void {
  accessSync(dirname(file), constants.W_OK);
  if (lstatSync(file, { throwIfNoEntry: false })?.isFile() === false)
    throw new UsageError(`--out ${file} is not a regular file`);
  const temporary = `${file}.${process.pid}.tmp`;
  return (text) => {
    try {
      writeFileSync(temporary, text);
      renameSync(temporary, file);
    } finally {
      rmSync(temporary, { force: true });
    }
  };
}
