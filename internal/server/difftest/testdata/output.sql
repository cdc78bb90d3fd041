-- Each way in which a time or an interval is read, converted or written. Their answers depend on the output settings.
CREATE TABLE t (k int PRIMARY KEY, z timestamptz, s timestamp, d date, i interval, zs timestamptz[], spans interval[]);
INSERT INTO t VALUES (1, '2024-03-10 01:30:00.25+00', '2024-03-10 02:30', '2024-03-10', '1 year 2 mons 3 days 04:05:06.5', '{2024-01-01, NULL}', '{1 day, NULL, 0}');
INSERT INTO t VALUES (2, '2024-11-02 23:30', '2024-11-03 01:30', '2024-11-03', '-1 day +2 hours', '{}', '{}');
INSERT INTO t (k) VALUES (3);
SELECT * FROM t;
SELECT v::interval FROM unnest('{0, 1 year, 11 mons, -14 mons, 1 day, -8 days, 1 hour, 100 hours, 1 min, -61 min, 1 sec, -0.000001 sec, 1 mon 59.5 sec}'::text[]) v;
SELECT current_setting('TimeZone'), current_setting('IntervalStyle'), current_setting('extra_float_digits');
SELECT 0.1::float8 + 0.2, 1::real / 3, ARRAY[1::float8 / 3]::text;

-- Casts.
SELECT z::text, z::varchar(13), z::char(30), zs::text, zs::text[] FROM t;
SELECT i::text, i::varchar(4), i::char(40), spans::text FROM t;
SELECT spans::text[], spans::varchar(3)[] FROM t;
SELECT i::text::interval = i, spans::text::interval[] FROM t;
SELECT z::date, z::time, z::timestamp, z::timestamptz(0), s::timestamptz, d::timestamptz, s::text::timestamptz FROM t;
SELECT zs::date[], zs::timestamp[], ARRAY[d]::timestamptz[], ARRAY[s]::text::timestamptz[] FROM t;
SELECT interval '1 day'::text, timestamptz '2024-01-01'::text, date '2024-01-01'::timestamptz, timestamptz '2024-01-01 00:00Z'::date;
SELECT '{1 day}'::interval[]::text, '{2024-01-01}'::timestamptz[]::text;
SELECT timestamptz 'Jan 2 2024 10:00', timestamptz '2024-01-02T10:00', timestamptz 'epoch', timestamptz 'infinity', timestamptz '1900-01-01 00:00Z';

-- Functions that give text or JSON.
SELECT 'at ' || z, i || ' later', concat(z, i, zs, spans), concat_ws('/', z, i) FROM t;
SELECT format('%s %L %I', z, z, z), format('%s %L %I', i, i, i) FROM t WHERE k < 3;
SELECT array_to_string(zs, ';'), array_to_string(spans, ';') FROM t;
SELECT to_json(z), to_json(s), to_json(i), to_json(zs), to_json(spans) FROM t;
SELECT to_jsonb(z), to_jsonb(i), to_jsonb(zs), to_jsonb(spans) FROM t;
SELECT row_to_json(t), to_jsonb(t) FROM t;
SELECT json_build_array(z, i), jsonb_build_array(z, i), json_build_object('z', z, 'i', i), jsonb_build_object('z', z, 'i', i) FROM t;
SELECT json_build_object(i, 1), jsonb_build_object(i, 1) FROM t WHERE k < 3;
SELECT json_build_object(z, 1, s, 2), jsonb_build_object(z, 1) FROM t WHERE k < 3;
SELECT pg_typeof(i)::text, pg_typeof(spans)::text, length(i::text), coalesce(i, '0'), nullif(i, '0'), greatest(i, '0') FROM t;
SELECT to_char(z, 'YYYY-MM-DD HH24:MI TZ OF'), to_char(s, 'DD HH24:MI TZ'), to_char(d, 'DD HH24:MI TZ') FROM t;

-- Aggregates.
SELECT json_agg(i), jsonb_agg(i), json_agg(z), jsonb_agg(z), jsonb_agg(spans) FROM t;
SELECT json_agg(i ORDER BY i), jsonb_agg(DISTINCT i), jsonb_agg(t ORDER BY k) FROM t;
SELECT json_object_agg(k, i), jsonb_object_agg(k, z), jsonb_object_agg(i, k), json_object_agg(z, k) FROM t WHERE k < 3;
SELECT sum(i), avg(i), min(i), max(i), count(i), array_agg(i), string_agg(i::text, ';'), min(z), array_agg(z) FROM t;
SELECT i, json_agg(i), i + i FROM t GROUP BY i ORDER BY i;

