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
FETCH c;
ROLLBACK;

-- A LIMIT is evaluated once.
SELECT k FROM t ORDER BY k LIMIT nextval('s');
SELECT currval('s');
