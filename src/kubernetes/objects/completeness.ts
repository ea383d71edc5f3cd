import { recordAt } from '../../input/record.ts';
import type { AddOns } from '../input/add-ons.ts';
import type { Dump } from '../input/dump.ts';
import { KINDS, type Kind, kindNamed, metaOf } from '../input/kinds.ts';
import { MISSING_PODS } from '../warnings.ts';
import { type ClusterPod, controllersOf } from './pod.ts';

export interface Sign {
  readonly subject: string;
  /** `missing-pods` if the sign proves that pods are missing, so that no plan may be made. */
  readonly cause?: typeof MISSING_PODS | undefined;
}

/**
 * An owner's counter lags behind its pods for a moment, so a whole dump may lack a few that it reports. It does not lack
 * this many, or this many in namespaces that have no other pod.
 */
const BEYOND_CHANCE = { pods: 5, inEmptyNamespaces: 2 };
const MAX_NAMES_LENGTH = 200;

/** Signs that a dump lacks objects, so that nodes may look emptier than they are or pods less movable. */
export function signsOfPartialDump(dump: Dump, pods: readonly ClusterPod[], addOns: AddOns): Sign[] {
  const cause = MISSING_PODS;
  if (!dump.has('Pod')) return [{ subject: 'There are no Pods', cause }];
  const missing = [...referencedKinds(dump, pods)].filter((kind) => !dump.has(kind)).sort();
  // The pods of added manifests, which no scheduler has seen, say nothing about the dump.
  const seen = dump
    .all('Pod')
    .filter(
      ({ claimed: { raw } }) => recordAt(raw, 'spec')['nodeName'] || recordAt(raw, 'status')['conditions'],
    );
  const namespaces = new Set(seen.map(({ namespace }) => namespace));
  const ofServices = new Set(
    addOns.all('Service').map((each) => `${recordAt(each, 'metadata')['namespace'] ?? 'default'}`),
  );
  const { lacking, isCertain } = ownersLackingPods(dump, namespaces);
  const absent = absentNamespaces(dump, ofServices);
  const listed = (names: readonly string[]): string => names.join(', ').slice(0, MAX_NAMES_LENGTH);
  const signs: (Sign | false)[] = [
    missing.length > 0 && { subject: `There are no ${missing.map((kind) => `${kind}s`).join(', ')}` },
    namespaces.size === 1 && singleNamespace(dump, [...namespaces][0], ofServices),
    // Every cluster has the Service default/kubernetes, so Services without it are those of some namespaces.
    ofServices.size > 0 &&
      !ofServices.has('default') &&
      hasKubelets(dump) && { subject: 'The Services of the namespace default are missing', cause },
    lacking.length > 0 && {
      subject: `The pods of running workloads are missing: ${listed(lacking)}`,
      cause: isCertain ? cause : undefined,
    },
    absent.length > 0 && {
      subject: `Volumes are bound to claims in ${listed(absent)}, of which the dump has nothing`,
      cause,
    },
  ];
  return signs.filter((sign) => sign !== false);
}

/** Simulated nodes report a version such as `kwok-v0.7.0` or `fake`. */
function hasKubelets(dump: Dump): boolean {
  return dump
    .all('Node')
    .some(({ claimed }) => /^v?\d/.test(`${recordAt(claimed.raw, 'status', 'nodeInfo')['kubeletVersion']}`));
}

/** A cluster with real kubelets has system pods as well as applications, except under EKS Auto Mode. */
function singleNamespace(dump: Dump, namespace: string, ofServices: ReadonlySet<string>): Sign | false {
  const nodes = dump.all('Node').map(({ claimed }) => claimed.raw);
  // Only an export of all namespaces has the Services of another one, such as `default/kubernetes`.
  if (
    !(hasKubelets(dump) || namespace === 'kube-system') ||
    [...ofServices].some((each) => each !== namespace)
  )
    return false;
  const mayBeWhole =
    ofServices.size === 0 &&
    nodes.every((node) => recordAt(node, 'metadata', 'labels')['eks.amazonaws.com/compute-type'] === 'auto');
  return {
    subject: `All pods are in the namespace ${namespace.slice(0, 63)}`,
    cause: mayBeWhole ? undefined : MISSING_PODS,
  };
}

