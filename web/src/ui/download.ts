import type { Plan } from '../../../src/model/plan.ts';

export function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export function downloadPlan(plan: Plan): void {
  download('plan.json', `${JSON.stringify(plan, null, 2)}\n`);
}
