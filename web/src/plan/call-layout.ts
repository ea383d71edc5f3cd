/** Fits a call graph to a width: in layers where they are legible, and otherwise as one column with arcs. */
import { type DrawnEdge, oneLine } from '../../../src/network/drawing.ts';
import { type Box, layOut, type Point, type Size } from '../../../src/network/layout.ts';

export interface Drawing extends Size {
  readonly boxes: ReadonlyMap<string, Box>;
  /** In the order of the edges. Only layers have room for labels. */
  readonly lines: readonly { path: string; label?: Point }[];
}

export const LINE_HEIGHT = 17;
/** Text in a drawing that shrinks further is hard to read. */
export const LEAST_SCALE = 0.8;
const ROW = { pitch: 32, height: 24 };
const ARC = { least: 22, perRow: 14 };

export const shortName = (name: string): string => oneLine(name.split('/')[1], 28);
const widthOf = (name: string): number => 16 + 7 * shortName(name).length;

function curve(points: readonly Point[]): string {
  return points
    .map(({ x, y }, i) => {
      if (i === 0) return `M${x} ${y}`;
      const middle = (points[i - 1].x + x) / 2;
      return `C${middle} ${points[i - 1].y} ${middle} ${y} ${x} ${y}`;
    })
    .join('');
}

function labelSize(label: string): Size {
  const lengths = label.split('\n').map(({ length }) => length);
  // The line runs through the middle of this box, and the text fills its upper half.
  return { width: 6.2 * Math.max(...lengths), height: (label ? 2 : 1) * LINE_HEIGHT * lengths.length };
}

export function inLayers(edges: readonly DrawnEdge[]): Drawing {
  const laid = layOut(edges, (name) => ({ width: widthOf(name), height: 30 }), labelSize);
  // The layout gives an empty label no position.
  const lines = laid.lines.map(({ points, label }, i) => ({
    path: curve(points),
    ...(edges[i].label && { label }),
  }));
  return { ...laid, lines };
}

/** Callers precede their callees, except in a cycle. The workloads below one entry point stay together. */
function callersFirst(edges: readonly DrawnEdge[]): string[] {
  const outgoing = Map.groupBy(edges, ({ from }) => from);
  const called = new Set(edges.map(({ to }) => to));
  const seen = new Set<string>();
  const order: string[] = [];
  const visit = (name: string): void => {
    if (seen.has(name)) return;
    seen.add(name);
    for (const { to } of outgoing.get(name) ?? []) visit(to);
    order.unshift(name);
  };
  const callers = [...outgoing.keys()].reverse();
  for (const name of [...callers.filter((each) => !called.has(each)), ...callers]) visit(name);
  return order;
}

export function inColumn(edges: readonly DrawnEdge[], available: number): Drawing {
  const names = callersFirst(edges);
  const right = 1 + Math.max(...names.map(widthOf));
  const spans = edges.map(({ from, to }) => Math.abs(names.indexOf(from) - names.indexOf(to)));
  const longest = Math.max(1, ...spans);
  const room = Math.min(ARC.perRow * longest, Math.max(ARC.least, available - right - ARC.least - 2));
  const yOf = (name: string): number => ROW.pitch * (names.indexOf(name) + 0.5);
  return {
    width: right + ARC.least + room + 2,
    height: ROW.pitch * names.length,
    boxes: new Map(
      names.map((name) => [name, { x: (right + 1) / 2, y: yOf(name), width: right - 1, height: ROW.height }]),
    ),
    lines: edges.map(({ from, to }, i) => {
      // A Bézier curve reaches three quarters of the way to its control points.
      const x = right + (ARC.least + (room * spans[i]) / longest) / 0.75;
      const [start, end] = [yOf(from) + 5, yOf(to) - 5];
      return { path: `M${right} ${start}C${x} ${start} ${x} ${end} ${right} ${end}` };
    }),
  };
}
