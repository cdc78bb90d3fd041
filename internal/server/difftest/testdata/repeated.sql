-- Operators that run many times, reuse their memory, or continue after a read.
CREATE TABLE t (k int PRIMARY KEY, s text, d numeric, n int, i int);
CREATE INDEX ON t (i);
INSERT INTO t VALUES (1, 'a', 1.0, 0, 5), (2, '', 1.00, NULL, 4), (3, NULL, 2, 7, NULL), (4, 'a', NULL, 0, 2), (5, 'b', 0, -1, 2);
CREATE TABLE nothing (k int PRIMARY KEY, n int);
CREATE TABLE pair (a int, b int, PRIMARY KEY (a, b));
INSERT INTO pair VALUES (1, 1), (1, 2), (2099, 1), (2099, 3), (2100, 2);

-- A table that a subquery scans again and again is copied, and searched by a hash table.
SELECT v, (SELECT array_agg(k ORDER BY k) FROM t WHERE s = v) FROM unnest(ARRAY['x', 'y', 'a', '', NULL, 'b', 'c', 'a']) v;
SELECT v, (SELECT array_agg(k ORDER BY k) FROM t WHERE d = v) FROM unnest(ARRAY[9, 8, 1, 1.000, 2.0, 0.0, NULL, 3]) v;
SELECT v, (SELECT array_agg(k ORDER BY k) FROM t WHERE n = v) FROM unnest(ARRAY[9, 8, 0, NULL, 7, -1, 1]) v;
SELECT v, (SELECT count(*) FROM nothing WHERE n = v) FROM generate_series(1, 4) v;
SELECT v, (SELECT count(*) FROM t WHERE n = (SELECT n FROM t x WHERE x.k = v)) FROM generate_series(1, 5) v;
SELECT sum((SELECT sum(k) FROM t WHERE i > v % 6)) FROM generate_series(1, 60) v;
SELECT sum((SELECT sum(k) FROM t WHERE i = v % 6)) FROM generate_series(1, 2100) v;
SELECT sum((SELECT sum(b) FROM pair WHERE a = v AND b = 1)) FROM generate_series(1, 2100) v;
SELECT sum((SELECT sum(b) FROM pair WHERE a IN (v, v + 1))) FROM generate_series(1, 2100) v;
SELECT sum((SELECT sum(k) FROM t WHERE k = v OR i = v)) FROM generate_series(1, 50) v;
SELECT v, (SELECT k FROM t WHERE n + 0 = v ORDER BY k LIMIT 1 FOR UPDATE) FROM generate_series(-3, 8) v;
SELECT v, (SELECT k * 10 FROM t WHERE k = v), EXISTS (SELECT FROM t WHERE k = v + 1) FROM generate_series(3, 7) v;
SELECT v, ARRAY(SELECT k FROM t WHERE k <= v ORDER BY k), x.k FROM generate_series(1, 3) v, LATERAL (SELECT k FROM t WHERE k >= v + 3) x;
SELECT v, (WITH c AS MATERIALIZED (SELECT k FROM t WHERE k <= v) SELECT sum(a.k * b.k) FROM c a, c b) FROM generate_series(1, 3) v;

-- Each alternative of an OR may need a subquery.
SELECT k FROM t WHERE k = (SELECT min(a) FROM pair) OR i = (SELECT max(b) + 1 FROM pair) OR k = (SELECT count(*) FROM pair);
SELECT k FROM t WHERE i IN (5, 2, 4) LIMIT (SELECT count(*) FROM pair);
SELECT k FROM t WHERE i < (SELECT count(*) FROM pair) ORDER BY i, k LIMIT 2;
SELECT k FROM t WHERE i IS NULL ORDER BY i LIMIT 2;

-- Only a plain query may leave out the columns that it does not use.
WITH u AS (UPDATE t SET i = i WHERE k < 3 RETURNING k) SELECT count(*) FROM u;
SELECT k FROM t WHERE k < 3 FOR UPDATE;
UPDATE t SET i = i FROM pair WHERE a = k AND b = 2 RETURNING k, a, b;
DELETE FROM pair USING t WHERE k = a AND b = 2 RETURNING s, d;
SELECT * FROM t;
SELECT count(*), max(x.s) FROM (SELECT * FROM t) x WHERE EXISTS (SELECT FROM t WHERE d = x.d AND k <> x.k);
SELECT i FROM t ORDER BY s COLLATE "C" DESC, d;
SELECT y.n FROM t x JOIN t y USING (s) WHERE x.d > 0;

-- Joins.
SELECT a.k, b.k FROM t a FULL JOIN t b ON a.k = b.k + 3;
SELECT a.k, b.k FROM t a FULL JOIN t b ON a.k = b.k AND a.k < 5 AND a.s = b.s;
SELECT a.k, b.k FROM t a JOIN t b ON a.n = b.n AND a.i = b.i;
SELECT a.k, b.k FROM t a JOIN t b ON a.d = b.d;
SELECT a.k, b.k FROM nothing a FULL JOIN t b ON a.n = b.n + (SELECT count(*) FROM pair WHERE a = b.k);

