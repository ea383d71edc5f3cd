import { drawKey } from '../src/api/auth/new-key.ts';
import { addKey } from '../src/store/keys.ts';
import { openStore } from '../src/store/tenant-store.ts';
import { openDatabase } from './database.ts';
import { asD1 } from './sqlite-d1.ts';

/** Creates an admin key in a data folder. A server may be running on it. */
export async function createAdminKey(data: string, tenant: string): Promise<string> {
  const { id, key, hash } = await drawKey();
  const sqlite = openDatabase(data);
  try {
    const store = openStore(asD1(sqlite), tenant);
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
    sqlite.close();
  }
}
