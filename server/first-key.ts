import { drawKey, readKey } from '../src/api/auth/new-key.ts';
import { addKey, findKey } from '../src/store/keys.ts';
import { openStore } from '../src/store/tenant-store.ts';
import type { KeyStatus } from './own-key.ts';
import { openStorage } from './storage.ts';

/** Creates an admin key in a data folder, or else in the PostgreSQL database at a URL. A server may be running on it. */
export async function createAdminKey(data: string, tenant: string, database?: string): Promise<string> {
  const storage = await openStorage({ data, database });
  try {
    return await addAdminKey(storage.db, tenant);
  } finally {
    await storage.close();
  }
}

export async function addAdminKey(db: D1Database, tenant: string): Promise<string> {
  const { id, key, hash } = await drawKey();
  const store = openStore(db, tenant);
  await store.db.batch([
    addKey(store, {
      id,
      name: 'first key',
      secretHash: hash,
      scopes: 'read admin',
      createdAt: Date.now(),
      expiresAt: null,
    }),
  ]);
  return key;
}

export async function keyStatus(db: D1Database, key: string): Promise<KeyStatus> {
  const given = await readKey(key);
  const stored = given && (await findKey(db, given.id));
  if (!stored) return 'unknown';
  return stored.revokedAt === null && stored.secretHash === given.hash ? 'valid' : 'withdrawn';
}
