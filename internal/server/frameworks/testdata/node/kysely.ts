// Migrates up and down with Kysely, which takes an advisory lock, and reads the schema back.
import assert from "node:assert/strict";
import { type Generated, Kysely, PostgresDialect } from "kysely";
import { jsonArrayFrom } from "kysely/helpers/postgres";
import { Migrator, NO_MIGRATIONS } from "kysely/migration";
import { Pool } from "pg";

interface Tables {
  "app.item": { id: Generated<number>; name: string };
}

const migration = {
  async up(db: Kysely<unknown>): Promise<void> {
    await db.schema.createSchema("app").execute();
    await db.schema
      .createTable("app.item")
      .addColumn("id", "serial", (c) => c.primaryKey())
      .addColumn("name", "text")
      .execute();
  },
  down: (db: Kysely<unknown>): Promise<void> => db.schema.dropSchema("app").cascade().execute(),
};

const db = new Kysely<Tables>({ dialect: new PostgresDialect({ pool: new Pool() }) });
const migrator = new Migrator({ db, provider: { getMigrations: async () => ({ first: migration }) } });
assert.ifError((await migrator.migrateToLatest()).error);
const [table] = await db.introspection.getTables();
assert.deepEqual([table.schema, table.name, table.columns[0].isAutoIncrementing], ["app", "item", true]);

const trx = await db.startTransaction().execute();
await trx.insertInto("app.item").values({ name: "a" }).execute();
const inner = await trx.savepoint("s").execute();
await inner.deleteFrom("app.item").execute();
await inner.rollbackToSavepoint("s").execute();
await trx.selectFrom("app.item").selectAll().forUpdate().executeTakeFirstOrThrow();
await trx.commit().execute();
const items = await db.selectNoFrom((e) => jsonArrayFrom(e.selectFrom("app.item").selectAll()).as("all")).execute();
assert.deepEqual(items, [{ all: [{ id: 1, name: "a" }] }]);

assert.ifError((await migrator.migrateTo(NO_MIGRATIONS)).error);
assert.deepEqual(await db.introspection.getTables(), []);
await db.destroy();
