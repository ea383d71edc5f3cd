import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { resourcePath } from '../../server/resources.ts';
import { yamlText } from '../../src/input/yaml.ts';
import { mergePatchOf, patchCommands } from '../../src/model/plan/routing-patches.ts';
import type { RoutingPatch } from '../../src/model/snapshot/routing-patch.ts';
import { refKey } from '../../src/model/snapshot.ts';
import { someOf } from '../../src/model/values/prose.ts';
import { oneLine } from '../../src/network/drawing.ts';
import type { Report } from '../../src/planning/report/format.ts';
import { HOLD_ORDER, isAboutHolds } from '../../src/planning/report/holds.ts';
import { htmlReport } from '../../src/planning/report/html.ts';
import { markdownReport } from '../../src/planning/report/markdown.ts';

/** Undefined for an output format that is not a report. @param files the input, which an HTML report names */
export function reportRenderer(
  output: string | undefined,
  files: readonly string[] = [],
): ((report: Report) => string) | undefined {
  if (output === 'report') return (report) => `${JSON.stringify(report, null, 2)}\n`;
  if (output === 'markdown') return markdownReport;
  if (output === 'patches')
    return (report) => {
      const { options, rules, facts } = report.plan;
      const ofServices = (rules?.routingPatches ?? []).flatMap(servicePatchesOf).join('');
      if (options.holdLocations) return affinitiesOf(report) + ofServices;
      return (ofServices && !facts?.rightSized ? '' : patchesOf(report)) + ofServices;
    };
  if (output !== 'html') return undefined;
  // A package ships the template. A checkout rebuilds it when its source has changed.
  const builder = resourcePath('scripts/assets.ts');
  if (existsSync(builder)) execFileSync(process.execPath, [builder]);
  const template = readFileSync(resourcePath('public/web/report.txt'), 'utf8');
  const names = files.filter((file) => file !== '-').map((file) => basename(resolve(file)));
  return (report) => htmlReport(template, report, names.length > 0 ? someOf(names, 80) : undefined);
}

function comment(line: string): string {
  return `# ${oneLine(line, 2_000)}\n`;
}

/** Each patch ends with the command that applies it, as a comment. */
function servicePatchesOf(patch: RoutingPatch): string[] {
  const [namespace] = refKey(patch.workload).split('/');
  const { metadata, spec } = JSON.parse(mergePatchOf(patch));
  const commands = patchCommands(patch);
  return patch.services.map((name, i) => {
    const document = { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace, ...metadata }, spec };
    return `---\n${yamlText(document)}${comment(commands[i])}`;
  });
}

/** Each patch ends with its release, as a comment. */
function affinitiesOf({ holdPatches = [], warnings, plan }: Report): string {
  const comments = [
    ...(holdPatches.length > 0 ? [`${HOLD_ORDER}.`] : []),
    ...warnings.filter(isAboutHolds).map(({ message }) => message),
    ...(plan.holds?.unprotected ?? []).map(({ workloads }) => `Not protected: ${workloads.join(' -> ')}`),
  ];
  const documents = holdPatches.map(
    ({ patch, release }) =>
      `${patch}# To release it:\n${release.slice(release.indexOf('\nspec:') + 1).replaceAll(/^(?=.)/gm, '#   ')}`,
  );
  return [...comments.map(comment), ...documents].join('');
}

/** The patches, after comments on what their evidence lacks. */
function patchesOf({ steps, warnings, localRouting, plan }: Report): string {
  const { changes = [], requires, notes = [] } = steps.find(({ id }) => id === 'right-size') ?? {};
  const comments = [
    ...(changes.length > 0 ? [] : [requires ?? 'No lower request saves a node.', ...notes]),
    ...warnings.filter(({ code }) => code.startsWith('usage-')).map(({ message }) => message),
    ...(localRouting && !plan.rules?.routingPatches
      ? ['Add --local-routing for the patches of Services.']
      : []),
  ];
  return [...comments.map(comment), ...changes.map(({ patch }) => patch)].join('');
}
