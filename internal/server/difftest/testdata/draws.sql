-- A failed INSERT draws values only up to the row that fails.
CREATE TABLE t (id serial PRIMARY KEY, v int UNIQUE CHECK (v > 0));
INSERT INTO t (v) VALUES (1), (-1), (3);
INSERT INTO t (v) VALUES (4) RETURNING id;
INSERT INTO t (v) VALUES (9), (4), (5), (6);
SELECT currval('t_id_seq');
INSERT INTO t (v) VALUES (7) RETURNING id;
CREATE SEQUENCE s AS smallint START 32766;
SELECT nextval('s') FROM generate_series(1, 3);
SELECT nextval('s');
ALTER SEQUENCE s AS int;
SELECT nextval('s');

-- ALTER SEQUENCE checks the current value, and is undone with the values drawn after it.
ALTER SEQUENCE s START 1 MAXVALUE 9;
BEGIN;
ALTER SEQUENCE s MAXVALUE 99999;
SELECT nextval('s');
ROLLBACK;
SELECT nextval('s');
CREATE SEQUENCE r START 3 START 4;
CREATE SEQUENCE r RESTART 4;
SELECT sum(nextval('r')), sum(nextval('r')) FROM t;
ALTER SEQUENCE r RENAME TO q;
SELECT currval('q');

-- A name that is cast to text is no dependency.
CREATE TABLE late (n int DEFAULT nextval('q'::text));
INSERT INTO late DEFAULT VALUES RETURNING n;
DROP SEQUENCE q;
INSERT INTO late DEFAULT VALUES;
