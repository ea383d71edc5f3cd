/** Reads the body and query of `POST /v1/reports`: a dump as it was saved, a request around one, or a snapshot. */

import { z } from '@hono/zod-openapi';
import {
  ByteBudget,
  type Bytes,
  decode,
  decodeStream,
  decompressed,
  isGzip,
  joined,
  peek,
} from '../../input/bytes.ts';
import { parseDocument } from '../../input/documents.ts';
import { ReadError, TooLargeError } from '../../input/read-error.ts';
import { isRecord, type JsonRecord } from '../../input/record.ts';
import { ObjectSet } from '../../kubernetes/input/object-set.ts';
import { DUMP_COMMAND } from '../../kubernetes/warnings.ts';
import { inDocumentOrder } from '../../model/input/document-order.ts';
import { optionsErrors } from '../../model/input/options-errors.ts';
import { RESTARTS } from '../../model/options/restarts.ts';
import { Options } from '../../model/options.ts';
import { isPlanFile, PLAN_FILE_ADVICE, type PlanRequest, readQuestion } from '../../model/read-question.ts';
import { readSnapshot } from '../../model/read-snapshot.ts';
import { Snapshot } from '../../model/snapshot.ts';
import { POLICY_PINS } from '../../model/warnings/assumptions.ts';
import { holdsSnapshot, prepareDump, readSavedRequest } from '../../planning/input.ts';
import type { Settings } from '../../planning/prepare.ts';
import { type Permissions, withPermissions } from '../../planning/solve-request.ts';
import { readManifests } from '../../planning/what-if.ts';
import { parsePrices } from '../../prices/parse.ts';
import { inTurns, MAX_BODY_BYTES, readBytes, readInput, streamBytes, validate } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { RequestProblem } from '../http/problem.ts';
import { DUMP_ADVICE, MAX_DUMP_BYTES, MAX_DUMP_MEMORY } from '../snapshots/dump-body.ts';
import { SnapshotRequest } from '../snapshots/snapshot-request.ts';

const { objects, prices: _, ...conversion } = SnapshotRequest.shape;

const PERMISSIONS = {
  allowRecreate: z.boolean().optional().describe('The same as the option `allowRecreate`.'),
  rightSize: z.boolean().optional().describe('Plan as if requests had been lowered to what usage allows.'),
  spot: z
    .boolean()
    .optional()
    .describe('Also allow spot nodes, for stateless workloads with several replicas.'),
  arm: z.boolean().optional().describe('Also allow new Arm nodes.'),
};

export const ReportRequest = z
  .strictObject({
    objects: objects.optional(),
    snapshot: Snapshot.optional(),
    options: Options.optional(),
    prices: z.unknown().optional().describe('Price rows, a price file as an object, or the text of one.'),
    catalog: z
      .unknown()
      .optional()
      .describe(
        'Lets the plan add nodes. `true`: of the types in `prices`, or without any the built-in ones. Otherwise a catalog, in the forms of `prices`.',
      ),
    add: z
      .string()
      .optional()
      .describe(
        'Manifests as `helm template` or Kustomize print them. The report answers in `room` whether they fit. Needs `objects`, and implies `makeRoom` and `catalog`.',
      ),
    addNamespace: z.string().optional().describe('For `add`: the namespace of manifests that state none.'),
    ...conversion,
    estimatePrices: z.boolean().optional().describe('Estimate the prices that are not given. Default true.'),
    ...PERMISSIONS,
  })
  .meta({ id: 'ReportRequest', description: 'Either `objects` with prices and settings, or a `snapshot`.' });

const parameter = (name: string, schema: z.ZodType<string>, description: string) =>
  schema.optional().openapi({ param: { name, in: 'query' }, description });
const flag = (name: string, description: string) => parameter(name, z.enum(['true', 'false']), description);

