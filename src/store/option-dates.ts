/** When each of a deployment's options last changed. It is a text beside the options. */
import type { OptionDates } from '../model/options/dates.ts';
import type { StoredDeployment } from './deployments.ts';
import type { Statement, TenantStore } from './tenant-store.ts';
import { deleteText, insertText, readTexts } from './texts.ts';

const KEY = 'option-dates';

interface Dated {
  /** That of the options. */
  readonly digest: string;
  readonly dates: OptionDates;
}

export function setOptionDates(store: TenantStore, deployment: string, dated: Dated): Statement[] {
  const address = { deployment, key: KEY };
  return [deleteText(store, address), ...insertText(store, address, JSON.stringify(dated))];
}

/** There are none if a server before version 0.8 has set the options. */
export async function optionDatesOf(
  store: TenantStore,
  { id, options }: Pick<StoredDeployment, 'id' | 'options'>,
): Promise<OptionDates> {
  const [json] = await readTexts(store, { deployment: id, key: KEY });
  const dated: Dated | null = JSON.parse(json ?? 'null');
  return dated?.digest === options ? dated.dates : {};
}
