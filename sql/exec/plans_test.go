package exec_test

import (
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

const plannedTables = `CREATE TABLE a (id int PRIMARY KEY, n int, k int NOT NULL, s text, w text NOT NULL);
	INSERT INTO a SELECT g, nullif(g * 7 % 41, 3), (g % 19 > 0)::int,
		(ARRAY['a', 'a b', 'a/', 'a%', 'a.b', 'a0', ' a', '', '%null', '&', 'b', NULL, 'é', 'a b c'])[1 + g % 14] ||
		repeat((g % 11)::text, g % 2), chr(44 + g * 5 % 7) || g % 9 FROM generate_series(1, 1200) g;
	CREATE TABLE b (name text, id int, a int, PRIMARY KEY (name, id));
	INSERT INTO b SELECT (ARRAY['x', 'x y', 'x0', 'x/'])[1 + g % 4], g, nullif(g * g % 53, 4)
		FROM generate_series(1, 70) g;
	CREATE INDEX ON a (n); CREATE INDEX ON a (k, n); CREATE INDEX ON a (s);
	CREATE INDEX ON a (k, w); CREATE INDEX ON b (a);
	CREATE TABLE c (id int PRIMARY KEY, f bool, u int UNIQUE, x int, y int NOT NULL, h char(2), m numeric,
		t text, r int[], j jsonb);
	INSERT INTO c SELECT g, nullif(g % 5, 0) > 1, nullif(g * 7 % 97, 14), nullif(g % 6, 2), g % 4,
		g % 9 * 3, g % 7 * 0.5, (ARRAY['p', 'p q', 'p/', 'p_q', 'P', NULL, 'q'])[1 + g % 7],
		ARRAY[g % 12], to_jsonb(g % 12) FROM generate_series(1, 80) g;
	CREATE INDEX ON c (f); CREATE INDEX ON c ((x + 1)); CREATE INDEX ON c (x, y); CREATE INDEX ON c (y, t);
	CREATE INDEX ON c (t); CREATE INDEX ON c (h); CREATE INDEX ON c (m); CREATE INDEX ON c (r);
	CREATE INDEX ON c (j);
	CREATE TABLE d (p int, q int, v int, PRIMARY KEY (p, q)); CREATE INDEX ON d (v);
	INSERT INTO d SELECT g % 4, g / 4, nullif(g % 7, 1) FROM generate_series(0, 39) g;
	CREATE TABLE e (id int PRIMARY KEY, v int, z int) LAYOUT COLUMNS; CREATE INDEX ON e (v);
	INSERT INTO e SELECT g, g % 5, nullif(g % 3, 0) FROM generate_series(1, 20) g`

// newPlannedStore returns a store with those tables, and the settings of a server's connection.
func newPlannedStore(t *testing.T) *mapStore {
	s := newMapStore(t, false, engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true})
	s.catalog.Shared, s.env.Postgres, s.env.IsClient = false, true, true
	s.meter = &meter{counts: map[string]int{}}
	s.run(plannedTables)
	s.sortedKeys = slices.Sorted(maps.Keys(s.values))
	return s
}

