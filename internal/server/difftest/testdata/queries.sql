CREATE TABLE t (k int PRIMARY KEY, g int, s text);
INSERT INTO t SELECT n, nullif(n % 4, 0), chr(97 + n % 3) FROM generate_series(1, 12) n;
CREATE TABLE one (n int);
INSERT INTO one VALUES (1);

-- Set operations with duplicates.
SELECT g FROM t INTERSECT ALL VALUES (1), (1), (2), (NULL), (7);
SELECT g FROM t INTERSECT VALUES (1), (1), (2), (NULL), (7);
SELECT g FROM t EXCEPT ALL VALUES (1), (1), (2), (NULL), (7);
SELECT g FROM t EXCEPT VALUES (1), (1), (7);

-- Long lists and subqueries are hashed.
SELECT k, g IN (1, 5, 6, 7, 8, 9, 10, 11, 12), g IN (1, 5, 6, 7, 8, 9, 10, 11, NULL) FROM t;
SELECT k, g IN (5, 6, 7, 8, 9, 10, 11, 12, k), g IN (5, 6, 7, 8, 9, 10, 11, 12, k::bigint) FROM t;
SELECT k, g IN (5, 6, 7, 8, 9, 10, 11, 12, (SELECT n FROM one)), g IN (5, 6, 7, 8, 9, 10, 11, 1 + k, '2'::int) FROM t;
SELECT k, g IN (SELECT k + 1 FROM t), k IN (SELECT g FROM t), k > ANY (SELECT k + 5 FROM t) FROM t;
SELECT k, (k, 1) IN (SELECT k, g FROM t), (g, k) IN (SELECT g, k + 4 FROM t), (g, s) IN (SELECT k, 'b' FROM t) FROM t;
SELECT k, k = ANY (NULL::int[]), k = ANY (ARRAY[g, 9]), k = ANY (ARRAY(SELECT n FROM one)) FROM t;
SELECT EXISTS (SELECT 1 / (2 - n) FROM generate_series(1, 2) n WHERE 2 / (2 - n) > 0);
SELECT (SELECT 1 / (3 - n) FROM generate_series(1, 3) n);
SELECT k, k = 1 OR 1 / (k - 1) > 0, k > 1 AND 1 / (k - 1) > 0 FROM t;

-- Each operator continues after a subquery has read.
SELECT a.k, b.k FROM t a JOIN t b ON a.g + (SELECT n FROM one WHERE n <= a.k) = b.g + (SELECT max(n) FROM one WHERE n <= b.k) WHERE a.k < 3;
SELECT a.k, b.k FROM t a JOIN t b ON a.g = b.g AND EXISTS (SELECT 1 FROM t c WHERE c.k = a.k + b.k);
SELECT a.k, b.k FROM (SELECT * FROM t WHERE k < 3) a FULL JOIN (SELECT * FROM t WHERE k > 9) b ON a.g = b.g;
SELECT a.k, b.k FROM (SELECT * FROM t WHERE k < 0) a FULL JOIN t b ON a.g = b.g;
SELECT (SELECT s FROM t b WHERE b.k = a.g), sum((SELECT k FROM t c WHERE c.k = a.k)), count(*) FROM t a GROUP BY 1;
SELECT sum(1 / (k - 1)) FILTER (WHERE k > 1) FROM t;
SELECT k, generate_series(1, (SELECT g FROM t b WHERE b.k = a.k)) FROM t a WHERE k < 5;
SELECT generate_series(1, 2, 0);
SELECT k FROM t WHERE k = 1 OR k = (SELECT n + 1 FROM one) OR k BETWEEN 1 AND 3;
SELECT k FROM t ORDER BY k LIMIT (SELECT n FROM one) OFFSET (SELECT n FROM one);
SELECT k FROM t WHERE k > (SELECT n + 9 FROM one) ORDER BY k DESC LIMIT 5;
SELECT k FROM t WHERE k = (SELECT n FROM one);
WITH RECURSIVE a (n) AS (SELECT 1 UNION ALL SELECT k FROM a JOIN t ON k = n * 2 OR k = n * 3), b (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM b WHERE n < (SELECT count(*) FROM a)) SELECT * FROM b;
WITH RECURSIVE a (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM a, (WITH RECURSIVE b (m) AS (SELECT 1 UNION ALL SELECT m + 1 FROM b WHERE m < 2) SELECT * FROM b) b WHERE n < 3) SELECT * FROM a;

