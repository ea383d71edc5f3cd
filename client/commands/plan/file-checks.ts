import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { peek, previewOf } from '../../../src/input/bytes.ts';
import { pricesFrom } from '../../cluster/prices.ts';
import { dataFilesIn, visitFiles } from '../../input/files.ts';
import { Failure } from '../../terminal/failure.ts';
import type { PlanValues } from './arguments.ts';

const stat = (path: string) => statSync(path, { throwIfNoEntry: false, bigint: true });

/** Rejects a wrong --out or --catalog before the cluster is read. */
export function checkFiles({ out, files, prices, catalog, network, kubeconfig, config }: PlanValues): void {
  if (out !== undefined) checkOutput(out, [...files, prices, catalog, network, kubeconfig, config]);
  if (!catalog || files.length > 0) return;
  try {
    pricesFrom(catalog, () => undefined);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new Failure(`${error.message}\nIf this is a dump, put it first: restow plan DUMP --catalog`, 2);
  }
}

/** `--out` is easily taken for the destination of `--output`. */
export function warnOfReportName({ out = '' }: PlanValues, warn: (text: string) => void): void {
  const [, ending] = /\.(html?|md|markdown)$/i.exec(out) ?? [];
  if (ending)
    warn(
      `--out saves the plan as JSON, whatever the file's name. For a report, use -o ${/^h/i.test(ending) ? 'html' : 'markdown'} >${out}`,
    );
}

/** In `restow plan --catalog dump.json`, the file is the input, and the catalog is the default one. */
export async function withDumpAfterCatalog(values: PlanValues): Promise<PlanValues> {
  const { catalog, files, objects } = values;
  if (!catalog || files.length > 0 || objects !== undefined || !stat(catalog)) return values;
  return (await holdsCluster(catalog)) ? { ...values, catalog: '', files: [catalog] } : values;
}

async function holdsCluster(path: string): Promise<boolean> {
  if (stat(path)?.isDirectory() || /\.(tar|tgz|tar\.gz)$/.test(path)) return true;
  if (!stat(path)?.isFile()) return false;
  let start = '';
  await visitFiles([path], async ({ bytes }) => {
    start = previewOf((await peek(bytes, 4_096))[0]);
  });
  return /apiVersion|\b(snapshot|workloads|allocatable)"?\s*:/.test(start);
}

function checkOutput(out: string, inputs: readonly (string | undefined)[]): void {
  if (!stat(dirname(out))?.isDirectory())
    throw new Failure(`--out: folder ${dirname(out)} does not exist`, 2);
  const target = stat(out);
  if (target?.isDirectory()) throw new Failure(`--out: ${out} is a folder`, 2);
  if (!target?.isFile()) return;
  const files = inputs.flatMap((input) =>
    !input ? [] : stat(input)?.isDirectory() ? dataFilesIn(input) : input,
  );
  for (const input of files) {
    const source = stat(input);
    if (source?.ino === target.ino && source.dev === target.dev)
      throw new Failure(`--out would overwrite the input ${input}`, 2);
  }
}
