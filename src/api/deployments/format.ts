import { z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { Amount } from '../../model/values/amounts.ts';
import { PlainName } from '../../model/values/names.ts';
import type { Bill } from '../../planning/bill-format.ts';
import { monthlyAmount } from '../../planning/report/wording.ts';
import { deploymentByName, type KnownDeployment, type StoredSnapshot } from '../../store/deployments.ts';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { DeploymentOverview } from './overview.ts';

/** Named deployments as the API shows them. */

export const DeploymentSnapshot = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    confirmedAt: Moment.describe('When this snapshot was last uploaded.'),
    digest: z.string().describe('Digest of the canonical snapshot. In quotes, it is the ETag.'),
    clusterId: z.string().optional(),
    nodes: z.int(),
    workloads: z.int(),
    replicas: z.int(),
    bill: z
      .strictObject({
        currency: z.string(),
        monthly: Amount.describe('For all nodes that have a price, with commitments and traffic.'),
        unpricedNodes: z.int(),
        isEstimated: z.boolean().optional(),
      })
      .meta({
        id: 'SnapshotBill',
        description: 'In the list of snapshots, which so gives the bill over time.',
      })
      .optional(),
    warnings: z
      .array(z.string())
      .optional()
      .describe(
        'In the answer to an upload: the settings that were ignored, the stored limits that were kept or removed, and the pins that were lifted.',
      ),
  })
  .meta({ id: 'DeploymentSnapshot', description: 'Metadata of a stored snapshot.' });

export const Deployment = z
  .strictObject({
    name: PlainName,
    createdAt: Moment,
    snapshot: DeploymentSnapshot,
    revision: z
      .string()
      .optional()
      .describe(
        'Changes with the stored options, the compliance rules and each claim. Read open reviews again then.',
      ),
    boundClusterId: z.string().optional().describe('The only cluster whose snapshots are accepted.'),
    hasRefusedCluster: z.boolean().optional().describe('True if that binding has refused an upload.'),
    overview: DeploymentOverview.optional(),
  })
  .meta({ id: 'Deployment', description: 'A deployment with its latest snapshot.' });

export const EXAMPLE_SNAPSHOT = {
  id: 'snp_7c1e5a0b3d924f68a1b2c3d4e5f60718',
  createdAt: '2026-12-01T08:00:00.000Z',
  confirmedAt: '2026-12-01T08:15:00.000Z',
  digest: 'sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08',
  nodes: 3,
  workloads: 3,
  replicas: 3,
};
export const EXAMPLE_DEPLOYMENT = {
  name: 'shop',
  createdAt: '2026-12-01T08:00:00.000Z',
  snapshot: EXAMPLE_SNAPSHOT,
};

export const deploymentParams = z.object({
  name: PlainName.meta({ example: EXAMPLE_DEPLOYMENT.name }),
});

export function snapshotShown(
  snapshot: Omit<StoredSnapshot, 'tenant' | 'deployment' | 'staleAt'>,
): z.infer<typeof DeploymentSnapshot> {
  const { id, createdAt, confirmedAt, digest, clusterId, nodes, workloads, replicas } = snapshot;
  return {
    id,
    createdAt: moment(createdAt),
    confirmedAt: moment(confirmedAt),
    digest,
    ...(clusterId && { clusterId }),
    nodes,
    workloads,
    replicas,
  };
}

export function snapshotWithBill(snapshot: StoredSnapshot): z.infer<typeof DeploymentSnapshot> {
  if (!snapshot.bill) return snapshotShown(snapshot);
  const { currency, perHour, unpriced, isEstimated }: Bill = JSON.parse(snapshot.bill);
  return {
    ...snapshotShown(snapshot),
    bill: {
      currency,
      monthly: monthlyAmount(perHour),
      unpricedNodes: unpriced,
      ...(isEstimated && { isEstimated }),
    },
  };
}

export function deploymentShown({ deployment, snapshot }: KnownDeployment): z.infer<typeof Deployment> {
  const { name, createdAt, clusterId, options, complianceVersion, claims } = deployment;
  return {
    name,
    createdAt: moment(createdAt),
    snapshot: snapshotShown(snapshot),
    revision: [complianceVersion, claims, options].join('-'),
    ...(clusterId && { boundClusterId: clusterId }),
    ...(deployment.hasRefusedCluster === 1 && { hasRefusedCluster: true }),
  };
}

export function nameOf(context: Context<AppEnv>): string {
  return context.req.param('name') ?? '';
}

/** @throws RequestProblem `not-found` */
export async function findDeployment(context: Context<AppEnv>): Promise<KnownDeployment> {
  const name = nameOf(context);
  const found = await deploymentByName(storeOf(context), name);
  if (!found) throw noSuch('deployment', name);
  return found;
}