export const ReportQuery = z.strictObject({
  catalog: flag('catalog', 'Let the plan add nodes of cheaper instance types.'),
  restarts: parameter('restarts', z.enum(RESTARTS), 'The same as the option `restarts`.'),
  allowRecreate: flag('allowRecreate', 'Also move pods that must stop before their replacement starts.'),
  rightSize: flag('rightSize', 'Plan as if requests had been lowered to what usage allows.'),
  spot: flag('spot', 'Also allow spot nodes.'),
  arm: flag('arm', 'Also allow new Arm nodes.'),
  unpin: parameter(
    'unpin',
    z
      .string()
      .regex(
        new RegExp(`^(${POLICY_PINS.join('|')})(,(${POLICY_PINS.join('|')}))*$`),
        `not a list of ${POLICY_PINS.join(', ')}`,
      ),
    'Pin reasons to override, separated by commas.',
  ),
  makeRoom: flag('makeRoom', 'The same as the option `makeRoom`.'),
  addNamespace: parameter(
    'addNamespace',
    z.string().max(63),
    'For `add`: the namespace of manifests that state none.',
  ),
  reserve: parameter('reserve', z.enum(['none']), 'Keep no reserve for rollouts and node loss.'),
  options: parameter(
    'options',
    z.string().max(10_000),
    'Planning options as JSON. They override those of the body.',
  ),
});
type Query = z.infer<typeof ReportQuery>;

const readSettings = fieldsOf(z.strictObject({ ...conversion, ...PERMISSIONS }));

/**
 * @param maxMemory bytes that the reduced objects may take
 * @param bytes the body, if it is already being read
 * @returns a valid request, without the snapshot's defaults
 * @throws RequestProblem
 */
export async function readReportRequest(
  request: Request,
  query: Query,
  maxMemory = MAX_DUMP_MEMORY,
  bytes?: Bytes,
): Promise<PlanRequest> {
  try {
    const set = new ObjectSet(maxMemory);
    const body = isForm(request)
      ? await readForm(request, set)
      : await readFile(bytes ?? streamBytes(request, MAX_DUMP_BYTES, DUMP_ADVICE), set, 'the dump');
    const { catalog, allowRecreate, rightSize, spot, arm, unpin, add, addNamespace, ...rest } = {
      ...body,
      ...fromQuery(query, body),
    } as JsonRecord;
    const given = validate({ allowRecreate, rightSize, spot, arm, unpin }, (fields) =>
      readSettings(defined(fields)),
    );
    const manifests = await manifestsOf(add, addNamespace, set.size > 0);
    const permissions: Permissions = { ...given, catalog: (catalog ?? manifests !== undefined) !== false };
    const planRequest =
      set.size > 0 || 'objects' in rest
        ? fromDump(set, defined({ ...rest, catalog, unpin }), manifests)
        : fromSnapshot(rest, catalog, permissions);
    const permitted = withPermissions(planRequest, permissions);
    validate(permitted, readQuestion);
    return permitted;
  } catch (error) {
    if (error instanceof TooLargeError)
      throw new RequestProblem('body-too-large', `${error.message}. ${DUMP_ADVICE}`);
    throw error instanceof ReadError ? invalid(error.message) : error;
  }
}

async function manifestsOf(
  add: unknown,
  namespace: unknown,
  isDump: boolean,
): Promise<Settings['manifests']> {
  if (namespace !== undefined && (add === undefined || typeof namespace !== 'string'))
    throw invalid('expected the name of a namespace, together with "add"', '/addNamespace');
  if (add === undefined) return undefined;
  if (typeof add !== 'string') throw invalid('expected the text of manifests', '/add');
  if (!isDump) throw invalid('manifests need a dump, not a snapshot', '/add');
  const objects = await readManifests([add]).catch((error) => {
    throw error instanceof ReadError ? invalid(error.message, '/add') : error;
  });
  return { objects, namespace };
}

