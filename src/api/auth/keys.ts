import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { addKey, keyById, listKeys, revokeKey, rotateKey, type StoredKey } from '../../store/keys.ts';
import type { AppEnv } from '../context.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { Moment, moment } from '../http/moments.ts';
import { noSuch } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { jsonBody, jsonResponse, operation, pathId } from '../openapi/operation.ts';
import { PageQuery, pageHandler, pageResponses } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import { SCOPES } from './access.ts';
import { writeAudited } from './audit.ts';
import { drawKey } from './new-key.ts';
import { DeploymentLimit } from './reach.ts';

const DAY = 24 * 3600 * 1000;

const Key = z
  .strictObject({
    id: z.string(),
    name: z.string(),
    scopes: z.array(z.enum(SCOPES)),
    deployments: z.array(z.string()).optional().describe('The only deployments that the key has access to.'),
    createdAt: Moment,
    expiresAt: Moment.optional(),
    revokedAt: Moment.optional(),
  })
  .meta({ id: 'Key', description: 'An API key, without its secret.' });

const NewKey = z
  .strictObject({
    ...Key.shape,
    key: z.string().describe('The secret key. It is shown only once.'),
  })
  .meta({ id: 'NewKey' });

const KeyRequest = z
  .strictObject({
    name: z.string().min(1).max(100).describe('A display name.'),
    scopes: z
      .array(z.enum(SCOPES))
      .meta({ minItems: 1, maxItems: SCOPES.length })
      .describe('Permissions. Every key can read, and `admin` includes all scopes.'),
    deployments: DeploymentLimit.optional().describe(
      'Limits the key to these deployments, which need not exist yet. It then cannot manage keys, or read metrics or the audit log.',
    ),
    expiresInDays: z.int().min(1).max(3650).optional().describe('If omitted, the key does not expire.'),
  })
  .meta({ id: 'KeyRequest' });

const readRequest = fieldsOf(KeyRequest);

const EXAMPLE: z.infer<typeof Key> = {
  id: 'key_0b1f6a2c9d3e4f5061728394a5b6c7d8',
  name: 'orchestrator',
  scopes: ['read', 'plan'],
  createdAt: '2026-12-01T08:00:00.000Z',
};
const EXAMPLE_SECRET = `rsk_${EXAMPLE.id.slice(4)}_${'5e'.repeat(32)}`;

const keyParams = z.object({ id: pathId(EXAMPLE.id) });

/** Keys of the sender's tenant: GET, POST /v1/keys, POST /v1/keys/{id}/rotate, DELETE /v1/keys/{id}. */
export function keys(app: OpenAPIHono<AppEnv>, service: Service): void {
  const common = { tags: ['keys'], scope: 'admin' as const };
  operation(
    app,
    {
      ...common,
      method: 'get',
      path: '/v1/keys',
      operationId: 'listKeys',
      summary: 'List API keys',
      query: PageQuery,
      responses: pageResponses(Key, 'KeyList', EXAMPLE),
    },
    pageHandler(listKeys, shown),
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/keys',
      operationId: 'createKey',
      summary: 'Create an API key',
      request: { body: jsonBody(KeyRequest, { name: EXAMPLE.name, scopes: EXAMPLE.scopes }) },
      responses: { 201: jsonResponse('The key.', NewKey, { ...EXAMPLE, key: EXAMPLE_SECRET }) },
    },
    async (context) => {
      const { name, scopes, deployments, expiresInDays } = readInput(
        await readBody(context.req.raw),
        readRequest,
      );
      const createdAt = service.now();
      const { id, key, hash } = await drawKey();
      const row = {
        id,
        name,
        secretHash: hash,
        scopes: SCOPES.filter((scope) => scope === 'read' || scopes.includes(scope)).join(' '),
        deployments: deployments ? [...new Set(deployments)] : null,
        actor: null,
        createdAt,
        expiresAt: expiresInDays === undefined ? null : createdAt + expiresInDays * DAY,
      };
      await writeAudited(context, service, id, addKey(storeOf(context), row));
      return context.json({ ...shown({ ...row, revokedAt: null }), key }, 201);
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'post',
      path: '/v1/keys/{id}/rotate',
      operationId: 'rotateKey',
      summary: 'Rotate an API key',
      description: 'The previous secret stays valid for 24 hours.',
      request: { params: keyParams },
      responses: {
        200: jsonResponse('The key, with its new secret.', NewKey, { ...EXAMPLE, key: EXAMPLE_SECRET }),
      },
    },
    async (context) => {
      const row = await named(context);
      const { key, hash } = await drawKey(row.id);
      await writeAudited(context, service, row.id, rotateKey(storeOf(context), row.id, hash, service.now()));
      return context.json({ ...shown(row), key });
    },
  );

  operation(
    app,
    {
      ...common,
      method: 'delete',
      path: '/v1/keys/{id}',
      operationId: 'revokeKey',
      summary: 'Revoke an API key',
      description: 'The key stops working immediately, but stays listed.',
      request: { params: keyParams },
      responses: { 204: { description: 'Revoked.' } },
    },
    async (context) => {
      const { id } = await named(context);
      await writeAudited(context, service, id, revokeKey(storeOf(context), id, service.now()));
      return context.body(null, 204);
    },
  );
}

async function named(context: Context<AppEnv>): Promise<StoredKey> {
  const id = context.req.param('id') ?? '';
  const key = await keyById(storeOf(context), id);
  if (!key || key.revokedAt !== null) throw noSuch('key', id);
  return key;
}

function shown(row: Omit<StoredKey, 'tenant' | 'secretHash' | 'formerSecrets'>) {
  const { id, name, scopes, deployments, createdAt, expiresAt, revokedAt } = row;
  return {
    id,
    name,
    scopes: scopes.split(' '),
    ...(deployments && { deployments }),
    createdAt: moment(createdAt),
    ...(expiresAt !== null && { expiresAt: moment(expiresAt) }),
    ...(revokedAt !== null && { revokedAt: moment(revokedAt) }),
  };
}
