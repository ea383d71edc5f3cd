import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { folderCycles, siblingImports } from '../../../../scripts/lint/folder-cycles.ts';
import { productImports } from '../../../../scripts/lint/layers.ts';

const importing = (...pairs: string[]) =>
  pairs.map((pair) => pair.split(' ')).map(([file, target]) => ({ file, target }));

test.each([
  [['src/a/x.ts src/b/y.ts', 'src/b/z.ts src/a/w.ts'], 1],
  [['src/a/x.ts src/b/y.ts', 'src/b/z.ts src/c/deep/w.ts', 'src/c/v.ts src/a/u.ts'], 1],
  [['src/a/x.ts src/b/y.ts', 'src/b.ts src/a/w.ts'], 1],
  [['src/a/x.ts src/b/y.ts', 'src/a/x.ts src/c/y.ts', 'src/b/y.ts src/c/y.ts', 'src/c/y.ts zod'], 0],
])('the imports %j form %i cycles of folders', (pairs, cycles) => {
  expect(folderCycles(importing(...pairs))).toHaveLength(cycles);
});

const page = readFileSync('docs/architecture.md', 'utf8');
const graph = siblingImports(productImports());
const tables = Array.from(
  page.matchAll(/^\| `([\w/]+)` +\| Job +\|\n.*\n((?:\|.*\n)+)/gm),
  ([, root, rows]) => ({
    root,
    order: rows.match(/^\|[^|]*/gm)?.flatMap((cell) => cell.match(/[\w-]+/g) ?? []) ?? [],
  }),
);

test('the architecture page orders every large folder', () => {
  expect(tables.map(({ root }) => root)).toEqual(
    expect.arrayContaining([
      'src/model',
      'src/solver',
      'src/kubernetes',
      'src/planning',
      'src/api',
      'client',
    ]),
  );
});

test.each(tables)('the table of $root lists every folder below those that it imports', ({ root, order }) => {
  const folders = globSync(`${root}/*/`).map((path) => path.replaceAll('\\', '/').slice(root.length + 1));
  expect(order.toSorted()).toEqual(folders.toSorted());
  for (const [i, name] of order.entries()) {
    const imported = [...(graph.get(`${root}/${name}`)?.keys() ?? [])];
    expect(
      order.slice(i).filter((later) => imported.includes(`${root}/${later}`)),
      name,
    ).toEqual([]);
  }
});
