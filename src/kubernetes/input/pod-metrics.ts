/** Turns the text of `kubectl top pods` into the metrics API's PodMetrics. */
import { ReadError } from '../../input/read-error.ts';
import type { JsonRecord } from '../../input/record.ts';
import { parseQuantity } from '../../model/quantity.ts';

const [CPU, MEMORY] = ['CPU(cores)', 'MEMORY(bytes)'];
/** The names in a row without a header, by their number. Two may also be a pod and a container, which then match no pod. */
const NAMES = [['NAME'], ['NAMESPACE', 'NAME'], ['NAMESPACE', 'POD', 'NAME']];
/** What loops and terminals put between samples: times, prompts, rulers, comments and errors. */
const NOISE =
  /\d:\d\d|\d{4}-\d\d-\d\d|^\d{10}$|\btop (po|pods?)\b|^[#$>`]|[$#%>]$|^[-=_*\s,;"]*$|^(error|warning|no resources|unable to|sep=)/i;
/** A time that a loop has put before a line. */
const TIME = /^.*\d[:-]\d\d[:-]\d\d(\S*\s(UTC|[A-Z]{1,3}[SD]?T)\b|[^\s,;]*)(\s\d{4}\b)?/;

const COLOUR = /\p{Cc}\[[\d;]*[a-zA-Z]/gu;

/** The lines without colour codes, cut to a length that no row has. */
function linesOf(text: string): string[] {
  return text.split(/\r\n?|\n/).map((line) => line.slice(0, 1_000).replaceAll(COLOUR, '').trim());
}

function cellsOf(line: string): string[] {
  return line.split(/[\s,;"]+/).filter(Boolean);
}

/** With or without `--all-namespaces`, `--containers` and `--show-swap`. */
function headerIn(line: string): string[] | undefined {
  const cells = cellsOf(line);
  const header = cells.slice(cells.findIndex((cell) => /^(NAMESPACE|POD|NAME)$/.test(cell)));
  return /^(NAMESPACE )?(POD )?NAME CPU\(cores\) MEMORY\(bytes\)/.test(header.join(' ')) ? header : undefined;
}

/** The columns of a row that `--no-headers` prints. */
function impliedHeader(line: string): string[] | undefined {
  const cells = cellsOf(line.replace(TIME, ''));
  const names = NAMES[cells.length - 3];
  return names && /^([a-z\d][\w.-]* )+\d+m \d+Mi$/.test(cells.join(' '))
    ? [...names, CPU, MEMORY]
    : undefined;
}

/** Whether a header or a row comes before anything that looks like JSON or YAML. */
export function isTopOutput(head: string): boolean {
  for (const line of linesOf(head)) {
    if (/^(\{|\[\s*(["{[]|$))/.test(line) || (/^(- )?\w+:( |$)/.test(line) && !NOISE.test(line)))
      return false;
    if (headerIn(line) ?? impliedHeader(line)) return true;
  }
  return false;
}

/** A header, or a repeated row, starts another sample, as when the command runs in a loop. @throws ReadError */
export function metricsOfTop(text: string): JsonRecord {
  const pods = new Map<string, { metadata: JsonRecord; timestamp: string; containers: JsonRecord[] }>();
  let columns: string[] | undefined;
  let [sample, isTotal] = [0, false];
  for (const [i, line] of linesOf(text).entries()) {
    const header = headerIn(line);
    if (header) sample++;
    columns = header ?? columns ?? impliedHeader(line);
    // `--sum` prints the totals below a ruler.
    const isSkipped = header || isTotal || !columns;
    isTotal = line === '' ? isTotal : /^[\s,;"]*_{4}/.test(line);
    const row = isSkipped ? undefined : rowOf(line, columns ?? [], i + 1);
    if (!row) continue;
    const { namespace, name, container } = row;
    const key = (): string => `${sample} ${namespace}/${name}`;
    if (pods.get(key())?.containers.some((each) => each['name'] === container['name'])) sample++;
    const pod = pods.get(key()) ?? { metadata: { namespace, name }, timestamp: `${sample}`, containers: [] };
    pods.set(key(), pod);
    pod.containers.push(container);
  }
  return { apiVersion: 'metrics.k8s.io/v1beta1', kind: 'PodMetricsList', items: [...pods.values()] };
}

/** @returns undefined for noise @throws ReadError */
function rowOf(
  line: string,
  columns: readonly string[],
  number: number,
): { namespace: string | undefined; name: string | undefined; container: JsonRecord } | undefined {
  const plain = cellsOf(line);
  const cells = plain.length > columns.length ? cellsOf(line.replace(TIME, '')) : plain;
  const cell = (title: string): string | undefined => cells[columns.indexOf(title)];
  const usage = { cpu: cell(CPU), memory: cell(MEMORY) };
  // kubectl always prints the units, so a bare number was edited, and is not in bytes or cores.
  const bare = Object.values(usage).find((each) => /^[1-9]\d{2,5}$/.test(each ?? ''));
  if (bare && cells.length === columns.length)
    throw new ReadError(
      `line ${number}: ${bare} has no unit. Write CPU as ${bare}m, and memory as ${bare}Mi`,
    );
  if (
    cells.length === columns.length &&
    Object.values(usage).every((each) => parseQuantity(each ?? '') !== null)
  )
    return {
      namespace: cell('NAMESPACE'),
      name: cell('POD') ?? cell('NAME'),
      container: { ...(cell('POD') && { name: cell('NAME') }), usage },
    };
  if (NOISE.test(line)) return undefined;
  throw new ReadError(`line ${number}: expected the columns ${columns.join(', ').slice(0, 200)}`);
}