// {a} to {e} stand for the tables, {if} for a condition, {k} for a sort key, and [x|y] for a random choice.
var (
	plannedConditions = "[true|a.k = 1|a.k = 0|a.k IN (0, 1)|a.n > 1|a.n = 5|a.n IS NULL|a.id > 30|a.id < 9|" +
		"a.s > 'a b'|a.s <= 'a/'|a.s LIKE 'a%'|(a.id = 5 OR a.n = 7)|(a.n, a.id) > (38, 600)|" +
		"(a.n < 2 OR a.n = 3 AND a.id > 9)|(a.s, a.id) < ('a.b', 70)|a.n BETWEEN 4 AND 5]"
	plannedKey         = "[a.id|a.n|a.n|a.k|a.s|a.s|a.w] [|DESC] [||NULLS FIRST|NULLS LAST]"
	plannedCorrelation = "[a.id % 90 = b.id|a.w = concat(0, b.id)|a.w = concat(0, b.id) AND a.n < b.a|a.n = b.a|" +
		"a.k = 1 AND a.w = concat('-', b.id % 9)|a.k = 1 AND a.id + 0 = b.a|a.n < b.a]"
	plannedQueries = []string{
		"SELECT id FROM {a} a WHERE {if} AND {if} ORDER BY {k} LIMIT [1|7|90]",
		"SELECT id FROM {a} a WHERE {if} ORDER BY {k}, {k} LIMIT [1|7|90] [|OFFSET 30] [|FOR UPDATE SKIP LOCKED]",
		"SELECT id FROM {a} a WHERE k = 1 AND id < [30|900] ORDER BY [n|w] [|DESC] LIMIT 3",
		"SELECT count(*), sum(id) FROM {a} a WHERE {if} AND {if} AND {if}",
		"SELECT [min|max]([id|n|s|w]), [min|max]([id|n|s]) FROM {a} a WHERE {if}",
		"SELECT count(*) FROM (SELECT 1 FROM {a} a WHERE {if} AND {if} LIMIT 50) l",
		"SELECT * FROM (SELECT * FROM {a} a WHERE {if} ORDER BY [id|{k}]) l [|WHERE id % 7 = 0] LIMIT 3",
		"SELECT DISTINCT ON (n) n, id FROM {a} a WHERE {if} ORDER BY n [|DESC] [|, s] LIMIT 4",
		"SELECT a.[id|n] AS x, count(b.id) FROM {a} a LEFT JOIN {b} b ON b.a = a.id WHERE {if} GROUP BY x " +
			"[|HAVING count(b.id) > 0] ORDER BY x [|DESC] LIMIT 6",
		"SELECT a.id, b.id FROM {a} a [|LEFT] JOIN {b} b ON b.a = a.[id|n] WHERE {if} ORDER BY {k}, a.id, b.id LIMIT 9",
		"SELECT a.id, b.id FROM {a} a JOIN {b} b ON b.a = a.id ORDER BY b.[a|name] [|DESC], b.id LIMIT 9",
		"SELECT a.id, b.id FROM {a} a [|LEFT] JOIN {b} b ON [b.a = a.id|b.a = a.n|a.id BETWEEN b.a AND b.a + 1|" +
			"b.a IN (a.id, a.n)] WHERE b.[a = 9|a < 7|id = 5|name = 'x' AND b.id = 8] [|AND {if}] [|FOR UPDATE OF a]",
		"SELECT a.id, v FROM {a} a, (VALUES (9), (2), (NULL), (9)) v (v) WHERE a.[id|n] = v",
		"SELECT id FROM {b} b WHERE [|NOT] EXISTS (SELECT FROM {a} a WHERE a.n [=|>] b.a AND {if}) AND id < 9",
		"SELECT id FROM {a} a WHERE id < [90|9999] + 0 * k AND [|NOT] EXISTS (SELECT FROM {b} b WHERE " +
			"[b.id = a.n|a.id = b.id|b.a = a.id AND b.id > a.n] AND b.[a = 9|name = 'x' AND b.id = 8]) [|ORDER BY {k} LIMIT 2]",
		"SELECT id FROM {b} b [|WHERE name = 'x'] ORDER BY name [|DESC], id [|DESC] LIMIT 20",
		"SELECT * FROM (SELECT n, count(*) c FROM {a} a WHERE {if} GROUP BY n [|LIMIT 9]) g WHERE [n = 11|c = 29|n < 2]",
		"WITH w AS (SELECT n + 1 m, n, id FROM {a} a) SELECT w.id FROM w [|, w x] WHERE w.[n|m] = 8 AND w.id < 50 LIMIT 9",
		"SELECT id FROM {a} a WHERE [k IN (0, 1)|n IN (5, 7, 3, 99)|n = ANY ('{1,2}')|k IN (1, 0) AND n IN (4, 2)] " +
			"AND {if} ORDER BY [id|id DESC|k, id|{k}|{k}, {k}] LIMIT [1|40] [|FOR UPDATE SKIP LOCKED]",
		"SELECT id FROM {a} a WHERE k IN (1, 2) AND id + 0 > 1150 ORDER BY [s|n|id DESC] LIMIT 2 FOR UPDATE SKIP LOCKED",
		"SELECT sum((SELECT [max(n)|min(id)|max(id)|count(*)] FROM {a} a WHERE " + plannedCorrelation + ")) FROM {b} b",
		"SELECT b.id, x FROM {b} b, LATERAL (SELECT id x FROM {a} a WHERE " + plannedCorrelation +
			" ORDER BY {k}, id LIMIT 2) l",
	}
)

var templateParts = strings.NewReplacer("{if}", plannedConditions, "{k}", plannedKey,
	"{ifc}", typedConditions, "{kc}", typedKey)

// chooseAmong replaces each [x|y] by one of its alternatives, from the inside out.
func chooseAmong(text string, random *rand.Rand) string {
	for {
		end := strings.IndexByte(text, ']')
		if end < 0 {
			return text
		}
		start := strings.LastIndexByte(text[:end], '[')
		options := strings.Split(text[start+1:end], "|")
		text = text[:start] + options[random.IntN(len(options))] + text[end+1:]
	}
}

