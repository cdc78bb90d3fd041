// Synchronizes models twice with Sequelize, and uses savepoints and row locks.
import assert from "node:assert/strict";
import { DataTypes, Deferrable, Sequelize, UniqueConstraintError } from "sequelize";

const db = new Sequelize(process.env.DATABASE_URL!, { logging: false });
const User = db.define(
  "user",
  { email: DataTypes.STRING, tags: DataTypes.ARRAY(DataTypes.TEXT), role: DataTypes.TEXT },
  { indexes: [{ unique: true, fields: ["email"], where: { role: "user" } }] },
);
const Post = db.define("post", {
  userId: {
    type: DataTypes.INTEGER,
    references: { model: User, key: "id", deferrable: new Deferrable.INITIALLY_DEFERRED() },
  },
});
await db.sync();
await db.sync({ alter: true });
const schema = db.getQueryInterface();
assert.equal((await schema.describeTable("users")).email.type, "CHARACTER VARYING(255)");
assert.match(JSON.stringify(await schema.showIndex("users")), /"attribute":"email"/);
assert.match(JSON.stringify(await schema.getForeignKeyReferencesForTable("posts")), /users/);

await db.transaction(async (transaction) => {
  await Post.create({ userId: 1 }, { transaction });
  const user = { email: "a", role: "user", tags: ["x"] };
  await User.create(user, { transaction });
  await assert.rejects(
    db.transaction({ transaction }, (inner) => User.create(user, { transaction: inner })),
    UniqueConstraintError,
  );
  assert.equal((await User.findAll({ transaction, lock: true, skipLocked: true })).length, 1);
});
// Sequelize takes these fields from the message.
const violation = { name: "SequelizeForeignKeyConstraintError", index: /^posts_userId_fkey/ };
await assert.rejects(Post.create({ userId: 7 }), { ...violation, table: "posts" });
await assert.rejects(User.destroy({ where: {} }), { ...violation, table: "users" });
await db.drop();
assert.deepEqual(await schema.showAllTables(), []);
await db.close();
