import { z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import type { Page, Position } from '../../store/page.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import type { AppEnv } from '../context.ts';
import { storeOf } from '../http/store.ts';
import { jsonResponse, readQuery } from './operation.ts';

/** Cursor pagination, newest first: `?limit=50`, then `&cursor=` with the previous page's `next`. */

const DEFAULT_LIMIT = 50;
/** A cursor holds a row's time and ID. */
const CURSOR = /^(\d{1,16})\.(\w{1,100})$/;

/** Query parameters of every list; one with filters extends it. */
export const PageQuery = z.strictObject({
  limit: z
    .string()
    .regex(/^([1-9]\d?|100)$/, 'not a whole number from 1 to 100')
    .optional()
    .describe('Page size, from 1 to 100. Default 50.'),
  cursor: z
    .string()
    .regex(CURSOR, 'not a `next` cursor from a previous page')
    .optional()
    .describe('The `next` value of the previous page.'),
});

/** The schema of one page. */
export function listOf<Item extends z.ZodType>(item: Item, name: string) {
  const next = z.string().optional().describe('Cursor of the next page. Omitted on the last page.');
  return z.strictObject({ items: z.array(item), next }).meta({ id: name });
}

/** The `responses` of a list. */
export function pageResponses(item: z.ZodType, name: string, example: unknown) {
  return { 200: jsonResponse('Newest first.', listOf(item, name), { items: [example] }) };
}

/** The page that a request asks for. One extra row is read, to know whether another page follows. */
export function readPage<Schema extends typeof PageQuery>(
  context: Context<AppEnv>,
  schema: Schema,
): { page: Page; query: z.infer<Schema> } {
  const query = readQuery(context, schema);
  const { limit, cursor } = query as z.infer<typeof PageQuery>;
  const after = cursor === undefined ? undefined : decode(cursor);
  return { page: { limit: Number(limit ?? DEFAULT_LIMIT) + 1, after }, query };
}

/** Builds a list response from the rows read for a page. */
export function toList<Row extends Position, Item>(
  rows: readonly Row[],
  { limit }: Page,
  show: (row: Row) => Item,
): { items: Item[]; next?: string } {
  const shown = rows.slice(0, limit - 1);
  const last = shown.at(-1);
  const items = shown.map(show);
  return rows.length < limit || !last ? { items } : { items, next: `${last.createdAt}.${last.id}` };
}

function decode(cursor: string): Position {
  const [, createdAt, id = ''] = CURSOR.exec(cursor) ?? [];
  return { createdAt: Number(createdAt), id };
}

/** The handler of a list without filters. */
export function pageHandler<Row extends Position>(
  list: (store: TenantStore, page: Page) => Promise<readonly Row[]>,
  show: (row: Row) => object,
): (context: Context<AppEnv>) => Promise<Response> {
  return async (context) => {
    const { page } = readPage(context, PageQuery);
    return context.json(toList(await list(storeOf(context), page), page, show));
  };
}
