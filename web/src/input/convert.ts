import { readClusterFiles } from '../../../client/input/cluster-files.ts';
import { untouchedNodes } from '../../../client/planning/untouched.ts';
import { readPriceFile } from '../../../client/prices/file.ts';
import { machinesOf } from '../../../client/report/nodes.ts';
import type { ReportSource } from '../../../client/report/report.ts';
import { errorText, objectErrorText } from '../../../client/terminal/input-errors.ts';
import { ReadError } from '../../../src/input/read-error.ts';
import { groupMinimums } from '../../../src/kubernetes/groups/minimums.ts';
import { readNodes } from '../../../src/kubernetes/groups/templates.ts';
import type { ObjectSet } from '../../../src/kubernetes/input/object-set.ts';
import { describesNodeGroups } from '../../../src/kubernetes/input/prune.ts';
import { toSnapshot } from '../../../src/kubernetes/to-snapshot.ts';
import { DUMP_COMMAND } from '../../../src/kubernetes/warnings.ts';
import { inDocumentOrder } from '../../../src/model/input/document-order.ts';
import { ErrorList } from '../../../src/model/input/error-list.ts';
import type { Options } from '../../../src/model/options.ts';
import { readQuestion } from '../../../src/model/read-question.ts';
import { readSnapshot } from '../../../src/model/read-snapshot.ts';
import type { PolicyPin } from '../../../src/model/warnings/assumptions.ts';
import { mount } from './files.ts';

export interface Input {
  title: string;
  files: File[];
  prices?: File;
  unpin?: PolicyPin[];
}

export interface Cluster extends ReportSource {
  isDump: boolean;
  /** From a plan request, or implied by a dump's node groups. */
  options: Options;
}

export async function convert(input: Input): Promise<Cluster> {
  const content = await readClusterFiles(input.files.map(mount));
  if ('objects' in content) return fromDump(content.objects, input);
  const { warnings, immovable: _, pending: __, reasons: ___, ...request } = content.document;
  const isWrapped = 'snapshot' in request;
  const parsed = isWrapped ? readQuestion(request) : readSnapshot(content.document);
  if ('errors' in parsed) throw new ReadError(errorText(input.title, parsed));
  const listed = isWrapped && Array.isArray(warnings) ? warnings : [];
  return {
    options: {},
    ...parsed,
    warnings: listed.filter((each) => typeof each?.message === 'string'),
    isDump: false,
  };
}

function fromDump({ list, partial }: ObjectSet, { title, prices, unpin }: Input): Cluster {
  for (const needed of ['Node', 'Pod'])
    if (!list.items.some(({ kind }) => kind === needed))
      throw new ReadError(`${title}: the dump has no ${needed}s. Take a full one:\n  ${DUMP_COMMAND}`);
  const notices: { code: string; message: string }[] = [];
  const warn = (message: string): unknown => notices.push({ code: 'input', message });
  const objects = { ...list, items: list.items.filter((item) => !describesNodeGroups(item)) };
  const errors = new ErrorList();
  const given = {
    estimatePrices: true,
    unpin,
    partial: [...partial],
    ...(prices && readPriceFile(mount(prices), warn)),
  };
  const cluster = toSnapshot(objects, given, errors);
  if (errors.total > 0)
    throw new ReadError(objectErrorText(title, inDocumentOrder({ objects }, '', [errors])));

  const nodes = readNodes(list.items.filter(({ kind }) => kind === 'Node'));
  const pools = groupMinimums(list.items.filter(describesNodeGroups), nodes, warn);
  // Pools select by labels that snapshots otherwise omit.
  const keys = new Set(pools.flatMap(({ selector }) => Object.keys(selector)));
  const poolLabels = new Map(
    nodes.map(({ name, labels }) => [name, [...labels].filter(([key]) => keys.has(key))]),
  );
  for (const node of cluster.snapshot.nodes)
    for (const [key, value] of poolLabels.get(node.name) ?? [])
      node.labels = { ...node.labels, [key]: value };
  const untouched = { nodes: untouchedNodes(cluster, pools) };
  return {
    ...cluster,
    warnings: [...cluster.warnings, ...notices],
    machines: machinesOf(nodes),
    isDump: true,
    options: {
      ...(pools.length > 0 && { pools }),
      ...(untouched.nodes.length > 0 && { keep: untouched, exclude: untouched }),
    },
  };
}
