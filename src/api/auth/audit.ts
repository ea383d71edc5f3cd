import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { type AuditEntry, audit, listAudit } from '../../store/audit.ts';
import { drawId } from '../../store/draw-id.ts';
import type { Statement } from '../../store/tenant-store.ts';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { storeOf } from '../http/store.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import { listOf, PageQuery, pageHandler } from '../openapi/pages.ts';
import type { Service } from '../service.ts';

const Entry = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    actor: z
      .string()
      .describe(
        'ID of the API key, `ISSUER:NAME` for a token or a sign-in, `local` if authentication is off, or `policy` for an automatic approval.',
      ),
    action: z.string().describe('The operationId.'),
    subject: z.string().describe('ID or name of the affected resource.'),
  })
  .meta({ id: 'AuditEntry', description: 'Who changed what, and when.' });

/** The audit entry for the current request. */
export function auditEntry(
  context: Context<AppEnv>,
  { now, newId }: Pick<Service, 'now' | 'newId'>,
  action: string,
  subject: string,
): AuditEntry {
  const id = drawId('aud', { newId });
  return { id, createdAt: now(), actor: context.get('actor').id, action, subject };
}

/** Writes a change in one batch with the audit entry of the current operation. */
export async function writeAudited(
  context: Context<AppEnv>,
  service: Pick<Service, 'now' | 'newId'>,
  subject: string,
  ...[first, ...others]: [Statement, ...Statement[]]
): Promise<void> {
  const store = storeOf(context);
  await store.db.batch([
    first,
    ...others,
    audit(store, auditEntry(context, service, context.get('operationId') ?? '', subject)),
  ]);
}

/** GET /v1/audit-entries. */
export function auditLog(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'get',
      path: '/v1/audit-entries',
      operationId: 'listAuditEntries',
      tags: ['keys'],
      scope: 'admin',
      summary: 'List audit entries',
      query: PageQuery,
      responses: {
        200: jsonResponse('Newest first.', listOf(Entry, 'AuditEntryList'), {
          items: [
            {
              id: 'aud_0b1f6a2c9d3e4f5061728394a5b6c7d8',
              createdAt: '2026-12-01T08:00:00.000Z',
              actor: 'key_0b1f6a2c9d3e4f5061728394a5b6c7d8',
              action: 'revokeKey',
              subject: 'key_5b0f2c6e9d3a4187b2c4d6e8f0a1b3c5',
            },
          ],
        }),
      },
    },
    pageHandler(listAudit, ({ id, createdAt, actor, action, subject }) => ({
      id,
      createdAt: moment(createdAt),
      actor,
      action,
      subject,
    })),
  );
}
