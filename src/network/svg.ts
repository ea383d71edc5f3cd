import { type DrawnEdge, oneLine, REQUESTS } from './drawing.ts';
import { type Box, type Line, layOut } from './layout.ts';

/** The limit on drawn calls. More would be unreadable. */
export const MOST_DRAWN = 150;

const INK = '#1e293b';
const QUIET = '#64748b';
/** From light traffic to heavy. */
const SHADES = ['#b6c2d1', '#8fa3ba', '#6483a6', '#3b6192', '#1f3f77'];
const CHANGES = { new: '#b45309', more: '#b45309', less: '#1d4ed8', gone: '#1d4ed8', unknown: '#6b7280' };
const LEGEND = 'Orange: increased or new. Blue: decreased. Dashed: removed.';

/**
 * A picture of the heaviest calls, as a document of its own: no scripts, no links, and names only as escaped text.
 * @param edges the heaviest first
 */
export function toSvg(edges: readonly DrawnEdge[]): string {
  const drawn = edges.slice(0, MOST_DRAWN);
  const spaces = new Set(drawn.flatMap(({ from, to }) => [partsOf(from).space, partsOf(to).space]));
  spaces.delete('');
  const showsSpace = spaces.size > 1;
  const { width, height, boxes, lines } = layOut(
    drawn,
    (name) => {
      const { space, short } = partsOf(name);
      const letters = Math.max([...short].length * 7.4, showsSpace ? [...space].length * 6 : 0);
      return { width: Math.round(letters) + 24, height: showsSpace ? 42 : 30 };
    },
    (label) => ({ width: labelWidth(label) + 8, height: 15 }),
  );
  const caption = captionOf(edges, showsSpace ? '' : [...spaces].join(''));
  const [wide, high] = [Math.ceil(Math.max(width, caption.length * 6 + 40)), Math.ceil(height) + 24];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${wide}" height="${high}" viewBox="0 0 ${wide} ${high}" font-family="system-ui, Helvetica, Arial, sans-serif" font-size="13" fill="${INK}" text-anchor="middle">`,
    '<title>Call graph</title>',
    '<rect width="100%" height="100%" fill="#fff"/>',
    // Heavy lines lie on top.
    ...drawn.map((edge, index) => lineOf(edge, lines[index])).reverse(),
    ...[...boxes].map(([name, box]) => boxOf(name, box, showsSpace)),
    '<g font-size="10.5">',
    ...drawn.map(({ label }, index) => labelOf(label, lines[index])),
    '</g>',
    `<text x="20" y="${high - 12}" font-size="11" fill="${QUIET}" text-anchor="start">${escaped(caption)}</text>`,
    '</svg>',
    '',
  ].join('\n');
}

function captionOf(edges: readonly DrawnEdge[], space: string): string {
  const isChange = edges.some(({ change }) => change !== undefined);
  const what = isChange ? `Traffic changes. ${LEGEND}` : 'Bytes per second, the average of both directions.';
  const cut = edges.length > MOST_DRAWN ? ` The ${MOST_DRAWN} heaviest of ${edges.length} calls.` : '';
  const requests = edges.some(({ label }) => label.endsWith(REQUESTS))
    ? ' Request rates are shown where bytes are unknown.'
    : '';
  return `${space === '' ? '' : `${space}: `}${what}${requests}${cut}`;
}

function partsOf(name: string): { space: string; short: string } {
  const slash = name.indexOf('/');
  return { space: oneLine(name.slice(0, Math.max(slash, 0)), 32), short: oneLine(name.slice(slash + 1), 40) };
}

function colourOf({ weight, change }: DrawnEdge): string {
  return change === undefined
    ? SHADES[Math.min(SHADES.length - 1, Math.floor(weight * SHADES.length))]
    : CHANGES[change];
}

function boxOf(name: string, { x, y, width, height }: Box, showsSpace: boolean): string {
  const { space, short } = partsOf(name);
  const dashes = space === '' ? ' stroke-dasharray="4 3"' : '';
  const rect = `<rect x="${n(x - width / 2)}" y="${n(y - height / 2)}" width="${n(width)}" height="${n(height)}" rx="6" fill="#f8fafc" stroke="${QUIET}"${dashes}/>`;
  const above = `<text x="${n(x)}" y="${n(y - 6)}" font-size="10" fill="${QUIET}">${escaped(space)}</text>`;
  const isLow = showsSpace && space !== '';
  const text = `<text x="${n(x)}" y="${n(y + (isLow ? 11 : 4.5))}">${escaped(short)}</text>`;
  return `<g><title>${escaped(oneLine(name, 250))}</title>${rect}${isLow ? above : ''}${text}</g>`;
}

function lineOf(edge: DrawnEdge, line: Line): string {
  const { from, to, weight, label, change } = edge;
  const width = 1 + 5 * weight;
  const { path, head } = from === to ? loopOf(line) : arrowOf(line, width);
  const colour = colourOf(edge);
  const dashes = change === 'gone' ? ' stroke-dasharray="6 4"' : '';
  const title = escaped(`${oneLine(from, 250)} → ${oneLine(to, 250)}: ${label}`);
  return `<g><title>${title}</title><path d="${path}" fill="none" stroke="${colour}" stroke-width="${n(width)}"${dashes}/><path d="${head}" fill="${colour}"/></g>`;
}

/** The path of a line, horizontal at each bend, and its arrowhead. */
function arrowOf({ points }: Line, width: number): { path: string; head: string } {
  const [tip] = points.slice(-1);
  const neck = { x: tip.x - Math.sign(tip.x - points[0].x) * (6 + 1.5 * width), y: tip.y };
  const path = [...points.slice(0, -1), neck].map(({ x, y }, index, all) => {
    if (index === 0) return `M${n(x)} ${n(y)}`;
    const last = all[index - 1];
    const middle = n((last.x + x) / 2);
    return `C${middle} ${n(last.y)} ${middle} ${n(y)} ${n(x)} ${n(y)}`;
  });
  const half = 3 + 0.8 * width;
  const head = `M${n(tip.x)} ${n(tip.y)}L${n(neck.x)} ${n(tip.y - half)}V${n(tip.y + half)}z`;
  return { path: path.join(''), head };
}

/** The path of a call from a workload to itself: below its box, through the label. */
function loopOf({ points: [start, end], label }: Line): { path: string; head: string } {
  const low = n(start.y + ((label.y - start.y) * 4) / 3);
  const path = `M${n(start.x)} ${n(start.y)}C${n(start.x + 20)} ${low} ${n(end.x - 20)} ${low} ${n(end.x)} ${n(end.y + 6)}`;
  return { path, head: `M${n(end.x)} ${n(end.y)}l-5 9h10z` };
}

function labelWidth(label: string): number {
  return label.length * 5.9;
}

function labelOf(label: string, { label: { x, y } }: Line): string {
  const width = labelWidth(label);
  const ground = `<rect x="${n(x - width / 2 - 2)}" y="${n(y - 6.5)}" width="${n(width + 4)}" height="13" rx="3" fill="#fff" fill-opacity=".88"/>`;
  return label === '' ? '' : `${ground}<text x="${n(x)}" y="${n(y + 3.6)}">${escaped(label)}</text>`;
}

function n(value: number): string {
  return String(Math.round(value * 10) / 10);
}

const ENTITIES: Record<string, string> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escaped(text: string): string {
  return text.replaceAll(/[&<>"']/g, (letter) => ENTITIES[letter] ?? '');
}