/** The namespaces that have a bound claim, and no object in the dump. A namespace that is being deleted is none. */
function absentNamespaces(dump: Dump, ofServices: ReadonlySet<string>): string[] {
  const claimed = new Set(
    dump.all('PersistentVolume').flatMap(({ claimed: { raw } }) => {
      const { namespace } = recordAt(raw, 'spec', 'claimRef');
      return typeof namespace === 'string' && recordAt(raw, 'status')['phase'] === 'Bound' ? namespace : [];
    }),
  ).difference(ofServices);
  for (const kind of claimed.size > 0 ? (Object.keys(KINDS) as Kind[]) : [])
    for (const { namespace } of dump.all(kind)) claimed.delete(namespace);
  const active = new Set(
    dump
      .all('Namespace')
      .flatMap(({ name, claimed: { raw } }) =>
        recordAt(raw, 'status')['phase'] === 'Terminating' ? [] : name,
      ),
  );
  return [...claimed].filter((name) => active.has(name) || !dump.has('Namespace')).sort();
}

function referencedKinds(dump: Dump, pods: readonly ClusterPod[]): Set<Kind> {
  const controllers = [
    ...pods.flatMap((pod) => pod.controllers),
    ...dump.all('ReplicaSet').flatMap((set) => controllersOf(metaOf(set).at('ownerReferences'))),
  ];
  const owners = new Set(controllers.map(({ apiVersion, kind }) => kindNamed(apiVersion, kind)));
  const kinds = new Set<Kind>(
    (['ReplicaSet', 'Deployment', 'StatefulSet'] as const).filter((kind) => owners.has(kind)),
  );
  if (kinds.has('ReplicaSet') && !dump.has('ReplicaSet')) kinds.add('Deployment');
  if (pods.some(({ nodeName, volumes }) => nodeName && volumes.some(({ kind }) => kind === 'claim')))
    kinds.add('PersistentVolumeClaim').add('PersistentVolume');
  if (dump.all('PersistentVolume').some(({ claimed }) => 'csi' in recordAt(claimed.raw, 'spec')))
    kinds.add('CSINode');
  return kinds;
}

/**
 * The owners whose pods the dump lacks. kubectl lists pods before their owners, so an owner that changed after the
 * newest pod does not prove that the export left any out.
 */
function ownersLackingPods(
  dump: Dump,
  withPods: ReadonlySet<string>,
): { lacking: string[]; isCertain: boolean } {
  const newestPod =
    dump.all('Pod').reduce((most, { claimed }) => Math.max(most, versionOf(claimed.raw)), 0) || Infinity;
  const all = shortfallsOf(dump, withPods);
  const proofs = all.filter(({ version }) => version <= newestPod);
  const sum = (some: readonly Shortfall[]): number => some.reduce((total, { pods }) => total + pods, 0);
  return {
    lacking: all
      .flatMap(({ owner, version, isNamespaceEmpty }) =>
        version <= newestPod || isNamespaceEmpty ? owner : [],
      )
      .sort(),
    isCertain:
      sum(proofs) >= BEYOND_CHANCE.pods ||
      sum(proofs.filter(({ isNamespaceEmpty }) => isNamespaceEmpty)) >= BEYOND_CHANCE.inEmptyNamespaces,
  };
}

function versionOf(object: unknown): number {
  return Number(recordAt(object, 'metadata')['resourceVersion']) || 0;
}

/** An owner reports this many more ready replicas than the dump has pods of it. */
interface Shortfall {
  readonly owner: string;
  readonly pods: number;
  readonly version: number;
  readonly isNamespaceEmpty: boolean;
}

function shortfallsOf(dump: Dump, withPods: ReadonlySet<string>): Shortfall[] {
  const counts = new Map<string, number>();
  const addToOwners = (object: unknown, count: number): void => {
    const { namespace = 'default', ownerReferences } = recordAt(object, 'metadata');
    for (const owner of Array.isArray(ownerReferences) ? ownerReferences : []) {
      const key = `${owner?.kind} ${namespace}/${owner?.name}`;
      counts.set(key, (counts.get(key) ?? 0) + count);
    }
  };
  for (const { claimed } of dump.all('Pod')) addToOwners(claimed.raw, 1);
  return (['ReplicaSet', 'StatefulSet', 'Deployment'] as const).flatMap((kind) =>
    dump.all(kind).flatMap(({ namespace, name, claimed: { raw } }) => {
      const owner = `${kind} ${namespace}/${name}`;
      const count = counts.get(owner) ?? 0;
      const isNamespaceEmpty = !withPods.has(namespace);
      const isTraceable = kind !== 'Deployment' || counts.has(owner) || isNamespaceEmpty;
      const ready = Number(recordAt(raw, 'status')['readyReplicas']) || 0;
      // A Deployment must not count again the pods that its ReplicaSets lack.
      addToOwners(raw, Math.max(count, ready));
      return isTraceable && ready > count
        ? { owner, pods: ready - count, version: versionOf(raw), isNamespaceEmpty }
        : [];
    }),
  );
}
