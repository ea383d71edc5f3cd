import { z } from '@hono/zod-openapi';
import { ReadError } from '../../input/read-error.ts';
import { BILL_TERMS, PriceRow, SETTINGS } from '../../kubernetes/settings.ts';
import type { ClusterSnapshot } from '../../kubernetes/to-snapshot.ts';
import { AMOUNT_RULES } from '../../model/input/amount-rules.ts';
import { inDocumentOrder } from '../../model/input/document-order.ts';
import { field } from '../../model/input/readable.ts';
import { structureOf } from '../../model/input/structure.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { LIMITS } from '../../model/limits.ts';
import { Snapshot } from '../../model/snapshot.ts';
import { Money } from '../../model/values/amounts.ts';
import { ErrorList, kindOf } from '../../model/values/error-list.ts';
import { NodeName } from '../../model/values/names.ts';
import { prepareCluster, type Settings } from '../../planning/prepare.ts';

/** The request format of `POST /v1/snapshots`, and its validation. */

const CostSample = z
  .strictObject({
    metric: z.record(z.string().max(1_000), z.string().max(10_000)).meta({ maxProperties: 250 }),
    value: z.tuple([z.number(), z.string().max(64)]),
  })
  .meta({ id: 'CostSample' });

const others = {
  currency: Snapshot.shape.currency,
  nodePrices: z
    .record(NodeName, Money)
    .meta({ maxProperties: LIMITS.nodes })
    .optional()
    .describe('Hourly prices by node name. Overrides all other sources.'),
  prices: z.array(PriceRow).meta({ maxItems: LIMITS.nodes }).optional().describe('Prices by instance type.'),
  nodeTotalHourlyCost: z
    .array(CostSample)
    .meta({ maxItems: LIMITS.nodes })
    .optional()
    .describe(
      '`data.result` of the Prometheus query `node_total_hourly_cost` (OpenCost). Used for nodes with no other price.',
    ),
  ...BILL_TERMS,
  calls: Snapshot.shape.calls.describe('The call graph, such as `calls` of `POST /v1/call-graphs`.'),
  ...SETTINGS,
};

export const SnapshotRequest = z
  .strictObject({
    objects: z
      .record(z.string(), z.unknown())
      .describe('A List of Kubernetes objects, as `kubectl get nodes,pods,… -A -o json` prints it.'),
    ...others,
  })
  .meta({
    id: 'SnapshotRequest',
    description:
      'Cluster objects and node prices. Price sources in order of precedence: `nodePrices`, the node annotation or label `restow.dev/price-per-hour`, `prices`, `nodeTotalHourlyCost`. Without any, the price is unknown, not zero.',
  });

/** `kubernetes/` validates the objects. This only checks that they are present. */
const checkBody = structureOf(z.strictObject({ objects: z.literal(true), ...others }), AMOUNT_RULES);

export function readSnapshotRequest(body: unknown): ClusterSnapshot | InputErrors {
  const errors = new ErrorList();
  const objects = field(body, 'objects');
  const isObject = kindOf(body) === 'object';
  const fields = isObject && objects !== undefined ? { ...(body as object), objects: true } : body;
  checkBody(fields, [], errors);
  const inObjects = new ErrorList();
  const given = errors.total === 0 ? (fields as Settings) : {};
  let answer: ClusterSnapshot | undefined;
  try {
    answer =
      objects === undefined
        ? undefined
        : prepareCluster(objects, { ...given, refusesMistakes: true }, inObjects);
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    inObjects.add(['objects'], 'format', () => error.message);
  }
  if (answer !== undefined && errors.total + inObjects.total === 0) return answer;
  return inDocumentOrder(body, '', [errors, inObjects]);
}