/** Like `readReportRequest`. A bare snapshot in JSON gets the strict parser, whose errors point into it. */
export async function readUpload(request: Request, query: Query, maxMemory?: number): Promise<PlanRequest> {
  const isJson = /^application\/json/i.test(request.headers.get('Content-Type') ?? '');
  if (!isJson || Object.keys(query).length > 0) return readReportRequest(request, query, maxMemory);
  const [head, all] = await peek(streamBytes(request, MAX_DUMP_BYTES, DUMP_ADVICE), MAX_BODY_BYTES + 1);
  if (head.length > MAX_BODY_BYTES || isGzip(head) || !isBare(new TextDecoder().decode(head)))
    return readReportRequest(request, query, maxMemory, all);
  return { snapshot: readInput(head, (body) => readSnapshot(body)).snapshot, options: {} };
}

function isBare(text: string): boolean {
  try {
    const fields = Object.keys(JSON.parse(text));
    return !['snapshot', 'objects', 'items', 'kind', '0'].some((key) => fields.includes(key));
  } catch {
    // YAML, UTF-16 and several documents are dumps that were sent as JSON.
    return !/apiVersion|^(nodes|snapshot):/m.test(text.replaceAll('\0', ''));
  }
}

function isForm({ headers }: Request): boolean {
  return /^multipart\/form-data/i.test(headers.get('Content-Type') ?? '');
}

/** Objects go into the set. @returns the documents that are none */
function readObjects(bytes: Bytes, set: ObjectSet, name: string): Promise<unknown[]> {
  const text = decodeStream(inTurns(new ByteBudget(MAX_DUMP_BYTES).count(decompressed(bytes))));
  return set.read(text, name, MAX_BODY_BYTES);
}

/** Objects go into the set. @returns the other fields of the request */
async function readFile(bytes: Bytes, set: ObjectSet, name: string): Promise<JsonRecord> {
  const [body, ...more] = await readObjects(bytes, set, name);
  if (body === undefined && set.size > 0) return {};
  if (more.length > 0 || set.size > 0)
    throw new ReadError(
      [body, ...more].some((each) => holdsSnapshot(each) || 'objects' in Object(each))
        ? 'a snapshot or request cannot be combined with other documents'
        : 'a document is not a Kubernetes object: it needs "kind" and "metadata"',
    );
  if (isRecord(body) && 'objects' in body) {
    if (!set.add(body['objects'], 'objects'))
      throw invalid('expected a List of Kubernetes objects', '/objects');
    return body;
  }
  if (isPlanFile(body)) throw new ReadError(PLAN_FILE_ADVICE);
  if (!holdsSnapshot(body))
    throw new ReadError(`found neither Nodes and Pods nor a snapshot. Take a dump with: ${DUMP_COMMAND}`);
  return 'snapshot' in body ? body : { snapshot: body };
}

const PARTS = ['dump', 'usage', 'prices', 'catalog', 'options', 'add'];
const USAGE_FORMS =
  'It takes the table of `kubectl top pods -A --containers`, PodMetrics or VerticalPodAutoscalers as JSON or YAML, or the output of `krr simple -q -f json`';

/** The form of `curl -F dump=@dump.json -F prices=@prices.csv`. It is buffered, so the usual size limit holds. */
async function readForm(request: Request, set: ObjectSet): Promise<JsonRecord> {
  const bytes = await readBytes(request, MAX_BODY_BYTES, 'Gzip the dump, or send it as the whole body.');
  const headers = { 'Content-Type': request.headers.get('Content-Type') ?? '' };
  const form = await new Response(bytes, { headers }).formData().catch(() => {
    throw new ReadError('the multipart form is damaged');
  });
  const body: JsonRecord = {};
  for (const [name, value] of form) {
    const content = new Uint8Array(await new Blob([value]).arrayBuffer());
    if (!PARTS.includes(name))
      throw new ReadError(`the form takes ${PARTS.join(', ')}, not ${name.slice(0, 100)}`);
    const fields = await readPart(name, once(content), set).catch((error) => {
      if (error instanceof ReadError) error.message = `the part "${name}": ${error.message}`;
      throw error;
    });
    Object.assign(body, fields);
  }
  return body['catalog'] === 'true' ? { ...body, catalog: true } : body;
}

