import { alertmanager } from './alertmanager.ts';
import { awsBudgets } from './aws-budgets.ts';
import { azureBudgets } from './azure-budgets.ts';
import { cloudevents } from './cloudevents.ts';
import { gcpBudgets } from './gcp-budgets.ts';
import { kubecost } from './kubecost.ts';
import type { Source } from './source.ts';

/** The supported alert sources. */
export const SOURCE_NAMES = [
  'alertmanager',
  'kubecost',
  'aws-budgets',
  'gcp-budgets',
  'azure-budgets',
  'cloudevents',
] as const;
export type SourceName = (typeof SOURCE_NAMES)[number];

export const SOURCES: Readonly<Record<SourceName, Source>> = {
  alertmanager,
  kubecost,
  'aws-budgets': awsBudgets,
  'gcp-budgets': gcpBudgets,
  'azure-budgets': azureBudgets,
  cloudevents,
};
