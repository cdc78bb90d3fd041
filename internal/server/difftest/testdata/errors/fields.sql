CREATE SCHEMA app;
CREATE TABLE parent (id int PRIMARY KEY, "Code" text UNIQUE);
CREATE TABLE app."Child" (id serial PRIMARY KEY, parent int REFERENCES parent,
  "Code" text REFERENCES parent ("Code") ON DELETE RESTRICT, n int NOT NULL DEFAULT 1 CHECK (n > 0));
CREATE TABLE t (n int NOT NULL, s text, v varchar(2), c char(2), b bool, at timestamptz UNIQUE, a int[]);
INSERT INTO parent VALUES (1, 'a'), (2, 'b');
INSERT INTO app."Child" VALUES (1, 1, NULL), (2, NULL, 'b');
SET TIME ZONE 'Asia/Tokyo';
INSERT INTO t (n, s, at) VALUES (1, 'long', '2024-01-01'), (1, NULL, NULL);

-- NOT NULL and CHECK
INSERT INTO app."Child" (id, n) VALUES (3, NULL);
UPDATE app."Child" SET n = NULL WHERE id = 1;
INSERT INTO t VALUES (NULL, 'x' || repeat('é', 40), '', 'a', true, '2024-01-02', '{1,2}');
INSERT INTO t VALUES (NULL, repeat('x', 64));
INSERT INTO app."Child" (id, n) VALUES (3, 0);
INSERT INTO app."Child" (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = -1;
ALTER TABLE t ALTER s SET NOT NULL;
ALTER TABLE t ADD extra int NOT NULL;
ALTER TABLE t ADD PRIMARY KEY (s);
ALTER TABLE app."Child" ADD CONSTRAINT large CHECK (n > 5);

-- Unique keys
INSERT INTO parent VALUES (3, 'a');
INSERT INTO app."Child" (id) VALUES (1);
INSERT INTO t (n, at) VALUES (2, '2024-01-01');
CREATE UNIQUE INDEX ON t (n);
ALTER TABLE t ADD PRIMARY KEY (n);

-- Foreign keys
INSERT INTO app."Child" VALUES (3, 7);
UPDATE app."Child" SET "Code" = 'z';
DELETE FROM parent WHERE id = 1;
DELETE FROM parent WHERE id = 2;
UPDATE parent SET id = 9 WHERE id = 1;
ALTER TABLE t ADD FOREIGN KEY (s) REFERENCES parent ("Code");
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree INITIALLY DEFERRED);
INSERT INTO tree VALUES (1, NULL), (2, 1);
INSERT INTO tree VALUES (3, 7);
INSERT INTO tree (id, up) VALUES (8), (9, 1);
INSERT INTO tree (id, up) VALUES (8, 1, 1), (9, 1);
INSERT INTO tree (id, up) VALUES (8, 1), (9);
INSERT INTO tree VALUES (8, 1, 1), (9, 1);
INSERT INTO tree VALUES (8), (9, 1);
INSERT INTO tree VALUES (8, 1), (9, 1), (10, 1, 1);
SELECT * FROM tree a WHER up = 1;
SELECT * FROM tree orders WHER up = 1;
SELECT id total FORM tree;
UPDATE tree a SETT up = 1;
DELETE FROM tree WHERE id = 1;
BEGIN; DELETE FROM tree WHERE id = 2; INSERT INTO tree VALUES (3, 2); COMMIT;
BEGIN; INSERT INTO tree VALUES (3, 2); DELETE FROM tree WHERE id = 2; COMMIT;
INSERT INTO parent VALUES (5), (6);
CREATE TABLE acted (a int NOT NULL REFERENCES parent ON DELETE SET NULL,
  b int DEFAULT 8 REFERENCES parent ON DELETE SET DEFAULT);
INSERT INTO acted VALUES (5, 6);
DELETE FROM parent WHERE id = 5;
DELETE FROM parent WHERE id = 6;

-- Lengths
INSERT INTO t (n, v) VALUES (1, 'long');
UPDATE t SET c = s;
ALTER TABLE t ALTER s TYPE varchar(3);

-- Missing relations
SELECT * FROM nope;
SELECT * FROM app."No pe";
SELECT * FROM public.nope;
SELECT * FROM nowhere.nope;
INSERT INTO nope VALUES (1);
UPDATE app.nope SET n = 1;
DELETE FROM nope WHERE n = $1;
SELECT x.n FROM t;
SELECT x.* FROM t;
SELECT t.n FROM t AS x;
SELECT n FROM t FOR SHARE OF x;
EXPLAIN SELECT * FROM nope;
PREPARE p AS SELECT * FROM nope;
CREATE TABLE c AS SELECT * FROM nope;
CREATE TABLE c (n int REFERENCES nope);
ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES public.nope;
CREATE INDEX ON app.nope (n);
ALTER TABLE nope ADD n int;
ALTER INDEX nope RENAME TO other;
ALTER SEQUENCE app.nope RESTART;
CREATE SEQUENCE s OWNED BY nope.n;
DROP TABLE app.nope;
DROP SEQUENCE nope;
TRUNCATE nope;
BEGIN; LOCK app.nope;
COMMENT ON TABLE nope IS 'x';
COMMENT ON INDEX nope IS 'x';
ANALYZE nope;
COPY nope TO STDOUT;
COPY (SELECT * FROM nope) TO STDOUT;
SELECT nextval('app.nope');
SELECT nextval(s) FROM t;
SELECT ('"No' || 'pe"')::regclass;
SELECT pg_get_serial_sequence('"Nope"', 'id');
ALTER TABLE app."Child" DROP CONSTRAINT nope;
DROP INDEX nope;

