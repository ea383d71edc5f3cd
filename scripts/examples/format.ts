/**
 * Formats JSON for reviews: a value that fits on a line stays on one, and others are indented by two spaces
 * per level. One replica is then one line of a diff.
 */
export function formatJson(value: unknown): string {
  return `${layOut(value, '', 0)}\n`;
}

/** Formats a Kubernetes List with one object per line, which keeps diffs of hundreds of objects small. */
export function formatList({ items, ...list }: { items: readonly object[] }): string {
  const head = JSON.stringify(list).slice(0, -1);
  return `${head},"items":[\n${items.map((item) => JSON.stringify(item)).join(',\n')}\n]}\n`;
}

/** Wide enough for a node or a workload of the examples. */
const LINE_WIDTH = 150;

/** @param taken characters of the line already used around the value: its key and a comma. */
function layOut(value: unknown, indent: string, taken: number): string {
  const line = oneLine(value);
  if (typeof value !== 'object' || value === null || indent.length + taken + line.length <= LINE_WIDTH)
    return line;
  const inner = `${indent}  `;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const parts = Array.isArray(value)
    ? value.map((item) => inner + layOut(item, inner, 1))
    : Object.entries(value).map(([key, item]) => {
        const label = `${JSON.stringify(key)}: `;
        return inner + label + layOut(item, inner, label.length + 1);
      });
  return `${open}\n${parts.join(',\n')}\n${indent}${close}`;
}

function oneLine(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(oneLine).join(', ')}]`;
  const fields = Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}: ${oneLine(item)}`);
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}
