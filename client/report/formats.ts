import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { resourcePath } from '../../server/resources.ts';
import { htmlReport } from './html.ts';
import { markdownReport } from './markdown.ts';
import type { Report } from './report.ts';

/** Undefined for an output format that is not a report. */
export function reportRenderer(output: string | undefined): ((report: Report) => string) | undefined {
  if (output === 'markdown') return markdownReport;
  if (output !== 'html') return undefined;
  // A package ships the template. A checkout rebuilds it when its source has changed.
  const builder = resourcePath('scripts/assets.ts');
  if (existsSync(builder)) execFileSync(process.execPath, [builder]);
  const template = readFileSync(resourcePath('public/web/report.txt'), 'utf8');
  return (report) => htmlReport(template, report);
}