// {o} ends a subquery. OFFSET 0 hides from the planner what is inside one, and the keys of a table.
var (
	tableName = regexp.MustCompile(`\{([a-eyz])\}`)
	locking   = regexp.MustCompile(`FOR (UPDATE|SHARE)( OF \w| SKIP LOCKED| NOWAIT)?`)
)

func asPlanned(template string) string {
	return strings.ReplaceAll(tableName.ReplaceAllString(template, "$1"), "{o}", "")
}

func asScanned(template string) string {
	query := tableName.ReplaceAllString(template, "(SELECT * FROM $1 OFFSET 0)")
	return strings.ReplaceAll(locking.ReplaceAllString(query, ""), "{o}", "OFFSET 0")
}

// work is what a query has done. It polls after some operations, and after 4,096 rows that it tests.
type work struct{ operations, locks, keys, polls int }

// cost returns the work in keys scanned. An operation counts as 16.
func (w work) cost() int { return 16*w.operations + w.keys }

func (w work) plus(v work) work {
	return work{w.operations + v.operations, w.locks + v.locks, w.keys + v.keys, w.polls + v.polls}
}

// work runs a query, and returns its result and its work.
func (s *mapStore) work(query string, isClient bool) (result string, w work) {
	s.env.IsClient, s.meter = isClient, &meter{counts: map[string]int{}}
	result = s.run(query)
	n := s.meter.counts
	return result, work{len(s.log), n["GET with lock"] + n["SCAN with lock"], n["scanned keys"], n["polls"]}
}

// compareWithFullScans checks that a query returns the rows that it does if it reads whole tables in the
// order of FROM. It returns the work of that, and of its plan in a script and for a client.
func (s *mapStore) compareWithFullScans(template string) (full work, planned [2]work) {
	query := asPlanned(template)
	want, full := s.work(asScanned(template), false)
	for i, isClient := range []bool{false, true} {
		var got string
		if got, planned[i] = s.work(query, isClient); got != want || strings.HasPrefix(want, "error") {
			s.t.Errorf("%s\nclient: %t\n got %.200s\nwant %.200s", query, isClient, got, want)
		}
	}
	return full, planned
}

// maxCost returns how many times the work of full scans a query may do, apart from its locks. At worst a
// plan gets each row through an index. A plan does that only to read in the order of the index, for
// the parts of an OR, for the lookups of a join or a subquery, and with SKIP LOCKED or NOWAIT, where the locks
// of the table's other rows must have no effect.
func (s *mapStore) maxCost(template string) int {
	parts := map[string]int{}
	countSteps(reflect.ValueOf(s.plan(asPlanned(template))), "", parts)
	indexReads := parts["Scan.Order"] + parts["Scan.Alternatives"] + parts["Join.Lookup"] + parts["Scan.IsRepeated"]
	avoidsWaits := strings.Contains(template, "SKIP LOCKED") || strings.Contains(template, "NOWAIT")
	if indexReads == 0 && !avoidsWaits {
		return 5
	}
	return 24
}

// The golden file has the work of the first queries of each template, which -v lists. A count that grows
// is a regression.
func TestPlansAgreeWithFullScans(t *testing.T) {
	testsize.NeedFull(t)
	s := newPlannedStore(t)
	steps := map[string]int{}
	var b strings.Builder
	b.WriteString("# {operations locks keys polls} for a script, and for a client of the server\n")
	for n, template := range slices.Concat(plannedQueries, typedQueries) {
		random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(template))), 2))
		isLarge, counted := n < len(plannedQueries), 40
		if isLarge {
			counted = 10
		}
		sums, isKnown := [2]work{}, map[string]bool{}
		for i := range testsize.PickExhaustive(1, 10) * counted {
			query := chooseAmong(templateParts.Replace(template), random)
			if isKnown[query] {
				continue
			}
			isKnown[query] = true
			full, planned := s.compareWithFullScans(query)
			if testing.Verbose() {
				t.Log(query, planned)
			}
			for k, w := range planned {
				if isLarge && w.cost()-16*w.locks > s.maxCost(query)*full.cost()+4096*full.polls {
					t.Errorf("%s\ndoes %+v, and with full scans %+v", query, w, full)
				}
				if i < counted {
					sums[k] = sums[k].plus(w)
				}
			}
			if i < counted {
				countSteps(reflect.ValueOf(s.plan(asPlanned(query))), "", steps)
			}
		}
		fmt.Fprintf(&b, "%.90s\n    %v %v\n", template, sums[0], sums[1])
	}
	golden.Hold(t, "testdata/plans.golden", b.String()+"\n"+listSteps(steps))
}

