import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type HighsModule, instantiateHighs } from '../src/solver/highs.ts';

// The types are those of Workers, where nothing may be compiled at run time.
const Module = WebAssembly.Module as unknown as new (bytes: Uint8Array) => WebAssembly.Module;

let compiled: WebAssembly.Module | undefined;

/** A new instance of HiGHS. A report makes many, so they share their compiled code. */
export async function loadHighs(): Promise<HighsModule> {
  const file = import.meta.url.endsWith('.ts')
    ? createRequire(import.meta.url).resolve('highs/runtime')
    : join(import.meta.dirname, 'highs.wasm');
  compiled ??= new Module(await readFile(file));
  return instantiateHighs(compiled);
}
