// Generates and applies a migration with Drizzle, finds nothing to push, and pushes to an empty schema.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { drizzle } from "drizzle-orm/node-postgres";
import { migrate } from "drizzle-orm/node-postgres/migrator";
import { posts, users } from "./drizzle_schema.js";

const url = process.env.DATABASE_URL!;

function kit(...command: string[]): string {
  const options = ["--dialect", "postgresql", "--schema", `${import.meta.dirname}/drizzle_schema.js`];
  return execFileSync(`${import.meta.dirname}/node_modules/.bin/drizzle-kit`, [...command, ...options], { encoding: "utf8" });
}

const db = drizzle(url);
kit("generate");
await migrate(db, { migrationsFolder: "drizzle" });
assert.match(kit("push", "--url", url, "--verbose"), /No changes detected/);

await db.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
assert.match(kit("push", "--url", url), /Changes applied/);
await db.transaction(async (tx) => {
  const [user] = await tx.insert(users).values({ email: "a" }).returning();
  await tx.insert(posts).values({ author: user.id });
  await assert.rejects(tx.transaction((inner) => inner.insert(users).values({ email: "a" })));
  assert.equal((await tx.select().from(users).for("update"))[0].role, "user");
});
await db.$client.end();