// The same queries run on a store that other processes share, where the executor reads in other ways.
func TestPlansOnASharedStore(t *testing.T) {
	testsize.NeedFull(t)
	s := newPlannedStore(t)
	s.catalog.Shared = true
	var b strings.Builder
	b.WriteString("# {operations locks keys polls} under READ COMMITTED, and under SNAPSHOT\n")
	for _, template := range slices.Concat(plannedQueries, typedQueries) {
		random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(template))), 3))
		var sums [2]work
		for i := range 12 {
			s.txn.Options.Isolation = []engine.Isolation{engine.ReadCommitted, engine.Snapshot}[i%2]
			_, planned := s.compareWithFullScans(chooseAmong(templateParts.Replace(template), random))
			sums[i%2] = sums[i%2].plus(planned[0])
		}
		fmt.Fprintf(&b, "%-60.60s %v %v\n", template, sums[0], sums[1])
	}
	golden.Hold(t, "testdata/plans_shared.golden", b.String())
}

// Planning costs little, so this test takes many more queries of each template than can be run. The golden
// file counts the parts of their plans, and the indexes that those use.
func TestPartsOfManyPlans(t *testing.T) {
	testsize.NeedFull(t)
	s, steps := newPlannedStore(t), map[string]int{}
	for _, template := range slices.Concat(plannedQueries, typedQueries) {
		random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(template))), 2))
		queries, expanded := map[string]bool{}, asPlanned(templateParts.Replace(template))
		for range 400 {
			queries[chooseAmong(expanded, random)] = true
		}
		for query := range queries {
			countSteps(reflect.ValueOf(s.plan(query)), "", steps)
		}
	}
	golden.Hold(t, "testdata/plan_parts.golden", listSteps(steps))
}

func listSteps(steps map[string]int) string {
	text := "# How often the plans have each part\n"
	for _, name := range slices.Sorted(maps.Keys(steps)) {
		text += fmt.Sprintln(name, steps[name])
	}
	return text
}

// countSteps counts the fields that are set in the parts of a plan, and the elements of their lists. Some
// make no difference to the work on a small table.
func countSteps(v reflect.Value, name string, counts map[string]int) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		countSteps(v.Elem(), name, counts)
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			counts[name+" elements"]++
			countSteps(v.Index(i), name, counts)
		}
	case reflect.Map:
		for _, element := range v.Seq2() {
			countSteps(element, name, counts)
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[schema.Index]() {
			counts["Index "+v.FieldByName("Name").String()]++
		}
		if v.Type().PkgPath() != reflect.TypeFor[plan.Plan]().PkgPath() {
			return
		}
		for i := range v.NumField() {
			if name := v.Type().Name() + "." + v.Type().Field(i).Name; !v.Field(i).IsZero() {
				if counts[name]++; name != "Scan.Limit" && name != "Sort.Limit" { // they point up the tree
					countSteps(v.Field(i), name, counts)
				}
			}
		}
	}
}

// A join without an equality stops its lookups for a small right side, and keeps them for a large one.
func TestJoinsWithoutEquality(t *testing.T) {
	s := newPlannedStore(t)
	// The first 200 of the 250 left rows always look up their matches.
	for size, lookups := range map[int]int{100: 200, 101: 250, 1200: 250} {
		query := fmt.Sprintf("SELECT count(*), sum(a.id) FROM generate_series(1, 250) g LEFT JOIN {a} a "+
			"ON a.id BETWEEN g AND g + 1 AND a.id + 0 <= %d", size)
		_, planned := s.compareWithFullScans(query)
		for _, w := range planned {
			if w.operations != lookups+1 { // and one scan of the right side
				t.Errorf("%d operations for a right side of %d rows", w.operations, size)
			}
		}
	}
	_, planned := s.compareWithFullScans(
		"SELECT count(*), sum(b.id) FROM {a} a LEFT JOIN {b} b ON b.a IN (a.id, a.n)")
	if n := planned[1].operations; n > 1200 {
		t.Errorf("%d operations for a right side of 70 rows", n)
	}
}