async function readPart(name: string, bytes: Bytes, set: ObjectSet): Promise<JsonRecord> {
  if (name === 'dump') return readFile(bytes, set, name);
  if (name === 'usage') {
    const others = await readObjects(bytes, set, name).catch((error) => {
      if (error instanceof ReadError) error.message += `. ${USAGE_FORMS}`;
      throw error;
    });
    if (others.length > 0) throw new ReadError(`found no usage. ${USAGE_FORMS}`);
    return {};
  }
  const text = decode(
    joined(await Array.fromAsync(new ByteBudget(MAX_BODY_BYTES).count(decompressed(bytes)))),
  );
  return { [name]: name === 'options' ? parseDocument(text) : text };
}

async function* once(bytes: Uint8Array): Bytes {
  yield bytes;
}

/** The query's fields in the form of the body's. */
function fromQuery(
  { makeRoom, addNamespace, unpin, reserve, restarts, options, ...flags }: Query,
  body: JsonRecord,
): JsonRecord {
  const chosen = options === undefined ? {} : parseDocument(options);
  if (!isRecord(chosen)) throw new RequestProblem('invalid-parameter', 'options: expected a JSON object');
  const switches = Object.entries(flags).filter(
    ([name, text]) => !(name === 'catalog' && text === 'true' && body[name]),
  );
  const own = body['options'] ?? {};
  return {
    ...Object.fromEntries(switches.map(([name, text]) => [name, text === 'true'])),
    ...(addNamespace && { addNamespace }),
    ...(unpin && { unpin: [body['unpin'] ?? [], unpin.split(',')].flat() }),
    options: isRecord(own)
      ? {
          ...own,
          ...chosen,
          ...(makeRoom && { makeRoom: makeRoom === 'true' }),
          ...(reserve && { reserve }),
          ...(restarts && { restarts }),
        }
      : own,
  };
}

function fromDump(
  set: ObjectSet,
  { objects: _, options, prices, catalog, ...fields }: JsonRecord,
  manifests?: Settings['manifests'],
): PlanRequest {
  const errors = optionsErrors(options, ['options']);
  if (errors.total > 0) validate({ options }, (body) => inDocumentOrder(body, '', [errors]));
  const notices: string[] = [];
  const [priced, offered] = Object.entries({ prices, catalog }).map(([name, value]) => {
    if (value === undefined || (name === 'catalog' && typeof value === 'boolean')) return undefined;
    try {
      return parsePrices(typeof value === 'string' ? value : JSON.stringify(value), (text) =>
        notices.push(`${name}: ${text}`),
      );
    } catch (error) {
      throw error instanceof ReadError ? invalid(error.message, `/${name}`) : error;
    }
  });
  const settings = validate(fields, readSettings) as Settings;
  const { pools } = options as Options;
  // As on the command line, a catalog also prices the running nodes unless something else does.
  const base = priced ?? (settings.nodeTotalHourlyCost ? undefined : offered);
  const { snapshot } = validate(set, () =>
    prepareDump(set, {
      estimatePrices: true,
      ...base,
      ...settings,
      catalog: offered,
      pools,
      notices,
      manifests,
    }),
  );
  return { snapshot, options: { ...(options as Options), ...(manifests && { makeRoom: true }) } };
}

function fromSnapshot(body: JsonRecord, catalog: unknown, { unpin = [] }: Permissions): PlanRequest {
  if (catalog !== undefined && typeof catalog !== 'boolean')
    throw invalid('a catalog needs a dump; for a snapshot, set options.openable', '/catalog');
  if (unpin.some((pin) => pin !== 'empty-dir')) throw invalid('a snapshot has its own pins', '/unpin');
  return validate(body, () => readSavedRequest(body));
}

function defined(fields: unknown): JsonRecord {
  return Object.fromEntries(Object.entries(fields as JsonRecord).filter(([, value]) => value !== undefined));
}

function invalid(message: string, pointer = ''): RequestProblem {
  const input = { errors: [{ pointer, code: 'format' as const, message }], total: 1 };
  return new RequestProblem('invalid-input', pointer === '' ? message : `${pointer}: ${message}`, { input });
}