-- A scan that runs many times keeps its table in memory.
SELECT sum((SELECT count(*) FROM t WHERE k > n % 13)), sum((SELECT min(k) FROM t WHERE g = n % 5)) FROM generate_series(1, 60) n;
SELECT sum((SELECT k FROM t WHERE k = n % 20)) FROM generate_series(1, 5100) n;
SELECT count(*), sum(k) FROM generate_series(1, 250) n JOIN t ON k = n % 20;
SELECT count(*) FROM generate_series(1, 250) n, LATERAL (SELECT k FROM t WHERE k = n % 20) l;

-- LIMIT and the bounds of a scan.
SELECT k FROM t ORDER BY k LIMIT 0;
SELECT k FROM t ORDER BY k LIMIT 2 OFFSET 3;
SELECT k FROM t ORDER BY k LIMIT 9223372036854775807 OFFSET 10;
SELECT k FROM t ORDER BY k LIMIT NULL OFFSET 10;
SELECT k FROM t ORDER BY k LIMIT 1 OFFSET 0 FOR UPDATE;
SELECT k FROM t WHERE k > NULL;
SELECT k FROM t WHERE k >= 3 AND k < 3;
CREATE TABLE big (k bigint PRIMARY KEY);
INSERT INTO big VALUES (9223372036854775807), (-9223372036854775808);
SELECT k FROM big WHERE k > 9223372036854775807;
SELECT k FROM big WHERE k > 9223372036854775806;
CREATE TABLE pair (s text, n int, v int, PRIMARY KEY (s, n));
INSERT INTO pair SELECT s, n, nullif(n, 1) FROM unnest('{"",a,a b,a!,a/,a/b,a%,a0,ab,b}'::text[]) s, generate_series(1, 2) n;
CREATE INDEX ON pair (v, n);
SELECT s, n FROM pair WHERE s > 'a' AND s <= 'a/b' ORDER BY s, n;
SELECT s, n FROM pair WHERE s >= 'a b' AND s < 'a0' ORDER BY s, n;
SELECT s, n FROM pair WHERE s < 'a!' ORDER BY s, n;
SELECT s, n FROM pair WHERE s > 'a/' ORDER BY s, n;
SELECT s, n FROM pair WHERE s LIKE 'a/%';
SELECT s, n FROM pair ORDER BY s, n LIMIT 7;
SELECT s, n FROM pair WHERE s IN ('b', 'a', 'b') AND n IN (2, 1) ORDER BY s, n;
SELECT count(*) FROM pair WHERE v IS NULL;
SELECT count(*) FROM pair WHERE v <= 2;
CREATE TABLE many (k int PRIMARY KEY, v int);
CREATE INDEX ON many (v);
INSERT INTO many SELECT n, nullif(n % 50, 0) FROM generate_series(1, 150) n;
SELECT k FROM many WHERE k % 70 = 0 ORDER BY k DESC LIMIT 3;
SELECT sum(k) FROM (SELECT k FROM many ORDER BY k DESC LIMIT 140) l;
SELECT v FROM many ORDER BY v LIMIT 9 OFFSET 140;
SELECT v, k FROM many ORDER BY v DESC, k LIMIT 9 OFFSET 28;
SELECT v, k FROM many ORDER BY v DESC, k DESC LIMIT 4 OFFSET 146;
SELECT v FROM many ORDER BY v NULLS FIRST LIMIT 4;
SELECT v FROM many WHERE v > 48 ORDER BY v LIMIT 9;
SELECT v FROM many WHERE v = NULL ORDER BY v, k LIMIT 9;
SELECT g FROM t ORDER BY g DESC NULLS LAST;

