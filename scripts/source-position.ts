/** `node scripts/source-position.ts MAP TEXT`: replaces each position of the minified Worker in a logged text with that of its source. */
import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';

export function withSourcePositions(text: string, mapFile: string): string {
  const map = new SourceMap(JSON.parse(readFileSync(mapFile, 'utf8')));
  return text.replace(/worker\.js:(\d+):(\d+)/g, (position, line, column) => {
    const origin = map.findOrigin(Number(line), Number(column));
    if (!('fileName' in origin)) return position;
    return `${origin.fileName.replace(/^(\.\.\/)+/, '')}:${origin.lineNumber}:${origin.columnNumber}`;
  });
}

if (import.meta.main) {
  const [mapFile, text] = process.argv.slice(2);
  if (text === undefined) {
    console.error('Usage: node scripts/source-position.ts MAP TEXT');
    process.exitCode = 2;
  } else console.log(withSourcePositions(text, mapFile));
}
