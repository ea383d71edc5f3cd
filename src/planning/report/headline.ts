/** The first line of a report. */

import { formatMoney, signedMoney } from '../../model/decimal.ts';
import { isFinding } from '../../model/findings/lookup.ts';
import { levelsWithinMargin, priceLevel } from '../../model/options/objective.ts';
import { goalMet } from '../../model/plan/goal-met.ts';
import { rentedSpares } from '../../model/plan/spares.ts';
import { counted } from '../../model/values/counted.ts';
import { plain, someOf } from '../../model/values/prose.ts';
import { undrainedNodes } from '../drain/obstacles.ts';
import { policyAim } from './calls.ts';
import { downtimeText } from './downtime.ts';
import { drainHeadline } from './drain.ts';
import type { Report, ReportNode } from './format.ts';
import { isGuessed } from './guessed-prices.ts';
import { isKeptByHints } from './hints.ts';
import { rebalanceHeadline } from './rebalance.ts';
import { roomHeadline } from './room.ts';
import { settingNames } from './setting-names.ts';
import { typesStep } from './step-text.ts';
import { statedResources } from './utilization-text.ts';
import { monthlyAmount, percent, purposeOf, roughly } from './wording.ts';

type Figures = Pick<
  Report,
  | 'currency'
  | 'monthlySaving'
  | 'savedPercent'
  | 'isEstimated'
  | 'cluster'
  | 'nodes'
  | 'plan'
  | 'warnings'
  | 'steps'
  | 'room'
  | 'reader'
> &
  Partial<Pick<Report, 'risks' | 'moreMoves' | 'resilience' | 'staying'>>;

/** Above this gap, an empty plan says more about the search than about the cluster. */
const LARGE_GAP = 0.05;

export function headlineOf(figures: Figures): string {
  return goalHeadline(figures) ?? rebalanceHeadline(figures) ?? savingHeadline(figures);
}

/** Undefined where the saving is the news. A demand that is not met always comes first. */
export function goalHeadline(figures: Figures): string | undefined {
  const { plan } = figures;
  const isShort = goalMet(plan) === false && !plan.options.makeRoom && !plan.violations?.length;
  return isShort ? shortfallHeadline(plan) : (roomHeadline(figures) ?? drainHeadline(figures));
}

function shortfallHeadline(plan: Figures['plan']): string {
  const { unmet = [], unreached = [] } = plan;
  const staying = unmet.reduce((sum, { rule, excess }) => (rule === 'drain' ? sum + Number(excess) : sum), 0);
  if (staying > 0)
    return `Cannot drain ${someOf(undrainedNodes(plan).map(plain), 40)}: ${counted(staying, 'pods')} would stay`;
  if (unmet.length > 0)
    return `Cannot repair everything: ${unmet[0].message}${unmet.length > 1 ? ` (and ${unmet.length - 1} more)` : ''}`;
  const left = unreached.reduce((sum, { replicas }) => sum + replicas, 0);
  return `Cannot reach the target placement: ${counted(left, 'pods')} would not move`;
}

function savingHeadline(figures: Figures): string {
  const { cluster, plan } = figures;
  const { moves } = plan.objective;
  if (plan.violations?.length)
    return `This plan breaks ${counted(plan.violations.length, 'rules')}: do not apply it`;
  const isUnchanged =
    moves === 0 && cluster.after.nodes === cluster.before.nodes && rentedSpares(plan).length === 0;
  const patches = plan.rules?.routingPatches?.flatMap(({ services }) => services) ?? [];
  const patched =
    patches.length > 0 ? `${patches.length} Service${patches.length > 1 ? 's' : ''} patched, ` : '';
  if (isUnchanged && patched) return `${savingText(figures)}: ${patched}no moves`;
  if (isUnchanged && isPartialDump(figures)) return 'The saving is unknown, because the dump looks partial';
  if (isUnchanged)
    return policyAim(plan)
      ? `No move was found for ${policyAim(plan)}`
      : `${noSavingText(figures)}${outlook(figures)}`;
  const notes = [
    ...(plan.opened?.length ? [`${plan.opened.length} new`] : []),
    ...(plan.returnable.length > 0 ? [`${plan.returnable.length} already empty`] : []),
  ];
  const added = notes.length > 0 ? ` (${notes.join(', ')})` : '';
  const change = `${patched}${cluster.before.nodes} → ${counted(cluster.after.nodes, 'nodes')}${added}, ${counted(moves, 'moves')}, ${downtimeText(plan, figures.warnings)}`;
  const parts = savingParts(figures);
  return `${savingText(figures)}: ${change}${parts && `. ${parts}`}`;
}