-- Upserts.
CREATE TABLE u (k int PRIMARY KEY, a int UNIQUE, n int NOT NULL CHECK (n >= 0));
INSERT INTO u VALUES (1, 1, 0), (2, 2, 0);
INSERT INTO u VALUES (1, 1, -1) ON CONFLICT DO NOTHING;
INSERT INTO u VALUES (3, 3, 0), (4, 3, 0), (3, 5, 0), (1, 6, 0), (6, 6, 0) ON CONFLICT DO NOTHING RETURNING k;
INSERT INTO u VALUES (7, 1, 0), (8, 2, 0), (9, 1, 0), (10, 2, 0) ON CONFLICT (a) DO UPDATE SET a = u.a + 20 RETURNING *;
INSERT INTO u VALUES (1, 0, 5), (2, 0, 6) ON CONFLICT (k) DO UPDATE SET n = (SELECT k FROM t WHERE k = excluded.n) WHERE EXISTS (SELECT 1 FROM t WHERE k = u.k AND g = 1) RETURNING *;
INSERT INTO u VALUES (1, 0, 5), (1, 0, 6) ON CONFLICT (k) DO UPDATE SET n = 1;
WITH w AS (UPDATE u SET n = 1 WHERE k = 1 RETURNING k) INSERT INTO u SELECT k, 0, 0 FROM w ON CONFLICT (k) DO UPDATE SET n = 2;
WITH w AS (DELETE FROM u WHERE k > 5) INSERT INTO one VALUES (2);
UPDATE u SET n = u.n + 1 FROM t WHERE t.g = u.k;
UPDATE u SET n = (SELECT count(*) FROM t WHERE g = u.k) + n RETURNING *;
INSERT INTO u VALUES (1, 2, 0);
CREATE TABLE x (v numeric, n int);
CREATE UNIQUE INDEX ON x ((v::text));
INSERT INTO x VALUES (1.0, 0), (2, 0);
UPDATE x SET n = 1;
UPDATE x SET v = 1.00 WHERE v = 1;
INSERT INTO x VALUES (1.0, 0);
INSERT INTO x VALUES (1.00, 0);

-- Referential actions.
CREATE TABLE p (k numeric PRIMARY KEY, n int);
CREATE TABLE c (k int PRIMARY KEY, d numeric DEFAULT 1 REFERENCES p ON DELETE SET DEFAULT ON UPDATE CASCADE, z numeric DEFAULT 1 REFERENCES p ON DELETE SET NULL ON UPDATE SET NULL, g int REFERENCES t);
CREATE INDEX ON c ((d + 1));
INSERT INTO p VALUES (1, 0), (2, 0), (3, 0), (4, 0);
INSERT INTO c VALUES (1, 2, 2, 2), (2, 3, 3, 3), (3, 4, 4, 4);
UPDATE p SET n = 1;
DELETE FROM p WHERE k = 2;
UPDATE p SET k = 3.0 WHERE k = 3;
SELECT * FROM c ORDER BY k;
DELETE FROM p WHERE k = 1;
CREATE TABLE r (k numeric REFERENCES p ON UPDATE RESTRICT ON DELETE RESTRICT, plain numeric REFERENCES p);
INSERT INTO r VALUES (4, 1);
UPDATE p SET k = 4.0 WHERE k = 4;
UPDATE p SET k = 1.0 WHERE k = 1;
DELETE FROM p WHERE k = 4;
CREATE TABLE wide (s text PRIMARY KEY);
CREATE TABLE narrow (s varchar(1) PRIMARY KEY REFERENCES wide ON UPDATE CASCADE);
WITH w AS (INSERT INTO wide VALUES ('a'), ('b')) INSERT INTO narrow VALUES ('a');
UPDATE wide SET s = 'long' WHERE s = 'a';