-- Positions count characters from the start of the query.
SELEC 1;
SELECT 1 +;
SELECT 'é' FROM t WHERE WHERE;
SELECT 'é'; /* ü */ SELECT 'é',
  'ß', nope FROM t;
SELECT 1;; SELECT 1; SELECT 1 FROM FROM;
/* a name */ SELECT nope FROM t WHERE n = $1;
SELECT 1, nope FROM t;
SELECT 1000, nope FROM t;
SELECT t.nope FROM t;
SELECT n FROM t, t AS u;
SELECT nope(1);
SELECT n + b FROM t;
SELECT n FROM t WHERE n = 'x';
SELECT n FROM t WHERE n;
SELECT n FROM t WHERE n + 1;
SELECT n, count(*) FROM t;
SELECT n FROM t ORDER BY 3;
SELECT b::date FROM t;
INSERT INTO t (nope) VALUES (1);
INSERT INTO t (n) VALUES (1, 2);
UPDATE t SET nope = 1;
SELECT 1 / (n - 1) FROM t;
INSERT INTO t (n) VALUES (10000000000);

-- Routines
INSERT INTO t (n) VALUES (true);
INSERT INTO t (n) VALUES (1), (true);
INSERT INTO t (n) SELECT s FROM t;
UPDATE t SET n = s;
UPDATE t SET n = s || 'x';
UPDATE t SET n = 1::text;
EXECUTE nope;
DEALLOCATE nope;

-- Other messages that name a table
CREATE TABLE app."Child" (n int);
ALTER TABLE t RENAME TO parent;
ALTER TABLE app."Child" ADD n int;
ALTER TABLE app."Child" DROP nope;
CREATE INDEX "parent_Code_key" ON parent (id);
CREATE TABLE c (n int REFERENCES t (n));
DROP TABLE parent;
TRUNCATE parent;
DROP SCHEMA app;
DROP SEQUENCE app."Child_id_seq";
CREATE SEQUENCE s; CREATE TABLE c (n int DEFAULT nextval('s')); DROP SEQUENCE s;

-- Unknown types, and other positions in definitions
CREATE TABLE z (a foo);
CREATE TABLE z (é int,
  a public."Foo"[]);
CREATE TABLE z (a foo(3));
CREATE TABLE z (a nope.foo);
CREATE TABLE z (a int DEFAULT 1::foo);
ALTER TABLE t ADD z foo;
ALTER TABLE t ALTER n TYPE foo;
SELECT CAST(1 AS foo[]);
CREATE TABLE nope.z (a int);
CREATE TABLE z (a int, PRIMARY KEY (b));
CREATE TABLE z (a varchar(0));
-- Incomplete statements
SELECT 1 FROM t WHERE ; SELECT 2;
SELECT 'é'; SELECT (1 /* é */ ; SELECT 2;
SELECT 1 FROM t WHERE  ;
-- Operands and lists that do not match
SELECT n = s FROM t;
SELECT n IN (SELECT s FROM t) FROM t;
SELECT 1 UNION SELECT 1, 2;
INSERT INTO t (n, s) VALUES (1);
INSERT INTO t (n) SELECT 1, 2;
INSERT INTO parent VALUES (1, 'a', 2);
CREATE TABLE timed (z timestamptz, i interval, spans interval[], n int NOT NULL CHECK (n > 0), UNIQUE (z, i));
INSERT INTO timed VALUES ('2024-01-01 00:00Z', '1 day', '{2 hours}', 0);
INSERT INTO timed VALUES ('2024-01-01 00:00Z', '1 day', '{2 hours}', NULL);
INSERT INTO timed SELECT '2024-01-01 00:00Z', '1 day', NULL, generate_series(1, 2);
CREATE TABLE timed_child (z timestamptz, i interval, FOREIGN KEY (z, i) REFERENCES timed (z, i));
INSERT INTO timed_child VALUES ('2024-01-01 00:00Z', '1 day');
-- Read-only transactions
SET default_transaction_read_only = on;
INSERT INTO t VALUES (1);
UPDATE t SET n = 1;
DELETE FROM t;
WITH d AS (DELETE FROM t RETURNING n) SELECT * FROM d;
SELECT * FROM t FOR UPDATE;
SELECT * FROM t FOR NO KEY UPDATE;
SELECT * FROM t FOR SHARE;
SELECT * FROM t FOR KEY SHARE;
SELECT nextval('app."Child_id_seq"');
SELECT setval('app."Child_id_seq"', 5);
CREATE TABLE c (n int);
CREATE TABLE c AS SELECT 1;
CREATE INDEX ON t (n);
CREATE SEQUENCE s;
CREATE TYPE e AS ENUM ('a');
ALTER TABLE t ADD extra int;
ALTER INDEX parent_pkey RENAME TO other;
COMMENT ON TABLE t IS 'x';
TRUNCATE t;
DROP TABLE t;
DROP SCHEMA app;