export function isPartialDump({ plan }: Pick<Report, 'plan'>): boolean {
  return plan.facts?.partialDump === true;
}

/** Such as `Save about 414 USD a month (13 %)`. */
export function savingText(figures: Figures): string {
  const aim = figures.plan.slots.length > 0 && policyAim(figures.plan);
  if (!aim) return amountText(figures);
  return `Optimized for ${aim}. ${Number(figures.monthlySaving) === 0 ? 'Same bill' : amountText(figures)}`;
}

/** A sentence without its full stop. Empty unless both the moves and empty nodes save something. */
export function savingParts({ plan: { slots, bill, rules }, monthlySaving }: Figures): string {
  if (rules?.routingPatches) return '';
  const ofMoves = monthlyAmount(bill.saved);
  const ofEmpty = signedMoney(monthlySaving) - signedMoney(ofMoves);
  if (slots.length === 0 || ofEmpty <= 0n || signedMoney(ofMoves) <= 0n) return '';
  return `The moves save ${roughly(ofMoves)}, and removing nodes that are empty already saves ${roughly(formatMoney(ofEmpty))}`;
}

function amountText(figures: Figures): string {
  const { currency, monthlySaving, savedPercent, isEstimated, plan, cluster } = figures;
  const amount = `${isEstimated ? 'about ' : ''}${roughly(monthlySaving.replace('-', ''))} ${currency}`;
  if (Number(monthlySaving) < 0)
    return ['Pay', amount, 'a month more', purposeOf(plan)].filter(Boolean).join(' ');
  if (Number(monthlySaving) === 0)
    return savedPercent !== undefined && purposeOf(plan)
      ? `Pay the same ${purposeOf(plan)}`
      : 'No known saving';
  const share = savedPercent === undefined ? '' : ` (${Math.floor(Number(savedPercent)) || '<1'} %)`;
  const fewer = cluster.before.nodes - cluster.after.nodes;
  if (fewer > 0 && isGuessed(figures)) return `Save ${counted(fewer, 'nodes')}${share}, ${amount} a month`;
  return `Save ${amount} a month${share}`;
}

/** The first further step that saves, so that a reader of the headline alone does not stop there. */
function outlook({ steps, currency, isEstimated }: Figures): string {
  const step = steps.find(({ status }) => status === 'saves');
  const { title, monthlySaving, condition } = step ?? {};
  if (!title || !monthlySaving) return '';
  return `. The step "${title}" saves ${isEstimated || step?.isEstimated ? 'about ' : ''}${roughly(monthlySaving)} ${currency} a month${condition ? `, if ${condition}` : ''}`;
}

/** What keeps the nodes with each `reasonCode`. Their number follows. */
export const KEEPERS: Partial<Record<string, string>> = {
  pin: 'pods that cannot move keep',
  excluded: 'pods that the settings exclude keep',
  minimum: 'node group minimums keep',
  'no-price': 'there is no price for',
  commitment: 'commitments already pay for',
  traffic: 'the cost of traffic keeps',
  hints: 'topology hints keep',
  zone: 'zone spreads that must survive a node loss keep',
  'no-node': 'pods that may run nowhere else keep',
};

/** A saving that only the price of moves prevents is still a saving, so the headline must not deny it. */
function noSavingText(figures: Figures): string {
  const { moreMoves, nodes, steps, currency, isEstimated, reader } = figures;
  // The plan with more moves includes the steps up to new instance types, and may owe its saving to them.
  const types = typesStep(steps);
  const included = types ? steps.slice(0, 1 + steps.indexOf(types)) : [];
  const priced = nodes.filter(({ reasonCode }) => reasonCode === 'move-price').length;
  if (!moreMoves || included.some(({ status }) => status === 'saves'))
    return `${priced > 0 ? 'No saving is worth its moves' : 'Nothing to save as it is'}: ${withProtected(figures)}`;
  // A small amount must not hide what keeps most of the nodes.
  const others =
    2 * priced < nodes.filter(({ reasonCode }) => reasonCode).length
      ? `. Beyond that, ${whyNothing(figures)}`
      : '';
  return `The price of a move (${settingNames(reader, '--alpha')}) holds back a saving of ${isEstimated ? 'about ' : ''}${roughly(moreMoves.monthlySaving)} ${currency} a month${others}`;
}

