import type { EndpointSlice } from 'kubernetes-types/discovery/v1';
import { Unvalidated } from '../../src/kubernetes/input/unvalidated.ts';
import { matches, readSelector } from '../../src/kubernetes/objects/label-selector.ts';
import { ErrorList } from '../../src/model/values/error-list.ts';
import type { ConversionSettings } from '../../src/planning/request.ts';
import type { PriceBook } from '../../src/prices/format.ts';
import { isAllowed } from '../cluster/access-review.ts';
import { collectServices } from '../cluster/add-ons.ts';
import { hasPolicies } from '../cluster/admission-policies.ts';
import { throwUnless } from '../cluster/api-error.ts';
import { collect } from '../cluster/collect.ts';
import type { Kube } from '../cluster/kube.ts';
import { type ClusterState, convertObjects } from '../cluster/state.ts';
import { Journal } from '../execute/journal/journal.ts';
import { isSweeperAlive, sweptNamespaces } from '../execute/journal/sweeper-lease.ts';
import { NAMESPACE } from '../execute/objects/names.ts';
import { gateApi } from '../execute/scheduling-gate/gate.ts';
import { outdatedRoles } from './outdated-roles.ts';
import { tryMoves } from './refused-writes.ts';
import { deniedRights, type Right } from './rights.ts';
import type { Server } from './server.ts';
import { type ConfiguredWebhook, deadWebhooks, type Webhook } from './webhooks.ts';

/** Reads whatever the user has permission for, and makes no request that would be forbidden. */
export async function examine(
  kube: Kube,
  prices: PriceBook & ConversionSettings,
): Promise<{ server: Server; cluster: ClusterState | undefined }> {
  const seesLeases = await isAllowed(kube, {
    group: 'coordination.k8s.io',
    resource: 'leases',
    verb: 'get',
    namespace: NAMESPACE,
  });
  const scope = seesLeases ? await sweptNamespaces(kube) : ['*'];
  const denied = await deniedRights(kube, scope);
  const may = (verb: string, resource: string) =>
    !denied.some((right) => right.verb === verb && right.resource === resource && right.name === undefined);
  const isPlanner = !denied.some(({ role }) => role === 'restow-planner');
  const cluster = isPlanner
    ? convertObjects(await collect(kube), prices, 'the cluster', await collectServices(kube, () => {}))
    : undefined;
  const hasNamespace = cluster?.collected
    .all('Namespace')
    .some(({ metadata }) => metadata?.name === NAMESPACE);
  const isInstalled = hasNamespace && (await mayHaveRoles(kube));
  const server: Server = {
    version: (await kube.get<{ gitVersion: string }>('/version')).gitVersion,
    denied,
    isInstalled,
    policy: may('get', 'mutatingadmissionpolicies') ? await policyOf(kube) : undefined,
    isSweeperAlive: may('get', 'leases') ? await isSweeperAlive(kube) : undefined,
    run: may('get', 'configmaps') ? (await Journal.read(kube))?.progress.run : undefined,
    webhooks: cluster && mayDiagnose(denied) ? await webhooksOf(kube, cluster) : undefined,
    roleFindings: await outdatedRoles(kube),
  };
  // Missing permissions and dead webhooks have findings of their own.
  const mayWrite =
    isInstalled &&
    !denied.some(({ role }) => /executor|adopter|keeper/.test(role)) &&
    deadWebhooks(server.webhooks ?? []).length === 0;
  const rejections = cluster && mayWrite ? await tryMoves(kube, cluster, server.isSweeperAlive) : undefined;
  return { server: { ...server, rejections }, cluster };
}

/** The namespace outlasts an uninstallation, but the roles do not. Only an administrator can tell. */
async function mayHaveRoles(kube: Kube): Promise<boolean> {
  const role = { group: 'rbac.authorization.k8s.io', resource: 'clusterroles', name: 'restow-planner' };
  if (!(await isAllowed(kube, { ...role, verb: 'get' }))) return true;
  const path = `/apis/${role.group}/v1/${role.resource}/${role.name}`;
  return (await kube.get(path).catch(throwUnless(404))) !== undefined;
}

function mayDiagnose(denied: readonly Right[]): boolean {
  return !denied.some(({ role }) => role === 'restow-doctor');
}

async function policyOf(kube: Kube): Promise<Server['policy']> {
  if ((await gateApi(kube)) !== undefined) return 'installed';
  return (await hasPolicies(kube)) ? 'absent' : 'unknown';
}

interface Configuration {
  readonly metadata: { readonly name: string };
  readonly webhooks?: readonly Webhook[];
}

const REGISTRATION = '/apis/admissionregistration.k8s.io/v1';

async function webhooksOf(kube: Kube, cluster: ClusterState): Promise<ConfiguredWebhook[]> {
  const [validating, mutating, slices] = await Promise.all([
    kube.get<{ items: Configuration[] }>(`${REGISTRATION}/validatingwebhookconfigurations`),
    kube.get<{ items: Configuration[] }>(`${REGISTRATION}/mutatingwebhookconfigurations`),
    kube.get<{ items: EndpointSlice[] }>('/apis/discovery.k8s.io/v1/endpointslices'),
  ]);
  const served = new Set(
    slices.items
      .filter(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false))
      .map(({ metadata }) => `${metadata?.namespace}/${metadata?.labels?.['kubernetes.io/service-name']}`),
  );
  const configured = (kind: string, { items }: { items: Configuration[] }) =>
    items.flatMap(({ metadata, webhooks = [] }) =>
      webhooks.map((webhook): ConfiguredWebhook => {
        const { service } = webhook.clientConfig;
        return {
          configuration: `${kind} ${metadata.name}`,
          webhook,
          isServed: service && served.has(`${service.namespace}/${service.name}`),
          isConcerned: isConcerned(webhook, cluster),
        };
      }),
    );
  return [
    ...configured('ValidatingWebhookConfiguration', validating),
    ...configured('MutatingWebhookConfiguration', mutating),
  ];
}

/** Whether a webhook's selector matches a namespace with movable pods. */
function isConcerned(
  { name, namespaceSelector = {} }: Webhook,
  { snapshot, collected }: ClusterState,
): boolean {
  const movable = snapshot.workloads.filter(({ movable }) => movable !== false);
  const moving = new Set(movable.map(({ namespace = 'default' }) => namespace));
  const origin = { title: name, errors: new ErrorList(), faulty: new Set<string>() };
  const selector = readSelector(new Unvalidated(namespaceSelector, origin, [], 'namespaceSelector'));
  return collected
    .all('Namespace')
    .some(
      ({ metadata }) =>
        moving.has(metadata?.name ?? '') &&
        matches(selector, new Map(Object.entries(metadata?.labels ?? {}))),
    );
}
