import { type DrawnEdge, oneLine } from './drawing.ts';

const COLOURS = { new: '#b45309', more: '#b45309', less: '#1d4ed8', gone: '#1d4ed8', unknown: '#6b7280' };

/** The graph in Graphviz's DOT language. Nodes are numbered, because names may hold any text. */
export function toDot(edges: readonly DrawnEdge[]): string {
  const names = [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
  const idOf = new Map(names.map((name, index) => [name, `n${index}`]));
  const lines = edges.map(({ from, to, weight, label, change }) => {
    const width = (1 + 5 * weight).toFixed(1);
    const colour = change === undefined ? '' : `, color="${COLOURS[change]}"`;
    const style = change === 'gone' ? ', style=dashed' : '';
    return `  ${idOf.get(from)} -> ${idOf.get(to)} [label=${quoted(label)}, penwidth=${width}${colour}${style}];`;
  });
  return [
    'digraph calls {',
    '  rankdir=LR;',
    '  node [shape=box, style=rounded, fontname="sans-serif"];',
    '  edge [fontname="sans-serif", fontsize=10, color="#64748b"];',
    ...names.map((name) => `  ${idOf.get(name)} [label=${quoted(name)}];`),
    ...lines,
    '}',
    '',
  ].join('\n');
}

/** Graphviz reads escapes and HTML entities in labels. */
function quoted(text: string): string {
  const safe = oneLine(text, 250)
    .replaceAll('&', '&amp;')
    .replaceAll(/["\\]/g, (letter) => `\\${letter}`);
  return `"${safe}"`;
}
