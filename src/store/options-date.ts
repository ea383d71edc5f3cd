/** When a deployment's options last changed. It is a text, because earlier servers refuse a shared database after a migration. */
import type { StoredDeployment } from './deployments.ts';
import type { Statement, TenantStore } from './tenant-store.ts';
import { deleteText, insertText, readTexts } from './texts.ts';

const KEY = 'options-date';

interface OptionsDate {
  readonly digest: string;
  readonly at: number;
}

export function setOptionsDate(store: TenantStore, deployment: string, date: OptionsDate): Statement[] {
  const address = { deployment, key: KEY };
  return [deleteText(store, address), ...insertText(store, address, JSON.stringify(date))];
}

/** Undefined if a server before version 0.8 has set the options. */
export async function optionsDateOf(
  store: TenantStore,
  { id, options }: Pick<StoredDeployment, 'id' | 'options'>,
): Promise<number | undefined> {
  const [json] = await readTexts(store, { deployment: id, key: KEY });
  const date: OptionsDate | null = JSON.parse(json ?? 'null');
  return date?.digest === options ? date.at : undefined;
}
