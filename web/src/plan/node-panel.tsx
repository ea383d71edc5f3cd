import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Copy, ReportNode } from '../../../client/report/nodes.ts';
import type { Report } from '../../../client/report/report.ts';
import { monthly } from '../../../client/report/wording.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { number } from '../ui/format.ts';
import { List, Table } from '../ui/parts.tsx';
import { loadAt } from './load.ts';
import { NodeReasons } from './node-reasons.tsx';

/** What only the live page adds to the panel. */
export interface PanelExtras {
  explain?: (node: ReportNode) => ComponentChildren;
  actions?: (node: ReportNode) => ComponentChildren;
}

function fateOf({ pin, arrives, leaves }: Copy): JSX.Element {
  if (arrives) return <span class="badge good">arrives in slot {arrives}</span>;
  if (leaves) return <span class="badge warn">leaves in slot {leaves}</span>;
  return <span class="muted">{pin ?? 'stays'}</span>;
}

function headingOf({ name, outcome }: ReportNode, { plan }: Report): string {
  if (outcome !== 'removed')
    return { kept: 'Why it stays', added: 'Added by this plan', unused: 'Not used and not billed' }[outcome];
  const slot = plan.slots.findIndex(({ emptied }) => emptied.includes(name)) + 1;
  return slot > 0 ? `Can be removed after slot ${slot}` : 'Already empty: it can be removed now';
}

export function NodePanel({
  node,
  report,
  onClose,
  explain,
  actions,
}: PanelExtras & { node: ReportNode; report: Report; onClose: () => void }): JSX.Element {
  const panel = useRef<HTMLElement>(null);
  const opener = useRef(document.activeElement as HTMLElement | null);
  const coversOpener = (opener.current?.getBoundingClientRect().left ?? 0) > innerWidth * 0.6;
  const close = (): void => {
    opener.current?.focus();
    onClose();
  };
  useLayoutEffect(() => {
    panel.current?.focus();
    const onKey = ({ key }: KeyboardEvent): unknown => key === 'Escape' && close();
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  const { plan, reasons } = report;
  const { before, running } = loadAt(node, plan.slots.length + 1);
  const amount =
    (size: number[]) =>
    (k: number): string =>
      number(size[k] / [1000, 2 ** 30][k]);
  const arriving = node.copies.filter(({ arrives }) => arrives).length;
  const pins = report.pins.filter(({ nodes }) => nodes.includes(node.name));
  return (
    <aside
      class={coversOpener ? 'panel stack left' : 'panel stack'}
      ref={panel}
      tabIndex={-1}
      aria-label={`Node ${node.name}`}
    >
      <div class="row spread">
        <h2>{node.name}</h2>
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
      <p class="muted">
        {[
          node.zone,
          node.pool,
          node.type,
          node.isSpot && 'spot',
          node.price ? monthly(node.price, plan) : 'no price',
        ]
          .filter(Boolean)
          .join(' · ')}
      </p>
      <Table
        label="Requests"
        rows={[0, 1].filter((k) => node.capacity[k] > 0)}
        columns={{
          Requests: (k) => ['CPU, cores', 'Memory, GiB'][k],
          Before: amount(before),
          After: amount(running),
          Allocatable: amount(node.capacity),
        }}
      />
      <h3>{headingOf(node, report)}</h3>
      {arriving > 0 && <p>It receives {counted(arriving, 'pods')} from other nodes.</p>}
      {node.notes.length > 0 && <List items={node.notes} />}
      {node.outcome === 'kept' && (
        <>
          {reasons && <NodeReasons name={node.name} reasons={reasons} />}
          {explain
            ? explain(node)
            : !reasons && (
                <p class="muted">
                  For the solver's reasons, write this report with <code>--explain</code>.
                </p>
              )}
        </>
      )}
      {pins.length > 0 && (
        <>
          <h3>Pins on this node</h3>
          <List items={pins.map(({ cause, remedy }) => `${cause}: ${remedy}`)} />
        </>
      )}
      {actions?.(node)}
      {node.copies.length > 0 && (
        <Table
          label="Pods"
          initial={30}
          rows={node.copies}
          columns={{
            Pod: ({ workload, name }) => `${workload.split('/')[0]}/${name}`,
            'In this plan': fateOf,
          }}
        />
      )}
    </aside>
  );
}
