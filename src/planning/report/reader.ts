/** A report's texts name settings by their flags. The page and the agent word them anew, from the report's facts. */

import { rankOf } from '../../model/findings/lookup.ts';
import { undrainedNodes } from '../drain/obstacles.ts';
import { obstacleText } from './drain.ts';
import type { Step } from './format/steps.ts';
import type { Next, Report } from './format.ts';
import { headlineOf } from './headline.ts';
import { needsFields } from './needs.ts';
import { recommendedStep } from './next.ts';
import { withLabels } from './page-phrases.ts';
import { NAMES } from './risks.ts';
import { type Reader, settingNames } from './setting-names.ts';
import { caveatsOf, factsOf } from './statements.ts';
import { tightPacking } from './tight-packing.ts';
import { joinedWarnings, namesSetting, warningFor } from './warning-text.ts';

/** For steps that arrive before their report. */
export function stepsFor(reader: Reader | undefined, steps: readonly Step[]): Step[] {
  return steps.map((given) => {
    const step = { ...given, ...needsFields(given.needs ?? [], reader) };
    return reader === 'page' && step.requires ? { ...step, requires: withLabels(step.requires) } : step;
  });
}

function wordedFor(reader: Reader, given: Report): Report {
  const steps = stepsFor(reader, given.steps);
  const warnings = given.warnings.map((warning) => warningFor(reader, warning));
  const report = { ...given, reader, steps, warnings };
  const messages = new Map([
    ['tight-packing', tightPacking(reader)],
    ...joinedWarnings(warnings.filter(namesSetting), NAMES, reader)
      .filter((each) => rankOf(each) !== 'setback')
      .map(({ cause, message }) => [cause, message] as const),
  ]);
  return {
    ...report,
    headline: headlineOf(report),
    facts: factsOf(report),
    caveats: caveatsOf(report),
    risks: given.risks.map((risk) => ({
      ...risk,
      message: messages.get(risk.code) ?? obstacleText(risk, reader),
    })),
  };
}

/** The settings of the plan that the report suggests in place of its own. */
function suggested({ steps, roomOffer, gradualMove, fasterCalls, reader }: Report): string {
  const { flags = [] } = recommendedStep(steps) ?? roomOffer ?? gradualMove ?? fasterCalls ?? {};
  return settingNames(reader, ...flags);
}

function afterRequired({ steps: [{ requires }] }: Report, task: string): string {
  return requires ? `${requires} Then ${task}` : task;
}

function reworded({ args, ...next }: Next, changes: Partial<Next> = {}): Next {
  return { ...next, ...(args && changes.command === undefined && { args }), ...changes };
}

function labelled(report: Report): Report {
  const worded = <Entry extends { message: string }>(entry: Entry): Entry => ({
    ...entry,
    message: withLabels(entry.message),
  });
  return {
    ...report,
    headline: withLabels(report.headline),
    warnings: report.warnings.map(worded),
    risks: report.risks.map(worded),
    facts: report.facts.map(withLabels),
  };
}

export function forPage(given: Report): Report {
  const report = labelled(wordedFor('page', given));
  const next: Partial<Record<Next['action'], Partial<Next>>> = {
    apply: { message: afterRequired(report, 'download plan.json and apply it') },
    'save-plan': {
      message: afterRequired(report, 'download plan.json and carry it out with your own tools'),
      command: '',
    },
    'plan-step': { message: `plan with ${suggested(report)}`, command: '' },
    explain: { message: 'select a node to see why it stays', command: '' },
    'fix-prices': { command: '' },
    patch: {
      message: 'merge the patches that lower requests, and plan again once they have rolled out',
      command: '',
    },
  };
  const { action } = report.next;
  if ((action === 'apply' || action === 'save-plan') && undrainedNodes(report.plan).length > 0) {
    const message = 'free the pods that would stay, and plan again. This plan does not finish the drain';
    return { ...report, next: reworded(report.next, { message, command: '' }) };
  }
  return { ...report, next: reworded(report.next, next[action]) };
}

/** The report on a deployment's plan. Applying its file would bypass the approval. */
export function forApproval(report: Report): Report {
  if (report.next.action !== 'apply' && report.next.action !== 'save-plan') return report;
  const message = 'approve or reject the plan on its page, which says whether it still fits the cluster';
  return { ...report, next: reworded(report.next, { message, command: '' }) };
}

export function forAgent(given: Report, mode: 'report' | 'approve' | 'automatic'): Report {
  const report = wordedFor('agent', given);
  const task = {
    report: 'set mode to approve or automatic, so that the agent applies its plans',
    approve: "approve the agent's plan on the service",
    automatic: 'the agent applies what its policy allows, and its status says what it waits for',
  }[mode];
  const next: Partial<Record<Next['action'], Partial<Next>>> = {
    apply: { message: afterRequired(report, task), command: '' },
    'plan-step': { message: `in the agent's config, set ${suggested(report)}`, command: '' },
    explain: { message: 'see why each node stays, and the blockers', command: '' },
    'fix-prices': { message: 'fix the prices named in the warnings', command: '' },
  };
  return { ...report, next: reworded(report.next, next[report.next.action]) };
}
