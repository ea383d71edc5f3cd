import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { counted } from '../../../src/model/values/counted.ts';
import { blockerText } from '../../../src/planning/report/blockers.ts';
import type { Report, ReportNode, ReportPod, Size } from '../../../src/planning/report/format.ts';
import { pricedStayingText } from '../../../src/planning/report/staying.ts';
import { monthlyAmount } from '../../../src/planning/report/wording.ts';
import { amount, number } from '../ui/format.ts';
import { List, Table } from '../ui/parts.tsx';
import { loadAt, RESOURCES } from './load.ts';
import { NodeReasons } from './node-reasons.tsx';

/** The parts of the panel that only the live page has. */
export interface PanelExtras {
  explain?: (node: ReportNode) => ComponentChildren;
  actions?: (node: ReportNode) => ComponentChildren;
}

function fateOf({ pin, arrives, leaves }: ReportPod): JSX.Element {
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
  const shown =
    (size: Size) =>
    ({ key, unit }: (typeof RESOURCES)[number]): string =>
      number((size[key] ?? 0) / unit);
  const arriving = node.pods.filter(({ arrives }) => arrives).length;
  const blockers = report.blockers.filter(({ nodes }) => nodes.includes(node.name));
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
          node.isControlPlane && 'control plane',
          node.group,
          node.instanceType,
          node.isSpot && 'spot',
          node.pricePerHour
            ? `${amount(monthlyAmount(node.pricePerHour), report.isEstimated)} ${report.currency} a month`
            : 'no price',
        ]
          .filter(Boolean)
          .join(' · ')}
      </p>
      <Table
        label="Requests"
        rows={RESOURCES.filter(({ key }) => node.capacity[key])}
        columns={{
          Requests: ({ title }) => title,
          Before: shown(before),
          After: shown(running),
          Allocatable: shown(node.capacity),
        }}
      />
      <h3>{headingOf(node, report)}</h3>
      {node.reason && <p>It stays because {node.reason}.</p>}
      {report.staying?.reserve && ['other', 'no-room'].includes(node.reasonCode ?? '') && (
        <p>{pricedStayingText(report)}.</p>
      )}
      {!node.reason && arriving > 0 && <p>It receives {counted(arriving, 'pods')} from other nodes.</p>}
      {node.outcome === 'kept' && (
        <>
          {reasons && <NodeReasons name={node.name} strategy={plan.options.strategy} reasons={reasons} />}
          {explain
            ? explain(node)
            : !reasons &&
              !report.reader && (
                <p class="muted">
                  For what would have to change, write this report with <code>--explain</code>.
                </p>
              )}
        </>
      )}
      {blockers.length > 0 && (
        <>
          <h3>Blockers on this node</h3>
          <List items={blockers.map((blocker) => `${blocker.cause}: ${blockerText(blocker, report)}`)} />
        </>
      )}
      {actions?.(node)}
      {node.pods.length > 0 && (
        <Table
          label="Pods"
          initial={30}
          rows={node.pods}
          columns={{
            Pod: ({ workload, name }) => `${workload.split('/')[0]}/${name}`,
            'In this plan': fateOf,
          }}
        />
      )}
    </aside>
  );
}
