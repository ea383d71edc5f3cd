/** Provisions ("opens") the new nodes of a plan, with Karpenter or with the user's `--open` command. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from 'kubernetes-types/core/v1';
import { hasFault } from '../../../src/kubernetes/nodes/broken-nodes.ts';
import { ZONE } from '../../../src/model/scheduling/pod-selection.ts';
import type { Node as PlannedNode } from '../../../src/model/snapshot.ts';
import { ApiError, throwUnless } from '../../cluster/api-error.ts';
import { listAll } from '../../cluster/resources.ts';
import { Failure } from '../../terminal/failure.ts';
import type { RunContext } from '../context/context.ts';
import { pause } from '../context/paused.ts';
import { approvalOf } from '../journal/approval.ts';
import {
  CAPACITY_TYPE,
  claimName,
  INSTANCE_TYPE,
  NODE_CLAIMS,
  type NodeClaim,
  nodeClaimsFor,
  nodePools,
  poolName,
  requiredLabels,
} from '../objects/karpenter.ts';
import { getNode, nodeNamed, unfitReason } from '../objects/nodes.ts';
import { commandLogOf, runForNode } from './command.ts';
import { CommandLog } from './command-log.ts';
import { fallBack, launchFailure } from './failed-launch.ts';
import { shield } from './shield.ts';

const POLL_MS = 1_000;
/** A new node may report a fault until its drivers are up. It gets at least this long, then the repair judges it. */
const LEAST_GRACE_MS = 120_000;
/** The API server's times have whole seconds, and its instances' clocks may differ. */
const CLOCK_TOLERANCE_MS = 3_000;
/** Taints that a node has until it has fully started. */
const STARTUP_TAINT = /not-ready$|uninitialized$|unregistered$|network-unavailable$/;

/**
 * Requests the targets that do not exist yet. Waits until they, and any that an earlier client requested, are
 * Ready.
 * @returns whether any node was waited for
 * @throws Paused
 */
export async function openNodes(context: RunContext, targets: readonly string[]): Promise<boolean> {
  const { journal, lease, patience: timeouts, say } = context;
  const { opened = {}, isBack: isRollback } = journal.progress;
  const planned = approvalOf(journal.runSpec).open ?? [];
  const added = planned.filter(({ name }) => opened[name] === undefined && targets.includes(name));
  const waiting = new Set([...added, ...planned.filter(({ name }) => opened[name] === '')]);
  if (waiting.size === 0 || isRollback) return false;
  const names = () => [...waiting].map(({ name }) => name).join(', ');
  say(`Provisioning ${names()}`);
  if (added.length > 0) await recordRequest(context, added);
  await requestNodes(context, [...waiting]);
  const faultySince = new Map<PlannedNode, number>();
  for (const end = performance.now() + timeouts.ready; waiting.size > 0; await sleep(POLL_MS)) {
    lease.assert();
    if (performance.now() > end && !waiting.isSubsetOf(faultySince))
      return pause(journal, `new nodes did not become Ready in time: ${names()}`);
    if (journal.progress.waits === undefined) await journal.write({ waits: { for: 'nodes' } });
    for (const each of [...waiting]) {
      if (await relaunchIfFailed(context, each, waiting)) continue;
      if (await hasJoined(context, each, faultySince)) waiting.delete(each);
    }
  }
  CommandLog.find(journal.progress.openClaims ?? '')?.end();
  return true;
}

function isCreatedSince(time: number, { metadata }: Node): boolean {
  return Date.parse(metadata?.creationTimestamp ?? '') + CLOCK_TOLERANCE_MS > time;
}

/** Journals the request before it is sent, with the nodes that a guess would mistake for its answer. */
async function recordRequest({ kube, journal }: RunContext, added: readonly PlannedNode[]): Promise<void> {
  const { opened = {}, predating } = journal.progress;
  const requestedAt = kube.now;
  // A NodeClaim names its node. While an earlier request is open, a recent node may be its answer.
  const needsList = journal.runSpec.runPolicy?.open !== 'karpenter' && !Object.values(opened).includes('');
  const recent =
    needsList && (await listAll(kube, 'Node')).filter((node) => isCreatedSince(requestedAt, node));
  await journal.write({
    opened: { ...opened, ...Object.fromEntries(added.map(({ name }) => [name, ''])) },
    requestedAt,
    predating: recent ? recent.map(({ metadata }) => metadata?.name ?? '') : predating,
    openClaims: undefined,
  });
}

/**
 * Whether the node has started. Protects it from autoscalers as soon as it exists, and journals its real name
 * once it has started.
 * @param faultySince the started nodes that await the end of a fault, which this function keeps current
 */
async function hasJoined(
  context: RunContext,
  planned: PlannedNode,
  faultySince: Map<PlannedNode, number>,
): Promise<boolean> {
  const { kube, journal, say } = context;
  const since = faultySince.get(planned);
  faultySince.delete(planned);
  const { node, isGuess } = await findOpened(context, planned);
  if (node === undefined) return false;
  await shield(kube, journal.progress.run, [node]);
  if (!hasStarted(node)) return false;
  const isFaulty = !journal.runSpec.prices.ignoresFaults && hasFault(node.status?.conditions);
  const grace = Math.max(LEAST_GRACE_MS, context.patience.ready / 2);
  if (isFaulty && (since === undefined || performance.now() < since + grace)) {
    if (since === undefined) say(`Waiting for ${node.metadata?.name} to clear a fault`);
    faultySince.set(planned, since ?? performance.now());
    return false;
  }
  const [{ opened, guessed = [] }, name = ''] = [journal.progress, node.metadata?.name];
  await journal.write({
    opened: { ...opened, [planned.name]: name },
    ...(isGuess && { guessed: [...guessed, name] }),
  });
  say(`${planned.name} is Ready as ${name}`);
  return true;
}

