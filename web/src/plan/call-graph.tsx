import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { inMilliseconds, milliseconds } from '../../../src/model/plan/network.ts';
import { oneLine, withPrefix } from '../../../src/network/drawing.ts';
import { layOut, type Point } from '../../../src/network/layout.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { Card, Scroller, Table } from '../ui/parts.tsx';

type Network = Report['plan']['network'];
type Call = Report['calls'][number] & { trend?: 'slower' | 'faster'; roundTrips?: string };

const MAX_DRAWN = 60;
const traffic = ({ bytesPerSecond }: Call): string =>
  bytesPerSecond === undefined ? '' : `${withPrefix(bytesPerSecond)}B/s`;
const latency = ({ maxLatencyMicroseconds: limit }: Call): string =>
  limit === undefined ? '' : `≤ ${limit / 1000} ms`;
const shortName = (name: string): string => oneLine(name.split('/')[1], 28);

function curve(points: readonly Point[]): string {
  return points
    .map(({ x, y }, i) => {
      if (i === 0) return `M${x} ${y}`;
      const middle = (points[i - 1].x + x) / 2;
      return `C${middle} ${points[i - 1].y} ${middle} ${y} ${x} ${y}`;
    })
    .join('');
}

function withChanges(calls: readonly Call[], network: Network): Call[] {
  const changes = new Map(
    (['slower', 'faster'] as const).flatMap((trend) =>
      (network?.[trend] ?? []).map(
        ({ from, to, before, after }) =>
          [
            `${from} ${to}`,
            { trend, roundTrips: `${trend}: ${inMilliseconds(before)} → ${milliseconds(after)}` },
          ] as const,
      ),
    ),
  );
  return calls.map((call) => ({ ...call, ...changes.get(`${call.from} ${call.to}`) }));
}

export function CallGraph({
  calls: given,
  network,
  moving,
}: {
  calls: Call[];
  network: Network;
  moving: ReadonlySet<string>;
}): JSX.Element {
  const calls = useMemo(() => withChanges(given, network), [given, network]);
  const { edges, boxes, lines, width, height } = useMemo(() => {
    const busiest = calls
      .toSorted((a, b) => (b.bytesPerSecond ?? 0) - (a.bytesPerSecond ?? 0))
      .slice(0, MAX_DRAWN);
    const edges = busiest.map((call) => ({
      ...call,
      weight: Math.sqrt((call.bytesPerSecond ?? 0) / (busiest[0].bytesPerSecond || 1)),
      label: [traffic(call), latency(call), call.roundTrips].filter(Boolean).join(', '),
    }));
    return {
      edges,
      ...layOut(
        edges,
        (name) => ({ width: 24 + 7 * shortName(name).length, height: 30 }),
        (label) => ({ width: 6.5 * label.length, height: 14 }),
      ),
    };
  }, [calls]);
  return (
    <Card
      title="Call graph"
      hint={`Highlighted workloads move. Dashed red calls get slower, and green ones faster.${calls.length > MAX_DRAWN ? ` The ${MAX_DRAWN} busiest of ${calls.length} calls are drawn.` : ''}`}
    >
      <Scroller label="Drawing">
        <svg class="graph" width={width} height={height} role="img" aria-label="Calls between workloads">
          <marker
            id="arrow"
            markerUnits="userSpaceOnUse"
            markerWidth="7"
            markerHeight="8"
            refX="7"
            refY="4"
            orient="auto"
          >
            <path d="M0 0L7 4L0 8z" />
          </marker>
          {lines.map(({ points }, i) => (
            <path
              key={i}
              class={`call ${edges[i].trend ?? ''}`}
              d={curve(points)}
              stroke-width={1 + 2 * edges[i].weight}
              marker-end="url(#arrow)"
            />
          ))}
          {/* The layout gives an empty label no position. */}
          {lines.map(
            ({ label }, i) =>
              edges[i].label && (
                <text key={i} class="label" x={label.x} y={label.y + 4}>
                  {edges[i].label}
                </text>
              ),
          )}
          {[...boxes].map(([name, box]) => (
            <g key={name} class={moving.has(name) ? 'moving' : ''}>
              <title>{name}</title>
              <rect
                x={box.x - box.width / 2}
                y={box.y - box.height / 2}
                width={box.width}
                height={box.height}
                rx="6"
              />
              <text x={box.x} y={box.y + 4}>
                {shortName(name)}
              </text>
            </g>
          ))}
        </svg>
      </Scroller>
      <details>
        <summary>Show as a table</summary>
        <Table
          label="Calls"
          rows={calls}
          columns={{
            Caller: ({ from }) => from,
            Callee: ({ to }) => to,
            Traffic: traffic,
            'Latency limit': latency,
            'Round trip': ({ roundTrips = '' }) => roundTrips,
          }}
        />
      </details>
    </Card>
  );
}
