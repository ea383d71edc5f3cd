/**
 * `npm run first-key -- acme`: makes the tenant's first key, which may do everything, in the database of wrangler.toml; with
 * --local in that of this machine. Prints the key once. All others are made with POST /v1/keys.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import { drawKey } from '../src/api/auth/new-key.ts';

/** @param where flags of wrangler that say which database */
export async function makeFirstKey(tenant: string, where: string[]): Promise<string> {
  const { id, key, hash } = await drawKey();
  const values = [id, tenant, 'first key', hash, 'read admin'].map((text) => `'${text}'`).join(', ');
  const sql = `INSERT INTO api_keys (id, tenant, name, secret_hash, scopes, created_at) VALUES (${values}, ${Date.now()})`;
  const wrangler = join(import.meta.dirname, '../node_modules/wrangler/bin/wrangler.js');
  const args = [wrangler, 'd1', 'execute', 'DB', ...where, '--command', sql];
  await promisify(execFile)(process.execPath, args, { cwd: join(import.meta.dirname, '..') }).catch(refuse);
  return key;
}

/** Fails with wrangler's message, without the SQL statement that it quotes. */
function refuse({ stderr = '' }: { stderr?: string }): never {
  const [, why = 'wrangler failed'] = /\[ERROR\] (.+)/.exec(stripVTControlCharacters(stderr)) ?? [];
  const advice = why.includes('no such table')
    ? '; apply the migrations first (docs/guides/cloudflare.md)'
    : '';
  throw new Error(`the key was not stored: ${why}${advice}`);
}

if (import.meta.main) {
  const places = process.argv.slice(2).filter((argument) => argument === '--local');
  const [tenant, ...others] = process.argv.slice(2).filter((argument) => argument !== '--local');
  if (tenant === undefined || others.length > 0 || !/^[a-z0-9][a-z0-9-]{0,62}$/.test(tenant)) {
    console.error('npm run first-key -- TENANT [--local]   TENANT: lower-case letters, digits and dashes');
    process.exit(2);
  }
  const key = await makeFirstKey(tenant, [places.length > 0 ? '--local' : '--remote']).catch(
    ({ message }: Error) => {
      console.error(message);
      process.exit(1);
    },
  );
  console.log(
    `${key}\n\nThe key is shown only once. To verify it, call GET /v1/me with "Authorization: Bearer <key>".`,
  );
}
