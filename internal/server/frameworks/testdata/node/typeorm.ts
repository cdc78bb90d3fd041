// Synchronizes entities with TypeORM, finds no second change, and reverts it all.
import assert from "node:assert/strict";
import { DataSource, EntitySchema } from "typeorm";

const User = new EntitySchema<{ id: number; email: string; role: string; seen: Date }>({
  name: "user",
  columns: {
    id: { type: Number, primary: true, generated: true },
    email: { type: String, length: 80, unique: true, comment: "login" },
    role: { type: "enum", enum: ["user", "admin"], default: "user" },
    seen: { type: "timestamptz", createDate: true },
  },
  indices: [{ columns: ["role"], unique: true, where: "role = 'admin'" }],
});
const Post = new EntitySchema<{ id: string; score: string; tags: string[]; author: object }>({
  name: "post",
  columns: {
    id: { type: "uuid", primary: true, generated: "uuid" },
    score: { type: "numeric", precision: 6, scale: 2, default: 0 },
    tags: { type: "text", array: true, default: [] },
  },
  relations: { author: { type: "many-to-one", target: "user", onDelete: "CASCADE", deferrable: "INITIALLY DEFERRED" } },
  checks: [{ expression: "score >= 0" }],
});

const db = new DataSource({ type: "postgres", url: process.env.DATABASE_URL, entities: [User, Post] });
await db.initialize();
const { downQueries } = await db.driver.createSchemaBuilder().log();
await db.synchronize();
assert.deepEqual((await db.driver.createSchemaBuilder().log()).upQueries, []);

await db.transaction(async (manager) => {
  const author = await manager.save(User, { email: "a" });
  await manager.save(Post, { author });
  await assert.rejects(manager.transaction((inner) => inner.save(User, { email: "a" })));
  assert.equal((await manager.find(User, { lock: { mode: "pessimistic_write" } }))[0].role, "user");
});
for (const { query } of downQueries.reverse()) {
  await db.query(query);
}
await db.synchronize(true); // drops everything first
await db.destroy();
