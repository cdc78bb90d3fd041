-- A sequence keeps its name and its values when its table or column is renamed.
CREATE TABLE t (id serial PRIMARY KEY, v int UNIQUE);
INSERT INTO t (v) VALUES (1), (2);
ALTER TABLE t RENAME TO u;
ALTER TABLE u RENAME id TO k;
SELECT pg_get_serial_sequence('u', 'k'), currval('t_id_seq');
SELECT nextval('u_k_seq');
CREATE TABLE t (id serial PRIMARY KEY, v int UNIQUE);
INSERT INTO t (v) VALUES (1) RETURNING id;
ALTER TABLE u ADD id serial;
INSERT INTO u (v) VALUES (3) RETURNING k, id;
SELECT relname FROM pg_class WHERE relname ~ '^[tu]_' ORDER BY 1;
DROP TABLE t;
INSERT INTO u (v) VALUES (4) RETURNING k, id;
DROP TABLE u;
CREATE TABLE t (id serial, v int);
INSERT INTO t (v) VALUES (1) RETURNING id;

-- Tables, indexes and sequences share their names. A CHECK or a foreign key can have that of an index.
CREATE TABLE r (a int CONSTRAINT positive CHECK (a > 0), b int PRIMARY KEY);
CREATE INDEX ix ON r (a);
ALTER TABLE r RENAME CONSTRAINT positive TO ix;
ALTER INDEX ix RENAME TO iy;
ALTER TABLE r ADD CONSTRAINT iy FOREIGN KEY (a) REFERENCES r DEFERRABLE INITIALLY DEFERRED;
INSERT INTO r VALUES (1, 1), (1, 2);
DROP INDEX iy;
CREATE INDEX ix ON r (b);
SELECT conname FROM pg_constraint WHERE conrelid = 'r'::regclass ORDER BY 1;
ALTER TABLE r DROP CONSTRAINT ix;
SELECT indexname FROM pg_indexes WHERE tablename = 'r' ORDER BY 1;
ALTER INDEX ix RENAME TO t;
ALTER TABLE t RENAME TO ix;
CREATE SEQUENCE ix;
CREATE TABLE IF NOT EXISTS ix AS SELECT 1;
CREATE INDEX IF NOT EXISTS t ON r (a);
CREATE TABLE t_id_seq (n int);

-- Generated names are cut, and a repeated key is dropped.
CREATE TABLE a_table_with_a_name_that_takes_up_most_of_the_room (and_a_column_with_a_long_name serial UNIQUE CHECK (and_a_column_with_a_long_name > 0) REFERENCES r);
CREATE TABLE a_repeat (a int UNIQUE, b int PRIMARY KEY, UNIQUE (a), CONSTRAINT a_named UNIQUE (b));
SELECT relname FROM pg_class WHERE relname LIKE 'a\_%' ORDER BY 1;
SELECT conname FROM pg_constraint WHERE conname LIKE 'a\_%' ORDER BY 1;

-- Comments and storage clauses.
CREATE UNLOGGED TABLE s (a int CONSTRAINT c CHECK (a > 0) PRIMARY KEY) WITH (fillfactor = 70, autovacuum_enabled = 'off', toast.vacuum_truncate);
COMMENT ON INDEX s_pkey IS 'the key''s';
COMMENT ON CONSTRAINT c ON s IS 'positive';
COMMENT ON CONSTRAINT missing ON s IS 'none';
ALTER INDEX s_pkey RENAME TO s_key;
ALTER TABLE s RENAME CONSTRAINT c TO d;
ALTER TABLE s RENAME TO s2;
SELECT relname, relpersistence::text, reloptions, obj_description(oid, 'pg_class') FROM pg_class WHERE relname IN ('s2', 's_key') ORDER BY 1;
SELECT obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conname = 'd';
ALTER TABLE s2 DROP CONSTRAINT d;
ALTER TABLE s2 ADD CONSTRAINT d CHECK (a > 1);
SELECT obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conname = 'd';
SELECT x::text FROM (SELECT 's2'::regclass) q (x);
SELECT count(*) FROM pg_roles r JOIN pg_class c ON c.relowner = r.oid WHERE rolname = current_user AND relname = 's2';
SELECT concat('s2'::regclass), pg_typeof(pg_typeof(1))::text, has_table_privilege(current_user, 's2', 'select');
SELECT count(*) FROM pg_database WHERE datname = 'postgres';
GRANT ALL ON DATABASE missing TO PUBLIC;

-- A default must suit the new type of its column.
CREATE TYPE mood AS ENUM ('calm');
CREATE TABLE d (s text DEFAULT 'calm', n int DEFAULT 1, z text DEFAULT NULL, id serial);
ALTER TABLE d ALTER s TYPE mood USING s::mood;
ALTER TABLE d ALTER n TYPE boolean USING n > 0;
ALTER TABLE d ALTER id TYPE boolean USING id > 0;
ALTER TABLE d ALTER z TYPE mood USING z::mood, ALTER n TYPE text;
ALTER TABLE d ALTER s TYPE mood USING s::mood, ALTER s DROP DEFAULT;

-- Clients ask for a column of the catalog to detect a feature.
SELECT true FROM information_schema.columns WHERE table_name = 'pg_class' AND column_name = 'relhasoids';
