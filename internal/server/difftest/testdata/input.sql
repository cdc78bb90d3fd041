-- Settings.
SET work_mem = 'lots';
SET work_mem = 1;
SELECT set_config('work_mem', '2048', false), set_config('work_mem', '1.5 GB', false), set_config('work_mem', NULL, NULL);
SELECT set_config(NULL, 'x', true);
SELECT set_config('search_path', 'a b', true);
SELECT set_config('application_name', 'né', true), set_config('client_min_messages', 'debug', true);
SET application_name = a, b;
SET deadlock_timeout = 0;
SET search_path = pg_catalog, public;
SELECT current_schema, current_schemas(false);
SET search_path = public, pg_catalog;
SELECT current_schemas(true);
RESET search_path;
SET TIME ZONE 'utc+2';
SHOW TimeZone;
SET TIME ZONE INTERVAL '1 hour 30 sec';
SELECT to_json(timestamptz '2024-01-01Z');
RESET TimeZone;
SET IntervalStyle = iso_8601;
SELECT concat(i), to_json(i), array_to_string(ARRAY[i], ','), (SELECT json_agg(interval '2h')) FROM (SELECT interval '1h') q (i);
RESET IntervalStyle;

-- Input that is refused.
SELECT interval 'p1d';
SELECT interval 'PT';
SELECT timestamp '2024-01-01T10';
SELECT '\x6 1'::bytea;
SELECT 'a' ~ 'a{2,256}';
SELECT 1 IS UNKNOWN;
CREATE TABLE t (k int PRIMARY KEY);
CREATE TABLE u (k int REFERENCES t ON DELETE CASCADE ON DELETE SET NULL);
CREATE TABLE u (k int) WITH (autovacuum_enabled = 12);
CREATE TABLE u (k int) WITH (autovacuum_vacuum_scale_factor = -1);
CREATE TABLE u (k int) WITH (speed = 1);
CREATE INDEX ON t (k int4_fast_ops);
ANALYZE (QUICKLY) t;
VACUUM (FULL, PROCESS_TOAST false) t;
