import type { Report } from './format.ts';

export const DATA_MARKER = '<!--report-->';

/** @param template `report.txt` of the web build: the viewer with its styles and its policy */
export function htmlReport(template: string, report: Report): string {
  // The viewer shows only the figures of further steps.
  const steps = report.steps.map(({ plan: _, ...step }) => step);
  // Without "<", no text can end the element. ASCII survives any shell's redirection.
  const json = JSON.stringify({ ...report, steps }).replace(/[<\u007f-\uffff]/g, unicodeEscape);
  return template.replace(DATA_MARKER, () => `<script type="application/json" id="report">${json}</script>`);
}

export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
