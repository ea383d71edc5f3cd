import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { pricesFrom } from '../cluster/source.ts';
import { dataFilesIn } from '../input/files.ts';
import { Failure } from '../terminal/failure.ts';
import type { PlanValues } from './arguments.ts';

const stat = (path: string) => statSync(path, { throwIfNoEntry: false, bigint: true });

/** Rejects a wrong --out or --catalog before the cluster is read. */
export function checkFiles({ out, files, prices, catalog, network, kubeconfig }: PlanValues): void {
  if (out !== undefined) checkOutput(out, [...files, prices, catalog, network, kubeconfig]);
  if (!catalog || files.length > 0) return;
  try {
    pricesFrom(catalog, () => undefined);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new Failure(`${error.message}\nIf this is a dump, put it first: restow plan DUMP --catalog`, 2);
  }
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