const isProtected = ({ reasonCode }: ReportNode): boolean => reasonCode === 'protected';

/** Nobody expects a control plane or a free node to go, so their protection explains nothing while there are others. */
const isWorker = ({ isControlPlane, pricePerHour }: ReportNode): boolean =>
  !isControlPlane && pricePerHour !== '0';

/** Names the protection first where it keeps an empty node or most workers, and the other nodes have another reason. */
function withProtected(figures: Figures): string {
  const why = whyNothing(figures);
  const kept = figures.nodes.filter(({ reasonCode }) => reasonCode);
  if (kept.every(isProtected) || figures.plan.belowMinimumSaving) return why;
  const workers = kept.filter(isWorker);
  const held = workers.filter(isProtected);
  const telling = 2 * held.length > workers.length ? held : held.filter(({ pods }) => pods.length === 0);
  return telling.length > 0 ? `${protectedText(kept, telling)}. Beyond that, ${why}` : why;
}

/** The commonest reason among some protected nodes, such as `2 of 4 nodes stay, each because it is billed per pod`. */
function protectedText(nodes: readonly ReportNode[], some: readonly ReportNode[]): string {
  const byReason = Map.groupBy(some.some(isWorker) ? some.filter(isWorker) : some, ({ reason }) => reason);
  const [[reason, { length }]] = [...byReason].sort((a, b) => b[1].length - a[1].length);
  const all = nodes.filter(({ reasonCode }) => reasonCode).length;
  const others = some.length === all && length < all ? ', and the rest are protected too' : '';
  return `${keptText(length, all, all)} ${length > 1 ? 'stay, each' : 'stays,'} because ${reason}${others}`;
}

function allowsNoMove({ maxMoves, maxSlots, budgets = {} }: Figures['plan']['options']): boolean {
  return [maxMoves, maxSlots, ...Object.values(budgets)].some((limit) => Number.parseFloat(`${limit}`) === 0);
}

function whyNothing(figures: Figures): string {
  const { plan, warnings, cluster, nodes, reader, resilience } = figures;
  const reasons = nodes.flatMap(({ reasonCode }) => (reasonCode ? { kind: reasonCode } : []));
  if (reasons.length === 0) return 'the snapshot has no billed nodes';
  if (plan.belowMinimumSaving) return 'the best plan saves less than the minimum saving';
  const { maxMoves } = plan.options;
  const open = unsettled(figures);
  // The pods of such a node would fit elsewhere, so what keeps the other nodes is not the reason.
  if (reasons.some(({ kind }) => kind === 'other' || kind === 'spread')) {
    if (allowsNoMove(plan.options)) return 'the options allow no move';
    // `binding` says only that the limit may exclude a plan. A large gap leaves room for one within it.
    if (plan.binding.includes('maxMoves'))
      return open ?? `no node can be freed within the limit of ${counted(maxMoves, 'moves')}`;
  }
  const free = reasons.filter(({ kind }) => kind !== 'protected');
  if (free.length === 0) return protectedText(nodes, nodes.filter(isProtected));
  if (reasons.every(({ kind }) => kind === 'zone'))
    return 'each zone needs two nodes to survive the loss of one';
  if (open) return open;
  const safeguard = warnings.find(isFinding('safeguard'))?.subject;
  if (safeguard && free.some(({ kind }) => kind === 'other' || kind === 'traffic'))
    return safeguard === 'guessTraffic'
      ? 'a guessed price of traffic may stop the moves'
      : 'keeping workloads spread may keep the nodes';
  if (free.some(({ kind }) => kind === 'spread'))
    return `keepSpread keeps a workload on both nodes. To allow one node, use ${settingNames(reader, '--pack')}`;
  // If some node's pods would fit, a lack of room on the others is not the reason.
  const isReserved = plan.binding.includes('reserve') && free.some(({ kind }) => kind === 'other');
  const telling = free.filter(({ kind }) => !isReserved || kind !== 'no-room');
  const byKind = Map.groupBy(telling, (reason) => reason.kind);
  const [[kind, { length }]] = [...byKind].sort((a, b) => b[1].length - a[1].length);
  if (kind === 'no-room') return `no node's pods fit on the others${requestedShares({ cluster, nodes })}`;
  const keeperOf = (each: string): string =>
    (each === 'move-price'
      ? `the price of a move (${settingNames(reader, '--alpha')}) keeps`
      : KEEPERS[each]) ?? reserveKeeper(plan, resilience);
  // An option keeps these nodes, so they may be freed although the most frequent reason remains.
  const optional = (['move-price', 'other'] as const).find((each) => byKind.has(each));
  const also =
    optional && optional !== kind ? `, and ${keeperOf(optional)} ${byKind.get(optional)?.length}` : '';
  const kept = keptText(length, free.length, reasons.length);
  return `${keeperOf(kind)} ${unlessOverstated(kept, figures, kind, length)}${also}`;
}

