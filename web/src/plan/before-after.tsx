import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { counted } from '../../../src/model/values/counted.ts';
import type { Report, ReportNode, Size } from '../../../src/planning/report/format.ts';
import { loadAt, RESOURCES } from './load.ts';

interface Column {
  outcome: ReportNode['outcome'];
  /** From 0 to 1. */
  fill: number;
}

const ORDER = ['kept', 'removed', 'added'];
/** A small cluster leaves part of the row empty, so that its nodes stay upright. */
const LEAST_COLUMNS = 12;

function fillOf({ capacity }: ReportNode, requested: Size): number {
  return Math.min(
    1,
    Math.max(...RESOURCES.map(({ key }) => (requested[key] ?? 0) / (capacity[key] || Infinity))),
  );
}

/** A few paths for any number of nodes. */
function Row({ label, columns, width }: { label: string; columns: Column[]; width: number }): JSX.Element {
  const bar = width > 150 ? 1 : 0.82;
  const path = (outcome: Column['outcome'], isFill: boolean): string =>
    columns
      .map((column, i) =>
        column.outcome === outcome ? `M${i} 1v${isFill ? -column.fill : -1}h${bar}V1z` : '',
      )
      .join('');
  return (
    <>
      <span>
        {label} <b>{counted(columns.length, 'nodes')}</b>
      </span>
      <svg viewBox={`0 0 ${width} 1`} preserveAspectRatio="none" aria-hidden="true">
        {(['kept', 'removed', 'added'] as const).map((outcome) => (
          <g key={outcome} class={`of-${outcome}`}>
            <path class="track" d={path(outcome, false)} />
            <path d={path(outcome, true)} />
          </g>
        ))}
      </svg>
    </>
  );
}

/** One column for each node, filled to its most requested resource. */
export function BeforeAfter({ report: { nodes, plan } }: { report: Report }): JSX.Element {
  const [before, after] = useMemo(() => {
    const all = nodes
      .map((node) => {
        const load = loadAt(node, plan.slots.length + 1);
        return { outcome: node.outcome, fills: [fillOf(node, load.before), fillOf(node, load.running)] };
      })
      .sort((a, b) => ORDER.indexOf(a.outcome) - ORDER.indexOf(b.outcome) || b.fills[1] - a.fills[1]);
    return ['removed', 'added'].map((other, side) =>
      all
        .filter(({ outcome }) => outcome === 'kept' || outcome === other)
        .map(({ outcome, fills }): Column => ({ outcome, fill: fills[side] })),
    );
  }, [nodes, plan]);
  const width = Math.max(LEAST_COLUMNS, before.length, after.length);
  const has = (outcome: string): boolean => nodes.some((node) => node.outcome === outcome);
  return (
    <figure class="before-after" aria-label="Nodes before and after">
      <Row label="Today" columns={before} width={width} />
      <Row label="After" columns={after} width={width} />
      <figcaption>
        Each node is filled to its most requested resource.{has('removed') && ' Amber nodes go.'}
        {has('added') && ' Green nodes are new.'}
      </figcaption>
    </figure>
  );
}
