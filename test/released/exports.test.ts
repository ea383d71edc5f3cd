import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { forwardingModules } from '../../scripts/forward-modules.ts';
import released from './exports.json' with { type: 'json' };

const forwarding = forwardingModules();

// Read from the source, because the modules of the Worker do not load in Node.
function exportsOf(path: string): string[] {
  // No forwarding module is written over a file that has taken its path.
  const text = (!existsSync(path) && forwarding.get(path)) || readFileSync(path, 'utf8');
  return ts
    .createSourceFile(path, text, {
      languageVersion: ts.ScriptTarget.Latest,
      jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
    })
    .statements.flatMap((statement) => {
      if (ts.isExportDeclaration(statement)) {
        const { exportClause, moduleSpecifier } = statement;
        const source =
          moduleSpecifier &&
          exportsOf(posix.join(posix.dirname(path), (moduleSpecifier as ts.StringLiteral).text));
        if (!exportClause || !ts.isNamedExports(exportClause)) return source ?? [];
        return exportClause.elements
          .filter(({ name, propertyName = name }) => source?.includes(propertyName.text) ?? true)
          .map(({ name }) => name.text);
      }
      if (
        !(
          ts.canHaveModifiers(statement) &&
          ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)
        )
      )
        return [];
      const declarations = ts.isVariableStatement(statement)
        ? statement.declarationList.declarations
        : [statement];
      return declarations.map(
        (each) => (ts.getNameOfDeclaration(each as ts.Declaration) as ts.Identifier).text,
      );
    });
}

test('every function, class and constant of version 0.1 is still exported at its path', () => {
  const missing = Object.entries(released).flatMap(([path, names]) => {
    const current = exportsOf(path);
    return names.split(' ').flatMap((name) => (current.includes(name) ? [] : `${path}: ${name}`));
  });
  expect(Object.keys(released).length).toBeGreaterThan(700);
  expect(missing).toEqual([]);
});
