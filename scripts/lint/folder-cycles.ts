/** The rule that sibling folders form no cycle. A file beside a folder of its name counts as a part of that folder. */
import { posix } from 'node:path';

export interface Import {
  readonly file: string;
  /** A package, or a path from the root of the repository. */
  readonly target: string;
}

/** For each folder: the siblings that it imports, each with one import that shows it. */
export function siblingImports(imports: readonly Import[]): Map<string, Map<string, Import>> {
  const paths = imports.flatMap(({ file, target }) => [file, target]);
  const folders = new Set(paths.flatMap(foldersAbove));
  const found = new Map<string, Map<string, Import>>();
  for (const each of imports) {
    const [own, other] = [each.file, each.target].map((path) => [
      ...foldersAbove(path),
      path.replace(/\.tsx?$/, ''),
    ]);
    const depth = own.findIndex((folder, i) => folder !== other[i]);
    const [from, to] = [own[depth], other[depth]];
    if (folders.has(from) && folders.has(to)) found.set(from, (found.get(from) ?? new Map()).set(to, each));
  }
  return found;
}

/** The outermost first. */
function foldersAbove(path: string): string[] {
  const parent = posix.dirname(path);
  return parent === '.' ? [] : [...foldersAbove(parent), parent];
}

/** Each cycle as the imports that close it. */
export function folderCycles(imports: readonly Import[]): Import[][] {
  const graph = siblingImports(imports);
  const done = new Set<string>();
  const cycles: Import[][] = [];
  const visit = (folder: string, trail: readonly { from: string; by: Import }[]): void => {
    const start = trail.findIndex(({ from }) => from === folder);
    if (start >= 0) cycles.push(trail.slice(start).map(({ by }) => by));
    if (start >= 0 || done.has(folder)) return;
    for (const [next, by] of graph.get(folder) ?? []) visit(next, [...trail, { from: folder, by }]);
    done.add(folder);
  };
  for (const folder of graph.keys()) visit(folder, []);
  return cycles;
}
