-- Values.
SELECT 'xyz'::"char", '\102'::"char", '\200'::"char", ''::"char", 'q'::"char" = 'q';
SELECT pg_size_pretty(n), pg_size_pretty(-n) FROM unnest('{10239,10240,11776,20971520,7000000000000}'::int8[]) n;
SELECT to_char(0.125::float8, '0.99'), to_char(2.675::float8, '0.99'), to_char(2.675, '0.99');
SELECT char(3) 'a', numeric(4, 1) '1.25', timestamp(0) with time zone '2024-05-06 07:08:09.6Z', character varying 'b';
CREATE TABLE t (k int PRIMARY KEY, v int);
INSERT INTO t VALUES (1, 4), (2, NULL);
SELECT json_agg(t ORDER BY k), json_agg(ARRAY[k] ORDER BY k), json_agg(k ORDER BY k), jsonb_agg(t ORDER BY k) FROM t;
SELECT k FROM t GROUP BY DISTINCT k ORDER BY k;
SELECT row_to_json(u) FROM t u (a, b) ORDER BY a;
SELECT k FROM t * WHERE k = ANY ((SELECT 2));
SELECT 1 = ANY ((SELECT ARRAY[1]));
SELECT 1 = ANY ((SELECT ARRAY[1])::int[]);
UPDATE t SET v = n FROM LATERAL (SELECT k AS n) s;
WITH RECURSIVE r (s) AS (SELECT 'a'::varchar(9) UNION SELECT left(s || 'a', 2)::varchar FROM r) SELECT * FROM r;
WITH RECURSIVE r (s) AS (SELECT 'a'::varchar(9) UNION SELECT (s || 'a')::varchar(9) FROM r) SELECT count(*) FROM r;

-- The expression of any index is evaluated.
CREATE INDEX ON t ((8 / (v - 4)));
CREATE INDEX ON t ((8 / v)) WHERE k < 9;
INSERT INTO t VALUES (3, 0);
UPDATE t SET v = 0;
INSERT INTO t VALUES (9, 0);
CREATE INDEX ON t (v, v);
ALTER TABLE t_v_v1_idx RENAME TO twice;
SELECT indexdef FROM pg_indexes WHERE indexname = 'twice';
CREATE INDEX total ON t ((k + v), abs(v));
SELECT pg_get_indexdef('total'::regclass);

-- Sequences.
CREATE SEQUENCE own START 20 OWNED BY t.v;
SELECT nextval('own'), nextval('own');
TRUNCATE t;
SELECT nextval('own');
TRUNCATE t RESTART IDENTITY;
SELECT nextval('own');
BEGIN;
DROP SEQUENCE own;
ROLLBACK;
SELECT lastval();
DROP SEQUENCE own;
SELECT lastval();
CREATE SEQUENCE narrow AS smallint MINVALUE -32768 MAXVALUE 32767;
ALTER SEQUENCE narrow AS integer;
SELECT numeric_precision, minimum_value::text, maximum_value::text FROM information_schema.sequences;
CREATE SEQUENCE none_cached CACHE 0;
CREATE TABLE ids (n int GENERATED ALWAYS AS IDENTITY);
ALTER TABLE ids ALTER n DROP IDENTITY, ALTER n DROP NOT NULL;

-- A new label must be committed before it is used.
CREATE TYPE size AS ENUM ('s');
CREATE TABLE shirts (s size);
BEGIN;
ALTER TYPE size ADD VALUE 'm';
INSERT INTO shirts VALUES ('s');
INSERT INTO shirts VALUES ('m');
ROLLBACK;
BEGIN;
ALTER TYPE size ADD VALUE 'm';
ALTER TABLE shirts ALTER s SET DEFAULT 'm';
ROLLBACK;
ALTER TYPE size ADD VALUE 'm';
INSERT INTO shirts VALUES ('m');

-- A foreign key with a pending check cannot be dropped.
CREATE TABLE child (k int REFERENCES t INITIALLY DEFERRED);
INSERT INTO t VALUES (1, 1);
INSERT INTO child VALUES (1);
BEGIN;
DELETE FROM t;
ALTER TABLE child DROP CONSTRAINT child_k_fkey;
ROLLBACK;

-- Names and options are checked even where they have no effect.
ALTER TABLE t SET SCHEMA public;
SELECT 1 FROM shirts WHERE s IS NULL AND 'absent'::regclass > 0;
COMMENT ON TYPE size IS 'of shirts';
COMMENT ON TYPE absent IS '';
COMMENT ON SCHEMA absent IS '';
GRANT USAGE ON SCHEMA public, absent TO PUBLIC;
CREATE TABLE bad (n int COLLATE "C");
CREATE TABLE bad (n int) WITH (fillfactor = 101);
CREATE TABLE good (n text COLLATE "C") WITH (fillfactor = 100);
COPY t TO STDOUT (FORMAT csv, FORMAT text);
SELECT has_table_privilege('t', 'select, UPDATE'), has_table_privilege(7, 'select'), has_schema_privilege('public', 'usage');
SELECT has_column_privilege(current_user, 't', 'v', 'select'), has_column_privilege('t', 9::int2, 'select');
SELECT has_table_privilege('absent', 'select');
SELECT has_table_privilege('t', 'usage');
SELECT has_column_privilege('t', 'absent', 'select');
SELECT has_sequence_privilege('t', 'usage');
SELECT format_type(1042, NULL), format_type(1042, -1), connoinherit FROM pg_constraint WHERE conname = 't_pkey';
