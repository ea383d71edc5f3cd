/**
 * Answers D1's client from workerd's SQLite, as Miniflare's D1 does, and so with the same limits. Miniflare takes two HTTP
 * requests for each query, which is half of a test's time. This object takes one call.
 */
import { DurableObject } from 'cloudflare:workers';

const toParameter = (value) => (Array.isArray(value) ? new Uint8Array(value).buffer : value);
const toCell = (value) => (value instanceof ArrayBuffer ? Array.from(new Uint8Array(value)) : value);

export class SqliteObject extends DurableObject {
  /** The tables of the tests' schema, unless it has been altered. */
  #tables;

  /** Runs one request of the client in a transaction. @param wantsColumns whether rows are arrays */
  query(body, wantsColumns) {
    const { storage } = this.ctx;
    const request = JSON.parse(body);
    try {
      const answers = storage.transactionSync(() =>
        [request].flat().map((statement) => this.#run(statement, wantsColumns)),
      );
      return JSON.stringify(answers);
    } catch (error) {
      return JSON.stringify({ success: false, error: error.message });
    }
  }

  #run({ sql: text, params }, wantsColumns) {
    const { sql } = this.ctx.storage;
    if (/^\s*(ALTER|CREATE|DROP)\b/im.test(text)) this.#tables = undefined;
    const cursor = sql.exec(text, ...(params ?? []).map(toParameter));
    const columns = cursor.columnNames;
    const rows = cursor
      .raw()
      .toArray()
      .map((row) => row.map(toCell));
    const results = wantsColumns
      ? { columns, rows }
      : rows.map((row) => Object.fromEntries(row.map((cell, index) => [columns[index], cell])));
    const meta = {
      changes: cursor.rowsWritten && sql.exec('SELECT changes() AS count').one().count,
      size_after: sql.databaseSize,
    };
    return { success: true, results, meta };
  }

  /** Leaves the empty tables of this schema. */
  async empty(schema) {
    const { storage } = this.ctx;
    if (this.#tables) {
      const deletions = this.#tables.map(({ name }) => `DELETE FROM "${name}";`).join('');
      storage.transactionSync(() => storage.sql.exec(`PRAGMA defer_foreign_keys = on; ${deletions}`));
      return;
    }
    await this.drop();
    storage.sql.exec(schema);
    this.#tables = storage.sql
      .exec("SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB '_*'")
      .toArray();
  }

  drop() {
    this.#tables = undefined;
    return this.ctx.storage.deleteAll();
  }
}
