/** The lists that every view for people shows: one entry for each cause, the worst first. */

import { hasTrait, nameOf } from '../../model/findings/lookup.ts';
import { someOf } from '../../model/values/prose.ts';
import type { Report, Risk } from './format.ts';
import { holdFindings } from './holds.ts';
import { NAMES } from './risks.ts';
import { localRoutingLines } from './traffic.ts';
import { joinedWarnings } from './warning-text.ts';
import { isManifestChange, pendingLines } from './wording.ts';

export interface RiskEntry extends Risk {
  /** The message with its remedy and more of its subjects. It equals `message` if there is no more to say. */
  readonly detail: string;
}

/** The report's risks, each joined with the warnings of its cause. @param characters for the subjects of one entry */
export function riskEntries(
  { risks, warnings, reader }: Report,
  characters = Number.POSITIVE_INFINITY,
): RiskEntry[] {
  const joined = joinedWarnings(warnings, characters, reader).filter(
    ({ cause }) => !hasTrait(cause, 'own-message') && !hasTrait(cause, 'self-contained'),
  );
  return risks.map((risk) => {
    const { message, subjects = [] } = risk;
    const names = someOf(subjects, characters);
    const listing = names === someOf(subjects, NAMES) ? message : `${message} In all: ${names}.`;
    return { ...risk, detail: joined.find(({ cause }) => cause === nameOf(risk))?.message ?? listing };
  });
}

/** The warnings that are no risk of this plan. */
export function notesOf(
  { risks, warnings, reader }: Report,
  characters = Number.POSITIVE_INFINITY,
): string[] {
  const keyOf = (cause: string, message: string): string =>
    hasTrait(cause, 'own-message') ? message : cause;
  const shown = new Set(risks.map((risk) => keyOf(nameOf(risk), risk.message)));
  return joinedWarnings(
    warnings.filter((each) => !isManifestChange(each)),
    characters,
    reader,
  )
    .filter(({ cause, message }) => !shown.has(keyOf(cause, message)))
    .map(({ message }) => message);
}

/** The lists that follow the risks, without the empty ones. */
export function findingsOf(report: Report): { title: string; messages: string[] }[] {
  const { plan, warnings } = report;
  const messages = (entries: readonly { message: string }[]): string[] =>
    entries.map(({ message }) => message);
  return Object.entries({
    'Rules this plan breaks': messages(plan.violations ?? []),
    'Unmet demands': messages([...(plan.unmet ?? []), ...(plan.unreached ?? [])]),
    'Services that should route locally': localRoutingLines(report),
    ...holdFindings(report),
    Notes: notesOf(report, 200),
    'What the manifests change': messages(warnings.filter(isManifestChange)),
    'Rules already broken': messages(plan.inherited),
    [plan.room?.unplaced.length ? 'Pending pods' : 'Pods that get room']: pendingLines(plan),
    'Pending pods that would fit': ((!plan.room && plan.wouldFit) || []).map(
      ({ workload, node }) => `${workload} on ${node}`,
    ),
  })
    .map(([title, all]) => ({ title, messages: [...new Set(all)] }))
    .filter((list) => list.messages.length > 0);
}
