/** `npm run forward-modules`: writes a forwarding module at each path of version 0.1 that has moved, for programs that import it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import moved from './moved-modules.json' with { type: 'json' };

/** Source text by released path. A target is a module, or `module#name` or `module#name as releasedName`. */
export function forwardingModules(): Map<string, string> {
  return new Map(
    Object.entries(moved).map(([released, targets]) => {
      const lines = [targets].flat().map((target) => {
        const [module, name] = target.split('#');
        const path = posix.relative(posix.dirname(released), module).replace(/^(?!\.\.)/, './');
        return `export ${name ? `{ ${name} }` : '*'} from '${path}';\n`;
      });
      return [released, lines.join('')];
    }),
  );
}

const ONLY_FORWARDS = /^(export (\*|\{[^}]*\}) from '[^']*';\r?\n)+$/;

/**
 * Writes the missing forwarding modules below `root`, and renews those of an earlier release. Files with other content
 * are left alone.
 * @returns how many were written
 */
export function writeForwardingModules(root: string): number {
  let written = 0;
  for (const [path, text] of forwardingModules()) {
    const file = join(root, path);
    const existing = existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    if (existing === text || (existing !== undefined && !ONLY_FORWARDS.test(existing))) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    written++;
  }
  return written;
}

if (import.meta.main) {
  const written = writeForwardingModules(join(import.meta.dirname, '..'));
  console.log(`Wrote ${written} forwarding modules. Do not commit them.`);
}