/** Each node with the reason `other` could go alone, so their number can exceed the one that `staying` gives for the room. */
function unlessOverstated(text: string, { staying }: Figures, reasonCode: string, nodes: number): string {
  const overstates = reasonCode === 'other' && nodes > (staying?.reserve?.nodes ?? Infinity);
  return overstates ? 'the nodes whose pods fit elsewhere' : text;
}

/** What keeps the nodes whose pods would fit elsewhere. */
function reserveKeeper({ options: { reserve } }: Figures['plan'], resilience: Figures['resilience']): string {
  if (!reserve) return 'the placement rules and the cost of moves keep';
  const outage = resilience?.outages?.find(({ keepsNodes }) => keepsNodes);
  if (outage) return `the room for a ${outage.level}'s loss keeps`;
  const parts = [
    reserve.rollouts && 'rollouts',
    reserve.nodeLoss && 'node loss',
    reserve.scaleUp && 'a scale-up',
  ];
  return `the reserve for ${parts.filter(Boolean).join(' and ') || 'an outage'}, or a placement rule, keeps`;
}

/** Such as `2 nodes; 1 is protected`. @param free how many nodes are not protected from removal */
function keptText(kept: number, free: number, all: number): string {
  if (kept === all) return ['the only node', 'both nodes'][all - 1] ?? `all ${all} nodes`;
  if (kept < free) return `${kept} of ${all} nodes`;
  return `${counted(kept, 'nodes')}; ${all - free} ${all - free === 1 ? 'is' : 'are'} protected`;
}

/** What a large gap leaves open. */
function unsettled({ plan, nodes, risks, reader }: Figures): string | undefined {
  const { objective, binding } = plan;
  if (isKeptByHints({ nodes })) return undefined;
  const gap = priceLevel(levelsWithinMargin(objective.levels))?.gap;
  if (!gap || Number(gap) <= LARGE_GAP) return undefined;
  const failed = risks?.find(isFinding('node-not-ready'))?.subjects;
  // Ignoring the pending pods would give away the room that a failed node's pods need.
  if (failed && binding.includes('keepRoom'))
    return `no plan was found that saves and keeps room for all pods while ${someOf(failed.map(plain), 40)} ${failed.length > 1 ? 'are' : 'is'} not Ready`;
  return binding.includes('keepRoom')
    ? `no plan was found that saves and keeps room for pending pods, but one with ${settingNames(reader, '--ignore-pending')} may save up to ${percent(gap)}`
    : `the search found no plan, but one may save up to ${percent(gap)}`;
}

function requestedShares({ cluster, nodes }: Pick<Report, 'cluster' | 'nodes'>): string {
  const shares = [
    ...statedResources({ nodes }).map(({ name, field }) => `${cluster.before[field]} % of ${name}`),
    ...(cluster.otherResources ?? [])
      .slice(0, 1)
      .map(({ resource, before }) => `${before} % of ${plain(resource)}`),
  ];
  const { gpus } = cluster.before;
  if (gpus) return ` (${Number(gpus.used.toFixed(1))} of ${counted(gpus.total, 'GPUs')} are in use)`;
  if (shares.length === 0) return '';
  return ` (${shares.join(' and ')} ${shares.length > 1 ? 'are' : 'is'} requested)`;
}