-- Arithmetic and fields.
SELECT z + interval '1 day', z + interval '24 hours', z - interval '1 mon', i + z, s + i, d + i, z - s, -i, i * 2, i / 2 FROM t;
SELECT z < s, z < d, z::date = d, z = ANY (zs), least(z, s, d) FROM t;
SELECT extract(hour FROM z), extract(day FROM z), extract(dow FROM z), extract(timezone FROM z), extract(epoch FROM z), extract(epoch FROM s), date_part('hour', i) FROM t;
SELECT date_trunc('hour', z), date_trunc('day', z), date_trunc('week', z), date_trunc('year', z), date_trunc('day', s), date_trunc('month', d), date(z) FROM t;
SELECT age(z, timestamptz '2024-01-31 01:00Z'), age(s, timestamp '2024-01-31'), age(z) = age(current_date, z), age(s) = age(current_date, s) FROM t;
SELECT z AT TIME ZONE 'Asia/Tokyo', s AT TIME ZONE 'Asia/Tokyo' FROM t;
SELECT to_timestamp(0), to_timestamp('2024-07-01 10', 'YYYY-MM-DD HH24'), to_date('2024-07-01', 'YYYY-MM-DD'), make_timestamp(2024, 7, 1, 0, 0, 0), make_interval(days => 2);
SELECT generate_series(z, z + interval '2 days', '1 day') FROM t;
SELECT unnest(spans), spans[1], array_append(spans, i), array_position(spans, '24 hours') FROM t;
SELECT current_date = now()::date, localtimestamp = now()::timestamp, timestamptz 'today' = date_trunc('day', now());

-- Writes, stored expressions, cached plans and cursors.
CREATE TABLE w (k int PRIMARY KEY, z timestamptz DEFAULT '2024-05-01', note text DEFAULT interval '2 days', i interval DEFAULT '3 days', CHECK (z >= '2024-01-01'));
CREATE INDEX ON w (z);
CREATE UNIQUE INDEX ON w (i, k) WHERE z > '2024-04-01';
INSERT INTO w (k) VALUES (1) RETURNING *;
INSERT INTO w (k) VALUES (1) ON CONFLICT (k) DO UPDATE SET note = excluded.i RETURNING *;
INSERT INTO w (k) VALUES (1) ON CONFLICT (i, k) WHERE z > '2024-04-01' DO NOTHING;
INSERT INTO w (k, z) VALUES (2, '2024-01-01 01:00Z');
INSERT INTO w (k, z) VALUES (3, '2024-06-03'); INSERT INTO w (k, z) VALUES (4, '2024-06-04'); INSERT INTO w (k, z) VALUES (5, '2024-06-05');
SELECT k FROM w WHERE z = '2024-06-03'; SELECT k FROM w WHERE z = '2024-06-04'; SELECT k FROM w WHERE z = date '2024-06-05';
UPDATE w SET note = z, z = date '2024-08-01' WHERE k = 3 RETURNING *;
INSERT INTO w SELECT k + 10, s, i FROM t RETURNING *;
ALTER TABLE w ALTER i TYPE text;
ALTER TABLE w ADD day date DEFAULT timestamptz '2024-01-01 00:00Z';
TABLE w;
CREATE TABLE short (s varchar(3));
INSERT INTO short VALUES (interval '1 day') RETURNING *;
PREPARE p (timestamptz, interval) AS SELECT $1, $2, $1::text, $2::text;
EXECUTE p ('2024-01-01', '1 day'); EXECUTE p (date '2024-07-01', '1 hour');
BEGIN; DECLARE c CURSOR FOR SELECT z, i, zs, spans FROM t ORDER BY k; FETCH ALL c; COMMIT;
ALTER TABLE t ALTER z TYPE timestamp, ALTER s TYPE timestamptz, ALTER spans TYPE text;
TABLE t;

-- A change of a setting reaches the statements that have run before, and ends with its transaction.
PREPARE q AS SELECT interval '1 day'::text, '{1 day}'::interval[]::text, timestamptz '2024-01-01 00:00Z'::text;
EXECUTE q;
BEGIN; SET TIME ZONE 'Asia/Tokyo'; EXECUTE q; SELECT k FROM w WHERE z = '2024-06-04'; INSERT INTO w (k) VALUES (6) RETURNING z, day; ROLLBACK;
BEGIN; SET LOCAL IntervalStyle = iso_8601; EXECUTE q; COMMIT;
EXECUTE q;
