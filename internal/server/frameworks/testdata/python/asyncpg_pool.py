"""Uses a pool of asyncpg, which looks up types and resets each connection that it takes back."""

import asyncio
import ipaddress

import asyncpg


async def main() -> None:
    async with asyncpg.create_pool(min_size=1, max_size=1) as pool:
        await pool.execute("CREATE TYPE mood AS ENUM ('sad', 'glad')")
        await pool.execute("CREATE TABLE t (id int PRIMARY KEY, m mood, ms mood[], a inet, tags int[])")
        row = (1, "glad", ["sad"], ipaddress.ip_address("::1"), [1, 2])
        async with pool.acquire() as c, c.transaction():
            await c.execute("INSERT INTO t VALUES ($1, $2, $3, $4, $5)", *row)
            await c.execute("SELECT pg_advisory_lock($1)", 5)
            try:
                async with c.transaction():
                    await c.execute("INSERT INTO t (id) VALUES (1)")
            except asyncpg.UniqueViolationError:
                await c.copy_records_to_table("t", records=[(2, "sad", None, None, None)])
        assert tuple(await pool.fetchrow("SELECT * FROM t WHERE m > $1 FOR UPDATE", "sad")) == row
        assert await pool.fetchval("SELECT count(*) FROM t") == 2
        assert await pool.fetchval("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'") == 0

        # The driver prepares a cached statement again if its columns have changed.
        assert len(await pool.fetchrow("SELECT * FROM t")) == 5
        await pool.execute("ALTER TABLE t ADD n int DEFAULT 7")
        assert (await pool.fetchrow("SELECT * FROM t"))["n"] == 7
        await pool.execute("ALTER TABLE t RENAME n TO k")
        assert (await pool.fetchrow("SELECT * FROM t"))["k"] == 7
        update = "UPDATE t SET m = $1, ms = $2 RETURNING m"
        assert await pool.fetchval(update, "sad", ["sad"]) == "sad"
        await pool.execute("ALTER TYPE mood ADD VALUE 'calm'")
        assert await pool.fetchval(update, "calm", ["calm"]) == "calm"


asyncio.run(main())
