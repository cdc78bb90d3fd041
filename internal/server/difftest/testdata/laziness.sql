CREATE TABLE t (k int PRIMARY KEY, v int);
INSERT INTO t VALUES (1, 2), (2, 1), (3, 0);
CREATE SEQUENCE s;

-- An element of WITH is computed as far as it is read.
WITH RECURSIVE n (i) AS (VALUES (7) UNION ALL SELECT i * 2 % 11 FROM n) SELECT * FROM n LIMIT 4;
WITH w AS (SELECT nextval('s') FROM t) SELECT * FROM w LIMIT 1;
SELECT currval('s');
WITH w AS MATERIALIZED (SELECT 4 / v AS q FROM t) SELECT EXISTS (SELECT 1 FROM w WHERE q = 4);
WITH w AS MATERIALIZED (SELECT a.k AS x, b.k AS y FROM t a, t b WHERE a.v + b.v < 9)
SELECT k, (SELECT x FROM w WHERE x * 3 + y = 3 * k + 2 LIMIT 1), (SELECT y FROM w WHERE x = k LIMIT 1) FROM t ORDER BY v DESC;
WITH w AS (SELECT k FROM t) SELECT * FROM w a, w b WHERE a.k < b.k ORDER BY 1, 2;

-- A cursor fails at the row that has the error.
BEGIN;
DECLARE c CURSOR FOR SELECT 4 / v FROM t;
FETCH 2 FROM c;
SAVEPOINT s;
FETCH c;
ROLLBACK TO s;
FETCH c;
ROLLBACK;

-- A LIMIT is evaluated once.
SELECT k FROM t ORDER BY k LIMIT nextval('s');
SELECT currval('s');

-- Unused columns and rows are not computed, but constants are.
SELECT k FROM (SELECT k, 1 / v FROM t) q ORDER BY k;
SELECT k FROM (SELECT k, 1 / v AS r FROM t ORDER BY r) q;
SELECT 5 FROM t WHERE 1 / v > 0 HAVING true;
SELECT CASE WHEN k > 9 THEN 2 % 0 END FROM t;
UPDATE t SET v = 2147483647 + 1 WHERE k = 9;
SELECT CASE WHEN 1 > 9 THEN 2 % 0 WHEN true THEN 1 ELSE 2 % 0 END, coalesce(1, 1 / 0), false AND 1 / 0 = 1;

-- A write in WITH that nothing reads runs last.
WITH w AS (UPDATE t SET v = 7 WHERE k < 3) UPDATE t SET v = 8 WHERE k = 1 RETURNING *;
WITH a AS (INSERT INTO t VALUES (4, nextval('s'))), b AS (INSERT INTO t VALUES (5, nextval('s'))) SELECT nextval('s');
WITH w AS (INSERT INTO t VALUES (3, 0) ON CONFLICT (k) DO UPDATE SET v = 30 RETURNING v)
INSERT INTO t VALUES (3, 0) ON CONFLICT (k) DO UPDATE SET v = (SELECT v + 1 FROM w);
SELECT * FROM t ORDER BY k;