-- Deferred constraints.
CREATE TABLE dp (k int PRIMARY KEY, u int CONSTRAINT du UNIQUE DEFERRABLE, w int CONSTRAINT now UNIQUE);
CREATE TABLE dc (k int CONSTRAINT df REFERENCES dp DEFERRABLE INITIALLY DEFERRED, n int CONSTRAINT nf REFERENCES dp);
INSERT INTO dp VALUES (1, 1), (2, 2), (3, 3);
UPDATE dp SET u = least(u + 1, 3);
INSERT INTO dp VALUES (4, 4), (5, 5), (6, 2);
WITH w AS (INSERT INTO dc VALUES (1, 1), (1, 1)) INSERT INTO dp VALUES (4, 4);
BEGIN;
SET CONSTRAINTS now, nf IMMEDIATE;
SET CONSTRAINTS nf DEFERRED;
ROLLBACK;
BEGIN;
SET CONSTRAINTS now DEFERRED;
ROLLBACK;
BEGIN;
SET CONSTRAINTS nothing IMMEDIATE;
ROLLBACK;
BEGIN;
SET LOCAL search_path = '';
SET CONSTRAINTS df IMMEDIATE;
ROLLBACK;
BEGIN;
INSERT INTO dc VALUES (9);
SET CONSTRAINTS ALL DEFERRED;
ALTER TABLE one ADD m int DEFAULT 0;
CREATE TABLE unrelated (k int REFERENCES dp);
SAVEPOINT s;
TRUNCATE dc;
ROLLBACK TO s;
DROP TABLE dc;
ROLLBACK TO s;
CREATE INDEX ON dc (n);
ROLLBACK TO s;
INSERT INTO dc VALUES (1, 9);
ROLLBACK TO s;
INSERT INTO dp VALUES (9);
COMMIT;
BEGIN;
INSERT INTO dc VALUES (8);
INSERT INTO dc VALUES (1);
COMMIT;
BEGIN;
DELETE FROM dp WHERE k = 9;
DROP TABLE dc;
COMMIT;
BEGIN;
INSERT INTO one VALUES (8);
ALTER TABLE one ADD FOREIGN KEY (n) REFERENCES dp DEFERRABLE INITIALLY DEFERRED;
ROLLBACK;

-- A prepared statement and a default keep the meaning of their times.
PREPARE at (int) AS SELECT $1 + extract(hour FROM timestamp '2024-01-01 12:00'::timestamptz AT TIME ZONE 'UTC');
PREPARE typed (int) AS SELECT $1;
EXECUTE typed (nothing);
EXECUTE typed (1 / 0);
EXECUTE at (0);
SET TIME ZONE 'CET';
CREATE TABLE times (a timestamptz DEFAULT '2024-01-01 12:00', b timestamptz DEFAULT '2024-01-01 12:00Z', CHECK (a < '2024-01-01 12:30'));
EXECUTE at (0);
SET TIME ZONE 'UTC';
ALTER TABLE times RENAME b TO c;
INSERT INTO times DEFAULT VALUES RETURNING *;
INSERT INTO times VALUES ('2024-01-01 12:00');
CREATE TABLE bad (n int DEFAULT 'x');
CREATE TABLE bad (n int CHECK (nothing));

-- The limits of types.
SELECT count(*) FROM generate_series(2147483646, 2147483647);
SELECT count(*) FROM generate_series(9223372036854775805, 9223372036854775807, 2);
SELECT count(*) FROM (SELECT k FROM t LIMIT 4294967297) l;
SELECT k FROM t LIMIT 2 OFFSET 4294967295;
SELECT sum(v) FROM (VALUES (1e308::float8), (1e308::float8)) l (v);
SELECT string_agg(s, ',') FROM (SELECT s FROM pair WHERE n = 1 ORDER BY s) l;

