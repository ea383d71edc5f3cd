import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { inMilliseconds, milliseconds, NOTICEABLE_MICROSECONDS } from '../../../src/model/plan/network.ts';
import { withPrefix } from '../../../src/network/drawing.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { Card, List, Scroller, Table } from '../ui/parts.tsx';
import { useWidth } from '../ui/use-width.ts';
import { type Drawing, inColumn, inLayers, LEAST_SCALE, LINE_HEIGHT, shortName } from './call-layout.ts';

type Network = Report['plan']['network'];
type Call = Report['calls'][number] & { trend?: 'slower' | 'faster'; roundTrips?: string; added?: number };
type Edge = Call & { weight: number; label: string };

const MAX_DRAWN = 60;
const traffic = ({ bytesPerSecond }: Call): string =>
  bytesPerSecond === undefined ? '' : `${withPrefix(bytesPerSecond)}B/s`;
const latency = ({ maxLatencyMicroseconds: limit }: Call): string =>
  limit === undefined ? '' : `≤ ${limit / 1000} ms`;

/** Adds each call's change. Only a noticeable one has a trend. */
function withChanges(calls: readonly Call[], network: Network): Call[] {
  const { slower = [], faster = [] } = network ?? {};
  const changes = new Map([...slower, ...faster].map((change) => [`${change.from} ${change.to}`, change]));
  return calls.map((call) => {
    const change = changes.get(`${call.from} ${call.to}`);
    if (!change) return call;
    const added = (change.after ?? Number.MAX_SAFE_INTEGER) - change.before;
    return {
      ...call,
      added,
      roundTrips: `${inMilliseconds(change.before)} → ${milliseconds(change.after)}`,
      ...(Math.abs(added) >= NOTICEABLE_MICROSECONDS && { trend: added > 0 ? 'slower' : 'faster' }),
    };
  });
}

function busiestEdges(calls: readonly Call[]): Edge[] {
  const busiest = calls
    .toSorted((a, b) => (b.bytesPerSecond ?? 0) - (a.bytesPerSecond ?? 0))
    .slice(0, MAX_DRAWN);
  return busiest.map((call) => ({
    ...call,
    weight: Math.sqrt((call.bytesPerSecond ?? 0) / (busiest[0].bytesPerSecond || 1)),
    label: [traffic(call), latency(call), call.trend && call.roundTrips].filter(Boolean).join('\n'),
  }));
}

/** The noticeable changes in words, the worst first. */
function changeList(calls: readonly Call[]): string[] {
  return calls
    .filter(({ trend }) => trend)
    .sort((a, b) => (b.added ?? 0) - (a.added ?? 0))
    .map(({ from, to, trend, roundTrips }) => `${from} to ${to} gets ${trend}: ${roundTrips}`);
}

function Picture({
  drawing: { boxes, lines, width, height },
  edges,
  moving,
}: {
  drawing: Drawing;
  edges: readonly Edge[];
  moving: ReadonlySet<string>;
}): JSX.Element {
  return (
    <svg
      class="graph"
      width={width}
      viewBox={`0 0 ${width} ${height}`}
      role="img"
      aria-label="Calls between workloads"
    >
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
      {lines.map(({ path }, i) => (
        <path
          key={i}
          class={`call ${edges[i].trend ?? ''}`}
          d={path}
          stroke-width={1 + 2 * edges[i].weight}
          marker-end="url(#arrow)"
        />
      ))}
      {lines.map(
        ({ label }, i) =>
          label &&
          edges[i].label.split('\n').map((text, row, { length }) => (
            <text key={text} class="label" x={label.x} y={label.y - 7 - LINE_HEIGHT * (length - 1 - row)}>
              {text}
            </text>
          )),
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
  );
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
  const [frame, available] = useWidth<HTMLDivElement>();
  const calls = useMemo(() => withChanges(given, network), [given, network]);
  const edges = useMemo(() => busiestEdges(calls), [calls]);
  const changes = useMemo(() => changeList(calls), [calls]);
  const layered = useMemo(
    () => [edges, edges.map((edge) => ({ ...edge, label: '' }))].map(inLayers),
    [edges],
  );
  const drawing = layered.find(({ width }) => LEAST_SCALE * width <= available) ?? inColumn(edges, available);
  const showsAllChanges = drawing === layered[0] && calls.length <= MAX_DRAWN;
  return (
    <Card
      title="Call graph"
      hint={`Highlighted workloads move. Dashed red calls get slower by ${milliseconds(NOTICEABLE_MICROSECONDS)} or more, and green ones faster.${calls.length > MAX_DRAWN ? ` The ${MAX_DRAWN} busiest of ${calls.length} calls are drawn.` : ''}`}
    >
      <div ref={frame} class="graph-frame">
        <Scroller label="Drawing">
          <Picture drawing={drawing} edges={edges} moving={moving} />
        </Scroller>
      </div>
      {!showsAllChanges && changes.length > 0 && <List items={changes} initial={3} />}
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