/**
 * If the node's launch has failed, requests a fallback and puts that into `waiting`.
 * @returns whether it did
 * @throws Paused when no approved type is left
 */
async function relaunchIfFailed(
  context: RunContext,
  node: PlannedNode,
  waiting: Set<PlannedNode>,
): Promise<boolean> {
  const { kube, journal, say } = context;
  if (journal.runSpec.runPolicy?.open !== 'karpenter') return false;
  const why = await launchFailure(kube, claimName(journal.progress.run, node.name));
  if (why === undefined) return false;
  const typeOf = (each: PlannedNode) => {
    const labels = requiredLabels(each);
    return `${labels[INSTANCE_TYPE]}${labels[ZONE] ? ` in ${labels[ZONE]}` : ''}`;
  };
  const failure = `Karpenter could not launch ${typeOf(node)}: ${why}`;
  const next = (await fallBack(context, node)) ?? (await pause(journal, failure));
  say(`${failure}. Trying ${typeOf(next)}`);
  await requestNodes(context, [next]);
  waiting.delete(node);
  waiting.add(next);
  return true;
}

function hasStarted(node: Node): boolean {
  const { labels = {} } = node.metadata ?? {};
  const isInitializing = 'karpenter.sh/registered' in labels && labels['karpenter.sh/initialized'] !== 'true';
  return (
    unfitReason(node) === undefined &&
    !isInitializing &&
    !node.spec?.taints?.some(({ key }) => STARTUP_TAINT.test(key))
  );
}

async function requestNodes(context: RunContext, nodes: readonly PlannedNode[]): Promise<void> {
  const { kube, journal } = context;
  const { open } = journal.runSpec.runPolicy ?? {};
  if (typeof open !== 'object') {
    const claims = await Promise.all(nodes.map(({ name }) => findClaim(context, name)));
    const missing = nodes.filter((_, i) => claims[i] === undefined);
    try {
      for (const claim of nodeClaimsFor(journal.progress.run, missing, await nodePools(kube)))
        await kube.create(NODE_CLAIMS, claim);
    } catch (error) {
      if (!(error instanceof Failure || (error instanceof ApiError && !error.isPassing))) throw error;
      await pause(journal, error.message);
    }
    return;
  }
  const claims = await commandLogOf(journal, 'openClaims');
  // The nodes were requested from another machine. Running the command again could open a second node.
  if (claims === undefined) return;
  for (const node of nodes) {
    const labels = requiredLabels(node);
    await runForNode(context, claims, node.name, open.command, {
      RESTOW_NODE: node.name,
      RESTOW_POOL: poolName(node),
      RESTOW_INSTANCE_TYPE: labels[INSTANCE_TYPE],
      RESTOW_ZONE: labels[ZONE] ?? '',
      RESTOW_CAPACITY_TYPE: labels[CAPACITY_TYPE],
    });
  }
}

function findClaim(
  { kube, journal }: Pick<RunContext, 'kube' | 'journal'>,
  planned: string,
): Promise<NodeClaim | undefined> {
  return kube
    .get<NodeClaim>(`${NODE_CLAIMS}/${claimName(journal.progress.run, planned)}`)
    .catch(throwUnless(404));
}

/**
 * Finds the real node for a planned one. With an `--open` command, that is the node whose name the command printed,
 * or that has the planned name. Otherwise it guesses a new node of the right type and zone, which is good enough for
 * pods, but may be someone else's.
 */
export async function findOpened(
  context: Pick<RunContext, 'kube' | 'journal'>,
  planned: PlannedNode,
): Promise<{ node: Node | undefined; isGuess: boolean }> {
  const { kube, journal } = context;
  const { opened = {}, guessed = [], requestedAt = 0, predating = [], openClaims = '' } = journal.progress;
  const recorded = opened[planned.name];
  if (recorded) return { node: await getNode(kube, recorded), isGuess: guessed.includes(recorded) };
  if (journal.runSpec.runPolicy?.open === 'karpenter') {
    const name = (await findClaim(context, planned.name))?.status?.nodeName;
    return { node: name === undefined ? undefined : await getNode(kube, name), isGuess: false };
  }
  const unclaimed = (await listAll(kube, 'Node')).filter(
    ({ metadata }) => !Object.values(opened).includes(metadata?.name ?? ''),
  );
  const fresh = unclaimed.filter(
    (node) => isCreatedSince(requestedAt, node) && !predating.includes(node.metadata?.name ?? ''),
  );
  const named =
    nodeNamed(fresh, CommandLog.find(openClaims)?.lastLine(planned.name) ?? '') ??
    nodeNamed(unclaimed, planned.name);
  const labels = requiredLabels(planned);
  const isAlike = ({ metadata }: Node): boolean =>
    [INSTANCE_TYPE, ZONE].every((key) => !(key in labels) || metadata?.labels?.[key] === labels[key]);
  return { node: named ?? fresh.find(isAlike), isGuess: named === undefined };
}

/** A guessed node counts as the run's own once a batch moves pods there. */
export async function claimTargets({ journal }: RunContext, targets: readonly string[]): Promise<void> {
  const { guessed = [] } = journal.progress;
  const rest = guessed.filter((name) => !targets.includes(name));
  if (rest.length < guessed.length) await journal.write({ guessed: rest });
}
