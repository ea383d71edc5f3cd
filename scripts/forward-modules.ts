/** `npm run forward-modules`: writes a forwarding module at each path of version 0.1 that has moved, for programs that import it. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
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

if (import.meta.main) {
  let written = 0;
  for (const [path, text] of forwardingModules()) {
    const file = join(import.meta.dirname, '..', path);
    if (existsSync(file)) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    written++;
  }
  console.log(`Wrote ${written} forwarding modules. Do not commit them.`);
}
