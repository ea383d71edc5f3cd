/** Selects the risks of the first screen: what a plan breaks or cannot do, with one line for each cause. */

import { lossesOf, mayAdviseReserve, withoutRentAdvice } from '../../src/model/advice/fatal-losses.ts';
import { madeFatal } from '../../src/model/advice/outage-effects.ts';
import { type FindingName, hasTrait, isFinding, nameOf } from '../../src/model/findings/lookup.ts';
import { hasDefaultRoom } from '../../src/model/snapshot/reserve.ts';
import { counted } from '../../src/model/values/counted.ts';
import { someOf } from '../../src/model/values/prose.ts';
import type { Report, Risk } from '../../src/planning/report/format.ts';
import { isKeptByHints } from '../../src/planning/report/hints.ts';
import { rentRoomText } from '../../src/planning/report/outage-advice.ts';
import { failingText } from '../../src/planning/report/resilience.ts';
import { NAMES } from '../../src/planning/report/risks.ts';

/** Below this share of the saving, it hardly matters that the part from gathering pods will fade. */
const NOTABLE_SHARE = 0.05;
const ROOM_EVENTS = ['nodeLoss', 'rollouts', 'scaleUp'] as const;

const LACKS: ReadonlyMap<string, string> = new Map<FindingName, string>([
  ['no-readiness-probe', 'no readiness probe'],
  ['no-prestop-hook', 'no preStop hook'],
  ['no-grace-period', 'too short a grace period'],
]);

const isOutage = ({ code }: Risk): boolean => hasTrait(code, 'fatal-outage');

/** The worst first. `-o wide` and the report have all risks, each on its own. */
export function screenRisks(report: Report): Risk[] {
  const kept = report.risks
    .filter((risk) => !isRemark(risk, report))
    .map((risk) =>
      isFinding('short-outage')(risk) && rentRoomText(report)
        ? { ...risk, message: withoutRentAdvice(risk.message) }
        : risk,
    );
  return withFilesCounted(withLacksJoined(withPlacesJoined(withLossesJoined(kept, report), report)));
}

function isRemark(risk: Risk, report: Report): boolean {
  const { resilience, gathering, monthlySaving, risks, plan } = report;
  // No plan changes these, and nobody has asked about an outage.
  if (isFinding('stays-short', 'slow-in-outage')(risk) && hasDefaultRoom(plan.options.reserve)) return true;
  // No longer search frees the nodes that topology hints keep, and the screen says what does.
  if (isFinding('no-plan-found')(risk) && isKeptByHints(report)) return true;
  const event = ROOM_EVENTS.find((each) => each === risk.event);
  // The pods would only wait for a new node.
  if (event) return resilience[event].autoscaled === resilience[event].after;
  if (!gathering || !isFinding('gathering')(risk)) return hasTrait(nameOf(risk), 'wide-only');
  const isSmall = Number(gathering.monthlySaving) < NOTABLE_SHARE * Number(monthlySaving);
  // Gathered pods are exposed to their zone's loss, which the screen names once.
  return isSmall && (gathering.workloads.length === 0 || risks.some(isFinding('fatal-zone-loss')));
}

/** Puts one risk in the place of the first of several. */
function joined(risks: readonly Risk[], parts: readonly Risk[], message: string): Risk[] {
  const first = risks.find((risk) => parts.includes(risk));
  return risks.flatMap((risk) => (risk === first ? { ...risk, message } : parts.includes(risk) ? [] : risk));
}

/** Whether the risk comes from the spare room that the plan takes. */
export function isLackOfRoom(risk: Risk): boolean {
  return isOutage(risk) || risk.event !== undefined;
}

/** A plan that takes spare room endangers rollouts, and the loss of a node, a zone, a region and a cloud together. */
function withLossesJoined(risks: Risk[], { resilience, plan: { options } }: Report): Risk[] {
  // A risk that an autoscaler or measured memory qualifies keeps its own words.
  const [ofNodes, ofRollouts] = (['nodeLoss', 'rollouts'] as const).map((part) =>
    resilience[part].autoscaled || resilience[part].ofMemory
      ? undefined
      : risks.find(({ event }) => event === part),
  );
  const fatal = (resilience.outages ?? [])
    .map((outage) => ({ level: outage.level, places: madeFatal(outage) }))
    .filter(({ places }) => places.length > 0);
  const ofPlaces = fatal.length > 0 ? risks.find(isOutage) : undefined;
  const parts = [ofPlaces, ofNodes, ofRollouts].filter((risk) => risk !== undefined);
  if (parts.length < 2) return risks;
  const { nodeLoss, rollouts } = resilience;
  const today = ({ before }: { before: number }): string => (before > 0 ? ` (today ${before})` : '');
  const nodes = `${nodeLoss.after > 1 ? 'any one of ' : ''}${counted(nodeLoss.after, 'nodes')}${today(nodeLoss)}`;
  const places = ofPlaces ? fatal : [];
  const losses = [...(ofNodes ? [nodes] : []), ...lossesOf(places)];
  const lost = [losses.slice(0, -1).join(', '), losses.at(-1)].filter(Boolean).join(' or ');
  const stuck = ofRollouts ? `, and ${failingText(resilience, 'rollouts')}${today(rollouts)}` : '';
  const reserve = [
    ofRollouts && 'rollouts',
    ofNodes && 'node-loss',
    ...places.map(({ level }) => `${level}-loss`),
  ];
  const advice = mayAdviseReserve(options)
    ? ` To keep room, add ${reserve.filter(Boolean).join()} to --reserve.`
    : '';
  return joined(risks, parts, `Afterwards, losing ${lost} leaves pods Pending${stuck}.${advice}`);
}

/** Workloads that a drain leaves in one region are in one cloud for the same reason. */
function withPlacesJoined(risks: Risk[], { warnings }: Report): Risk[] {
  const [inCloud, gaveWay] = [
    risks.find(isFinding('ends-in-one-cloud')),
    risks.find(isFinding('spread-gave-way')),
  ];
  const [first, ...others] = warnings.filter(isFinding('spread-gave-way'));
  if (!inCloud || !gaveWay || first?.subject !== 'region' || others.length > 0) return risks;
  const { subjects = [] } = inCloud;
  if (new Set(subjects).symmetricDifference(new Set(first.workloads)).size > 0) return risks;
  const message = `All replicas of ${someOf(subjects, NAMES)} end in one cloud and one region, because no second one was found for them.`;
  return joined(risks, [inCloud, gaveWay], message);
}

function withLacksJoined(risks: Risk[]): Risk[] {
  const parts = risks.filter((risk) => LACKS.has(nameOf(risk)));
  if (parts.length < 2) return risks;
  const workloads = [...new Set(parts.flatMap(({ subjects = [] }) => subjects))];
  const lacksAll = parts.every(({ subjects = [] }) => subjects.length === workloads.length);
  const lacks = parts.map((risk) => LACKS.get(nameOf(risk))).join(lacksAll ? ', ' : ', or ');
  return joined(risks, parts, `${someOf(workloads, NAMES)} can lose requests in a move: ${lacks}.`);
}

function withFilesCounted(risks: Risk[]): Risk[] {
  const skipped = risks.filter(isFinding('skipped-file'));
  if (skipped.length === 0) return risks;
  const message = `Skipped ${counted(skipped.length, 'unreadable files')}: -o wide`;
  return [...risks.filter((risk) => !skipped.includes(risk)), { ...skipped[0], message }];
}