-- Writes to several tables in one statement, and actions before checks.
CREATE TABLE mp (k int PRIMARY KEY, u int UNIQUE DEFERRABLE);
CREATE TABLE mq (k int PRIMARY KEY, u int);
CREATE TABLE mc (k int, p int REFERENCES mp ON DELETE CASCADE ON UPDATE CASCADE, q int REFERENCES mq, again int REFERENCES mp);
CREATE INDEX ON mc (q, p);
INSERT INTO mp VALUES (1, 1), (2, 2), (3, 3);
INSERT INTO mq VALUES (1, 1), (2, 2), (3, 3);
INSERT INTO mc VALUES (1, 1, 2, 1), (2, 3, 3, NULL);
DELETE FROM mp WHERE k = 2;
WITH q AS (DELETE FROM mq WHERE k = 1) UPDATE mp SET u = 9 WHERE k = 3;
WITH q AS (INSERT INTO mq VALUES (8, 9)) INSERT INTO mc VALUES (3, 1, 8);
WITH q AS (UPDATE mp SET k = 4 WHERE k = 3) DELETE FROM mq WHERE k = 1;
DELETE FROM mq WHERE k IN (8, 3);
SELECT * FROM mc ORDER BY k;
DELETE FROM mp WHERE k = 1;
SELECT * FROM mc ORDER BY k;

-- Pending checks block every change of their table.
CREATE TABLE pp (k int PRIMARY KEY);
CREATE TABLE pc (k int REFERENCES pp DEFERRABLE INITIALLY DEFERRED, n int);
INSERT INTO pp VALUES (1);
BEGIN;
INSERT INTO pc VALUES (9);
SAVEPOINT s;
TRUNCATE one, pc;
ROLLBACK TO s;
DROP TABLE one, pc;
ROLLBACK TO s;
TRUNCATE pp CASCADE;
ROLLBACK;

-- An action is never deferred, and NO ACTION lets another row take a key over.
CREATE TABLE ap (k int PRIMARY KEY);
CREATE TABLE ac (k int REFERENCES ap ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, n int REFERENCES ap);
INSERT INTO ap VALUES (1), (2), (3);
INSERT INTO ac VALUES (3, NULL), (NULL, 1);
BEGIN;
DELETE FROM ap WHERE k = 3;
SELECT count(*) FROM ac;
COMMIT;
UPDATE ap SET k = k - 1;

-- Parentheses do not make a NULL or a quoted literal a text.
CREATE TABLE par (k int PRIMARY KEY, d date);
INSERT INTO par (SELECT '1', NULL);
INSERT INTO par ((SELECT 2, '2020-01-02'));
(SELECT k, NULL FROM par) UNION (SELECT k, d FROM par) ORDER BY 1, 2;
(SELECT k, d FROM par) EXCEPT ((SELECT '2', '2020-01-02' FROM par ORDER BY k LIMIT 1));
(SELECT NULL ORDER BY 1) INTERSECT (SELECT k FROM par);
(SELECT DISTINCT NULL) UNION (SELECT k FROM par);
((SELECT k FROM par ORDER BY k DESC) LIMIT 1) UNION ALL ((SELECT k FROM par ORDER BY k) OFFSET 2);
WITH RECURSIVE r (n, d) AS ((SELECT 1, date '2020-01-01') UNION (SELECT n + 1, NULL FROM r WHERE n < 2)) SELECT * FROM r;
SELECT (SELECT * FROM (SELECT k FROM par WHERE k = 1) p)::text, (SELECT p.* FROM (SELECT d FROM par WHERE k = 2) p);
SELECT * FROM ((TABLE par) EXCEPT (SELECT 1, NULL)) p;
SELECT k FROM par WHERE k IN ((WITH w AS (SELECT 2) SELECT * FROM w) UNION (SELECT 3));
SELECT ((VALUES (1)) INTERSECT (SELECT k FROM par));
SELECT * FROM ((VALUES (1)) v (k) JOIN par USING (k));