-- Sets.
SELECT string_agg(s, '') FROM (SELECT 'a' s UNION ALL SELECT 'b' UNION ALL SELECT 'a') u;
WITH RECURSIVE a (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM a WHERE n < 3), b (n) AS (SELECT 10 UNION ALL SELECT b.n + 10 FROM b, a WHERE b.n < 30 AND a.n = 1) SELECT * FROM b;
WITH RECURSIVE b (n) AS (SELECT 1 UNION ALL SELECT (WITH RECURSIVE a (m) AS (SELECT 1 UNION ALL SELECT m + 1 FROM a WHERE m < v) SELECT max(m) FROM a) + n FROM generate_series(2, 3) v, b WHERE n < 4) SELECT * FROM b;
SELECT k, (k, n) IN (SELECT nullif(g, 1), nullif(g, 3) FROM generate_series(1, 12) g), (n, k) IN (SELECT nullif(g, g), g + 2 FROM generate_series(1, 12) g) FROM t;
SELECT k, n IN (0, 1, 2, 3, 4, 5, 6, 8, 9), n IN (1, 2, 3, 4, 5, 6, 8, 9, 7::smallint), n IN (1, 2, 3, 4, 5, 6, 8, 9, i + 3) FROM t;
SELECT k, k IN (k, 1 / (k - k + n - n + 1)), n = ANY (ARRAY[k, 7]), n = ANY (ARRAY[(SELECT min(b) - 1 FROM pair WHERE a >= k)]) FROM t;
SELECT (SELECT count(*) FROM pair WHERE a = k), count(*), sum((SELECT max(b) FROM pair WHERE a > k)) FROM t GROUP BY 1;
SELECT k, generate_series((SELECT count(*) FROM pair WHERE a >= k)::int, 4, (SELECT min(b) FROM pair WHERE a > k)) FROM t WHERE k < 3;
SELECT generate_series(1.5, 0.5, -0.5), unnest(ARRAY['a', 'b']);
SELECT * FROM generate_series(-2, 1) WITH ORDINALITY;

-- A volatile call runs once for each row, also in a subquery.
CREATE SEQUENCE q;
SELECT CASE EXISTS (SELECT FROM t WHERE k = 1 AND nextval('q') > 0) WHEN false THEN 0 WHEN true THEN 1 END;
SELECT CASE ARRAY(SELECT nextval('q')) WHEN '{0}' THEN 0 WHEN '{2}' THEN 1 END, currval('q');
SELECT cardinality(ARRAY(SELECT nextval('q'))) FROM t WHERE k < 3;
SELECT nextval('q') * 100 + (SELECT sum(nextval('q')) FROM t WHERE k < 4);
SELECT CASE abs(nextval('q')) WHEN 0 THEN 0 WHEN 9 THEN 1 END, currval('q');

-- ON CONFLICT.
CREATE TABLE u (k int PRIMARY KEY, u int UNIQUE, v int);
INSERT INTO u VALUES (1, 1, 0), (2, 2, 0);
INSERT INTO u VALUES (10, 10), (11, 10), (1, 99), (12, 12) ON CONFLICT DO NOTHING RETURNING k;
INSERT INTO u VALUES (1), (2) ON CONFLICT (k) DO UPDATE SET v = (SELECT max(b) FROM pair WHERE a >= u.k) WHERE nextval('q') > 0 RETURNING v;
SELECT nextval('q');
INSERT INTO u VALUES (20, 1), (1, 20) ON CONFLICT (u) DO UPDATE SET k = 21 RETURNING *;
INSERT INTO u VALUES (2, 5), (30, 2) ON CONFLICT (k) DO UPDATE SET v = 9;
INSERT INTO u VALUES (2, 2), (2, 3) ON CONFLICT (k) DO UPDATE SET v = 9;

-- A cached plan serves the statements of its shape, and only those.
SELECT k FROM t WHERE k = 1;
SELECT k FROM t WHERE k = 3000000000;
SELECT k FROM t WHERE k = 2;
SELECT now() = 'now', k FROM t WHERE k = 2;
SELECT now() = 'now', k FROM t WHERE k = 3;
CREATE SCHEMA other;
CREATE TABLE other.t (k text);
SET search_path = other, public;
SELECT k FROM t WHERE k = 2;
RESET search_path;
DROP SCHEMA other CASCADE;
SELECT k FROM t WHERE k = 2;
SET IntervalStyle = iso_8601;
SELECT interval '1 day'::text, interval '1 day'::interval = '24h', concat('', 1)::text, upper('a');
RESET IntervalStyle;
PREPARE unused (int) AS SELECT k FROM t WHERE k = 2;
EXECUTE unused (1);
EXECUTE unused ('x');
PREPARE declared (numeric) AS SELECT $1 / 2 FROM t WHERE k = 2;
ALTER TABLE t ADD m int;
EXECUTE declared (1);
DEALLOCATE ALL;

-- In reverse, equal values can fill several pages.
CREATE TABLE ties (k int PRIMARY KEY, v int NOT NULL);
CREATE INDEX ON ties (v);
INSERT INTO ties SELECT g, g / 150 FROM generate_series(1, 299) g;
SELECT count(*), sum(v) FROM (SELECT v FROM ties ORDER BY v DESC LIMIT 200) x;
SELECT count(*), sum(k) FROM (SELECT k FROM ties ORDER BY v DESC, k LIMIT 200) x;

-- The last step of an aggregate can fail, and a series counts in either direction.
SELECT array_agg(a) FROM (VALUES (1), (NULL)) v (a) HAVING sum(1e308::float8) > 0;
SELECT generate_series(3, 1, -1), generate_series(0.5, 2, 0.75);
SELECT generate_series(timestamp '2024-01-03', '2024-01-01', '-1 day');
SELECT generate_series(1.0, 2, 0);
SELECT (SELECT unnest(ARRAY(SELECT k FROM t)) LIMIT 1) > 0, cardinality(ARRAY(SELECT k FROM t));
