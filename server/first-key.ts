import { drawKey } from '../src/api/auth/new-key.ts';
import { addKey } from '../src/store/keys.ts';
import { openStore } from '../src/store/tenant-store.ts';
import { openStorage } from './storage.ts';

/** Creates an admin key in a data folder, or else in the PostgreSQL database at a URL. A server may be running on it. */
export async function createAdminKey(data: string, tenant: string, database?: string): Promise<string> {
  const { id, key, hash } = await drawKey();
  const storage = await openStorage({ data, database });
  try {
    const store = openStore(storage.db, tenant);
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
  } finally {
    await storage.close();
  }
}
