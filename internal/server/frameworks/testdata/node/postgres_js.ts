// postgres.js prepares a statement again after three kinds of error.
import assert from "node:assert/strict";
import postgres from "postgres";

const sql = postgres(process.env.DATABASE_URL!, { max: 1 });
await sql`CREATE TABLE t AS SELECT '1'::text AS a`;
for (const [change, row] of [
  ["SELECT 1", { a: "2" }],
  ["ALTER TABLE t RENAME a TO b; ALTER TABLE t ADD a text", { b: "2", a: "2" }],
  ["DEALLOCATE ALL", { b: "2", a: "2" }],
  ["ALTER TABLE t ALTER a TYPE int USING 0", { b: "2", a: 2 }],
] as const) {
  await sql.unsafe(change);
  await sql`UPDATE t SET a = ${"2"}`;
  assert.deepEqual([...(await sql`SELECT * FROM t`)], [row]);
}
await sql.end();
