package pgwire

import (
	"strings"
	"testing"
)

// indexedTable has a column of each kind that an index entry can hold, and two (m and h) that it cannot.
const indexedTable = `CREATE TABLE t (k text, id int, n bigint, s varchar(9), f bool, u uuid, d date,
		m numeric, h char(3), other int, PRIMARY KEY ({key}));
	INSERT INTO t SELECT (ARRAY['x', 'x y', 'x/', '%'])[1 + g % 4], g - 150, nullif(g * 37 % 301 - 150, 7),
		(ARRAY['a', 'a b', 'a/', '%2F', '%null', '', NULL])[1 + g % 7], nullif(g % 3, 0) > 1,
		md5(g::text)::uuid, date '2024-02-01' + g, g * 0.50, (g % 20)::text, g FROM generate_series(1, 900) g;
	CREATE INDEX ON t (n, s, f, u, d, m, h); CREATE INDEX ON t (s)`

func TestIndexOnlyScanReturnsTheRows(t *testing.T) {
	for _, key := range []string{"id", "k, id"} {
		t.Run(key, func(t *testing.T) { compareIndexOnlyScans(t, key) })
	}
}

func compareIndexOnlyScans(t *testing.T, key string) {
	c := startServer(t, Config{}).connect()
	c.script(strings.NewReplacer("{key}", key, "\n", " ").Replace(indexedTable) + " => CREATE INDEX")
	c.script("BEGIN; UPDATE t SET n = n + 9, s = 'own' WHERE id % 5 = 0; DELETE FROM t WHERE id = 3 => DELETE 1")
	for _, columns := range []string{key + ", n, s, f, u, d", "id, s", "id, m", "id, h", "id, other"} {
		for _, rest := range []string{
			"WHERE n < -120", "WHERE n > 60", "WHERE n IN (1, 2) OR n IS NULL", "WHERE s = '%null'",
			"WHERE s > 'a' AND id > 0", "ORDER BY n, id LIMIT 200", "ORDER BY s DESC, id LIMIT 200",
		} {
			got := c.run("SELECT " + columns + " FROM t " + rest)
			want := c.run("SELECT " + columns + " FROM (SELECT * FROM t OFFSET 0) t " + rest)
			if got != want || len(want) < 20 {
				t.Errorf("%s %s\n got %.300s\nwant %.300s", columns, rest, got, want)
			}
		}
	}
}

// The primary key removes duplicates and orders rows, although no expression reads it.
func TestQueriesThatDoNotNameTheKey(t *testing.T) {
	for _, key := range []string{"id", "k, id"} {
		c := startServer(t, Config{}).connect()
		create := strings.NewReplacer("{key}", key, "\n", " ").Replace(indexedTable)
		c.script(create + " => CREATE INDEX")
		for _, query := range []string{
			"SELECT other FROM $t", "SELECT count(*), sum(other) FROM $t WHERE n = 5 OR s = 'a'",
			"SELECT other FROM $t ORDER BY s DESC, other % 2 LIMIT 200",
			"SELECT other FROM $t JOIN generate_series(1, 9) g ON n = 10 - g",
			"SELECT g, d FROM generate_series(1, 9) g JOIN $t ON other = g",
			"SELECT g, s FROM generate_series(0, 9) g FULL JOIN $t ON other = g AND f",
			"SELECT other FROM $t WHERE n IN (1, 2, 3) ORDER BY s LIMIT 9",
			"SELECT (SELECT sum(other) FROM $t WHERE other % 9 = g) FROM generate_series(1, 5) g",
		} {
			got := c.run(strings.ReplaceAll(query, "$t", "t"))
			want := c.run(strings.ReplaceAll(query, "$t", "(SELECT * FROM t OFFSET 0) t"))
			if got != want || len(want) <= len("XX000") {
				t.Errorf("key %s: %s\n got %.300s\nwant %.300s", key, query, got, want)
			}
		}
	}
}

// Each transaction changes a row that the other has read only through its index entry.
func TestIndexOnlyScanPreventsWriteSkew(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script("CREATE TABLE t (id int PRIMARY KEY, n int, other int); CREATE INDEX ON t (n); " +
		"INSERT INTO t SELECT g, g, 0 FROM generate_series(1, 100) g => INSERT 0 100")
	const count = "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM t WHERE n > 50 => 50"
	a.script(count)
	b.script(count)
	a.script("UPDATE t SET n = 0 WHERE id = 60; COMMIT => COMMIT")
	b.script("UPDATE t SET n = 0 WHERE id = 70; COMMIT => 40001")
}