// A correlated subquery does not walk an index that ignores its condition, row after row.
func TestCorrelatedSubqueriesReadTheirTableOnce(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared = false
	s.run(`CREATE TABLE o (id int PRIMARY KEY, customer int, placed int); CREATE INDEX ON o (placed);
		INSERT INTO o SELECT g, g % 250, g * 7 % 500 FROM generate_series(1, 500) g`)
	for _, inner := range []string{
		"max(placed) FROM o i WHERE i.customer = o.customer",
		"id FROM o i WHERE i.customer = o.customer ORDER BY placed DESC LIMIT 1",
		"id FROM o i WHERE i.customer = o.customer AND placed >= 0 ORDER BY placed LIMIT 1",
	} {
		for _, isClient := range []bool{false, true} {
			if got, _ := s.work("SELECT count((SELECT "+inner+")) FROM o", isClient); got != "[[500]]" || len(s.log) > 2 {
				t.Errorf("%s => %s by %d operations", inner, got, len(s.log))
			}
		}
	}
}

// None of these reads all 1,200 rows of a, or all rows with k = 1. A dive reads only index entries.
func TestPlansReadFewRows(t *testing.T) {
	s := newPlannedStore(t)
	for _, query := range []string{
		"SELECT id FROM a ORDER BY s DESC NULLS LAST LIMIT 3", "SELECT max(s) FROM a",
		"SELECT id FROM a ORDER BY n DESC, s LIMIT 3", "SELECT min(id), max(n) FROM a",
		"SELECT id FROM a WHERE k = 1 AND id BETWEEN 5 AND 9", "SELECT id FROM a WHERE k = 1 AND (id = 5 OR s = 'b')",
		"SELECT id FROM a WHERE n > 0 LIMIT 3", "SELECT id FROM a WHERE n > 0 ORDER BY id DESC LIMIT 3",
		"SELECT max(id) FROM a WHERE n > 0", "SELECT EXISTS (SELECT FROM a WHERE n > 0)",
		"SELECT id FROM a WHERE (n, id) > (39, 7) ORDER BY n, id LIMIT 3",
		"SELECT id FROM a WHERE k = 1 ORDER BY k, n LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT id FROM a WHERE k IN (1, 2) ORDER BY n LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT id FROM a WHERE k = ANY ('{0,1}') ORDER BY n DESC, id DESC LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT id FROM a WHERE k IN (0, 1) ORDER BY id DESC LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT id FROM a WHERE k IN (0, 1) LIMIT 1 FOR UPDATE SKIP LOCKED",
		"SELECT DISTINCT n FROM a ORDER BY n LIMIT 2", "SELECT n, count(*) FROM a GROUP BY n ORDER BY n LIMIT 2",
		"SELECT a.id FROM a JOIN b ON b.a = a.id ORDER BY a.id LIMIT 3",
		"SELECT a.id FROM a JOIN b ON b.a = a.id ORDER BY b.a LIMIT 3",
		"SELECT a.id FROM a LEFT JOIN b ON b.a = a.id WHERE b.id = 7",
		"SELECT a.id FROM b JOIN a ON a.id = b.a WHERE a.k = 1 LIMIT 3",
		"SELECT id FROM a WHERE EXISTS (SELECT FROM b WHERE a.id = b.id AND b.a = 9)",
		"SELECT * FROM (SELECT id FROM a ORDER BY id DESC) s LIMIT 3",
		"SELECT count(*) FROM a JOIN b ON a.id BETWEEN b.a AND b.a + 1",
		"SELECT count(*) FROM b JOIN a ON b.a IN (a.id, a.n) WHERE b.id = 1",
		"UPDATE a SET w = w FROM (VALUES (5), (7)) v (id) WHERE a.id = v.id",
		"SELECT * FROM (SELECT n, count(*) FROM a GROUP BY n) g WHERE n = 7",
		"WITH w AS (SELECT n + 1, id FROM a) SELECT * FROM w WHERE id = 7",
	} {
		s.meter = &meter{counts: map[string]int{}, only: "a/"}
		result := s.run(query)
		if n := s.meter.counts["GET"] + s.meter.counts["scanned keys"]; n > 300 || strings.HasPrefix(result, "error") {
			t.Errorf("%s => %s reads %d rows", query, result, n)
		}
	}
}

// On a shared store, two scans could find a minimum above the maximum.
func TestMinAndMaxComeFromOneSnapshot(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{Isolation: engine.ReadCommitted})
	s.run("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	got := s.run("SELECT min(id), max(id) FROM t")
	if log := strings.Join(s.log, ", "); got != "[[1 2]]" || strings.Count(log, "SCAN") != 1 {
		t.Errorf("got %s by %s", got, log)
	}
}
