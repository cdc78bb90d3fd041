package database_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"conclave/engine"
	"conclave/internal/server/database"
	"conclave/repl/history"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// For CHECK, a LIMIT ends a read at the last row that its statement has consumed. Scripts and the server
// have different plans, so these tests run on both.

// sqlStore is a new cluster with named sessions.
type sqlStore struct {
	t *testing.T
	// send starts a statement that may wait or fail. The channel has its outcome once it has ended.
	send    func(session, statement string) <-chan outcome
	cluster *engine.Cluster
	// begin starts a transaction that reads one snapshot.
	begin string
	// beginReadCommitted starts a transaction whose writes lock their rows.
	beginReadCommitted string
}

// outcome is the result of a statement.
type outcome struct {
	rows string
	// failure is the text of its error, or "".
	failure string
}

var sqlStores = map[string]func(*testing.T, func(sqlStore)){"script": withScript, "server": withServer}

func withScript(t *testing.T, test func(sqlStore)) {
	sessions, err := session.New(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	pending := map[string]chan outcome{}
	send := func(name, statement string) <-chan outcome {
		statements, syntaxErrors := lang.ParseLine(name+": "+statement+";", 1)
		if syntaxErrors != nil {
			t.Fatalf("%s: %v", statement, syntaxErrors)
		}
		pending[name] = make(chan outcome, 1)
		for _, res := range sessions.Execute(statements[0], session.Place{File: "-"}) {
			switch {
			case res.Status == result.Waiting:
			case res.Error != nil:
				pending[res.Session] <- outcome{failure: fmt.Sprint(res.Error)}
			case res.Rows != nil:
				pending[res.Session] <- outcome{rows: formatTable(res.Rows)}
			default:
				pending[res.Session] <- outcome{}
			}
		}
		return pending[name]
	}
	test(sqlStore{t, send, sessions.Cluster(), "BEGIN SNAPSHOT", "BEGIN READ COMMITTED PESSIMISTIC"})
}

// formatTable is formatRows for the result of a script's statement.
func formatTable(table *result.Table) string {
	var rows []string
	for _, row := range table.Rows {
		var cells []string
		for i, cell := range row {
			if cell.State == result.Present && table.Columns[i].Kind == result.Number {
				cells = append(cells, fmt.Sprint(cell.N))
			} else {
				cells = append(cells, fmt.Sprint(cell))
			}
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return strings.Join(rows, ",")
}

func withServer(t *testing.T, test func(sqlStore)) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		clients := map[string]*client{}
		send := func(name, statement string) <-chan outcome {
			if clients[name] == nil {
				clients[name] = db.connect()
			}
			c, done := clients[name], make(chan outcome, 1)
			go func() {
				if res, err := c.execute(statement); err != nil {
					done <- outcome{failure: err.Error()}
				} else {
					done <- outcome{rows: formatRows(res)}
				}
			}()
			synctest.Wait()
			return done
		}
		test(sqlStore{db.t, send, db.cluster, "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN"})
	})
}

// run runs statements that neither wait nor fail, and returns the rows of the last one.
func (s sqlStore) run(session, statements string) (rows string) {
	for statement := range strings.SplitSeq(statements, "; ") {
		done := s.send(session, statement)
		if len(done) == 0 {
			s.t.Fatalf("%s waits", statement)
		}
		result := <-done
		if result.failure != "" {
			s.t.Fatalf("%s: %s", statement, result.failure)
		}
		rows = result.rows
	}
	return rows
}

// The columns g and s have an index, and n has none. The strings do not sort as their keys do.
const (
	createJobs = "CREATE TABLE j (id int PRIMARY KEY, g int, n int, s text); CREATE INDEX ON j (g); " +
		"CREATE INDEX ON j (s); CREATE TABLE flag (id int PRIMARY KEY, n int); INSERT INTO flag VALUES (0, 0), (1, 0)"
	insertJobs = "INSERT INTO j VALUES (10, 1, 1, 'a b'), (20, 0, 0, 'a'), (30, 2, 1, 'b/'), (40, 0, 0, 'b'), " +
		"(50, 2, 0, 'b.'), (60, NULL, 1, NULL)"
)

// hasCycleAfter runs a write skew: one transaction runs a query and then sets a flag, and another reads
// that flag and then makes a change. The two have a cycle if the query depends on the change.
func (s sqlStore) hasCycleAfter(query, change string) bool {
	s.run("a", createJobs+"; "+insertJobs)
	s.run("a", s.begin+"; "+query)
	s.run("b", s.begin+"; SELECT n FROM flag WHERE id = 0; "+change+"; COMMIT")
	s.run("a", "UPDATE flag SET n = 1 WHERE id = 0; COMMIT")
	return s.cluster.Tooling().Search(engine.CheckSerializable).Anomalies != nil
}

// A query depends on the last row that it has consumed, and not on the next one. A saved history, which
// has no filters, says the same.
func TestLimitEndsTheRead(t *testing.T) {
	deletes := func(id int) string { return fmt.Sprint("DELETE FROM j WHERE id = ", id) }
	inserts := func(values string) string { return "INSERT INTO j VALUES (" + values + ")" }
	type limitCase struct {
		query string
		// The query depends on the change used, and not on the change unused, which may be "".
		used, unused string
		only         string // the name of a store, or "" for both
	}
	cases := []limitCase{
		{"SELECT id FROM j WHERE n = 0 ORDER BY id LIMIT 1", deletes(20), deletes(40), ""},
		{"SELECT id FROM j WHERE n = 0 LIMIT 1", inserts("15, 0, 0, ''"), inserts("25, 0, 0, ''"), ""},
		{"SELECT id FROM j WHERE n = 0 ORDER BY id LIMIT 1 OFFSET 1", deletes(20), deletes(50), ""},
		{"SELECT id FROM j WHERE n = 0 ORDER BY id LIMIT 1 FOR UPDATE", inserts("15, 0, 0, ''"), inserts("25, 0, 0, ''"), ""},
		{"SELECT id FROM j WHERE id IN (20, 40, 50) LIMIT 2", deletes(40), deletes(50), ""},
		{"SELECT id FROM j ORDER BY id DESC LIMIT 1", inserts("70, 0, 0, ''"), deletes(50), ""},
		{"SELECT id FROM j WHERE n = 0 ORDER BY id DESC LIMIT 1", deletes(50), deletes(40), ""},
		{"SELECT max(id) FROM j", deletes(60), deletes(50), ""},

		// These read an index.
		{"SELECT n FROM j WHERE g = 0 LIMIT 1", inserts("15, 0, 0, ''"), deletes(40), ""},
		{"SELECT n FROM j WHERE g IN (0, 2) LIMIT 2", deletes(30), deletes(40), ""},
		{"SELECT n FROM j WHERE g = 0 ORDER BY id LIMIT 1", "UPDATE j SET n = 5 WHERE id = 20", deletes(40), ""},
		{"SELECT n FROM j WHERE g = 0 ORDER BY id DESC LIMIT 1", deletes(40), deletes(20), ""},
		{"SELECT n FROM j ORDER BY g LIMIT 3", deletes(10), deletes(60), ""},
		{"SELECT n FROM j ORDER BY g NULLS FIRST LIMIT 1", deletes(60), deletes(20), ""},
		{"SELECT n FROM j ORDER BY g DESC LIMIT 2", deletes(60), deletes(50), ""},
		{"SELECT n FROM j ORDER BY g DESC NULLS LAST LIMIT 1", inserts("25, 2, 0, ''"), deletes(10), ""},
		{"SELECT n FROM j ORDER BY s LIMIT 1", deletes(20), deletes(10), "server"},
		{"SELECT n FROM j ORDER BY s LIMIT 2", deletes(20), deletes(40), "server"},
		{"SELECT n FROM j ORDER BY s DESC NULLS LAST LIMIT 1", deletes(30), deletes(50), "server"},
		{"SELECT n FROM j WHERE g IN (0, 2) ORDER BY id LIMIT 1", inserts("15, 2, 0, ''"), deletes(30), "server"},
		{"SELECT n FROM j WHERE g IN (0, 2) ORDER BY id LIMIT 2", deletes(30), deletes(40), "server"},

		// In these, the scan is below other operators.
		{"SELECT j.id FROM j JOIN flag f ON f.id = j.n LIMIT 2", deletes(20), deletes(30), ""},
		{"SELECT j.id FROM flag f JOIN j ON j.g = f.id WHERE f.id = 0 LIMIT 1", deletes(20), deletes(40), ""},
		{"SELECT DISTINCT n FROM j LIMIT 2", deletes(20), deletes(30), ""},
		{"SELECT * FROM (SELECT id FROM j WHERE n = 0 LIMIT 3) q WHERE id > 20 LIMIT 1", deletes(40), deletes(50), ""},
		{"SELECT id FROM j WHERE n = 0 UNION ALL SELECT 1 LIMIT 1", deletes(20), deletes(40), ""},
		{"SELECT generate_series(1, 2), id FROM j LIMIT 3", deletes(20), deletes(30), ""},
		{"SELECT g, count(*) FROM j GROUP BY g ORDER BY g LIMIT 1", deletes(40), deletes(50), ""},
		{"SELECT (SELECT id FROM j WHERE n = 0 ORDER BY id LIMIT 1)", deletes(20), deletes(40), ""},
		{"SELECT EXISTS (SELECT 1 FROM j WHERE n = 0)", deletes(20), deletes(40), ""},
		{"WITH q AS (SELECT id FROM j WHERE n = 0) SELECT * FROM q LIMIT 1", deletes(20), deletes(40), "server"},

		// These depend on the whole range.
		{"SELECT id FROM j WHERE n = 0 LIMIT 4", inserts("70, 0, 0, ''"), "", ""},
		{"SELECT id FROM j WHERE n = 0 ORDER BY -id LIMIT 1", inserts("70, 0, 0, ''"), "", ""},
		{"SELECT count(*) FROM j WHERE n = 0 LIMIT 1", inserts("70, 0, 0, ''"), "", ""},
		{"SELECT j.id FROM flag f LEFT JOIN j ON j.g = f.id AND j.n = 7 LIMIT 1", inserts("70, 0, 7, ''"), "", ""},
	}
	for name, withStore := range sqlStores {
		for _, c := range cases {
			for change, want := range map[string]bool{c.used: true, c.unused: false} {
				if change == "" || (c.only != "" && c.only != name) {
					continue
				}
				withStore(t, func(s sqlStore) {
					got := s.hasCycleAfter(c.query, change)
					saved, err := history.Read(bytes.NewReader(history.Append(nil, s.cluster.History())))
					if err != nil {
						t.Error(err)
						return
					}
					inFile := engine.CheckHistory(saved, engine.CheckSerializable) != nil
					if got != want || inFile != want {
						t.Errorf("%s: %s, and %s: cycle %v, and %v in a file", name, c.query, change, got, inFile)
					}
				})
			}
		}
	}
}

// SERIALIZABLE still validates the whole page that a LIMIT has read.
func TestLimitKeepsSerializationFailure(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		a.script("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT k FROM t WHERE n = 0 ORDER BY k LIMIT 1 => 1")
		b.script("DELETE FROM t WHERE k = 2 => DELETE 1")
		a.script("DELETE FROM t WHERE k = 1; COMMIT => 40001")
	})
}

// scriptGenerator makes up statements on the table j.
type scriptGenerator struct {
	*rand.Rand
	// scale multiplies the numbers of rows and the offsets.
	scale int
}

// newScriptGenerator returns the generator of a seed. A few have tables of several pages, which the server
// reads with other plans.
func newScriptGenerator(seed int) scriptGenerator {
	g := scriptGenerator{rand.New(rand.NewPCG(uint64(seed), 0)), 1}
	if seed%25 == 0 {
		g.scale = 40
	}
	return g
}

func (g scriptGenerator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

// numJobIDs is the number of primary keys that random rows can have, at scale 1.
const numJobIDs = 12

func (g scriptGenerator) row(id int) string {
	text := g.pick("'a'", "'a b'", "'a/'", "'a%'", "'a.'", "'ab'", "'b'", "''", "NULL")
	return fmt.Sprintf("(%d, %s, %d, %s)", id, g.pick("0", "0", "1", "2", "NULL"), g.IntN(2), text)
}

func (g scriptGenerator) where() string {
	return g.pick("true", "true", "j.n = 0", "j.g = 0", "j.g = 0 AND j.n = 1", "j.g > 0", "j.g IN (0, 2)",
		"j.g IS NULL", "j.id > 3", "j.id IN (1, 4, 5, 8, 9)", "j.s > 'a'", "(j.g = 1 OR j.id = 7)")
}

// order returns an ORDER BY, or "". Its ties are broken in the same way in every run.
func (g scriptGenerator) order() string {
	direction := g.pick("", " DESC")
	nulls := g.pick("", "", " NULLS FIRST", " NULLS LAST")
	switch column := g.pick("", "id", "id", "g", "g", "s", "s", "n"); column {
	case "":
		return ""
	case "id":
		return " ORDER BY j.id" + direction
	default:
		return " ORDER BY j." + column + direction + nulls + g.pick("", "", ", j.id"+direction, ", j.n, j.id")
	}
}

func (g scriptGenerator) query() string {
	where := " WHERE " + g.where()
	limit := " LIMIT " + strconv.Itoa(1+g.IntN(3)) + g.pick("", fmt.Sprint(" OFFSET ", g.IntN(1+2*g.scale)))
	return g.pick(
		"SELECT id, g FROM j"+where+g.order()+limit,
		"SELECT * FROM j"+where+g.order()+limit,
		"SELECT * FROM j"+where+g.order()+limit,
		"SELECT j.id, k.id FROM j "+g.pick("", "LEFT ")+"JOIN j k ON k.g = j.n AND k.n = 0"+where+" ORDER BY j.id"+limit,
		"SELECT j.id, k.id FROM j "+g.pick("", "LEFT ")+"JOIN j k ON k.g = j.n AND k.n = 0"+where+limit,
		"SELECT * FROM j WHERE id IN (SELECT id FROM j"+where+g.order()+limit+")",
		"SELECT id FROM j WHERE "+g.pick("", "NOT ")+"EXISTS (SELECT 1 FROM j k WHERE k.g = j.n AND k.id > j.id)"+limit,
		"SELECT (SELECT k.id FROM j k WHERE k.g = j.g ORDER BY k.id DESC LIMIT 1) FROM j"+where+limit,
		"WITH q AS (SELECT * FROM j"+where+g.order()+") SELECT *, (SELECT id FROM q LIMIT 1 OFFSET 2) FROM q"+limit,
		"SELECT "+g.pick("min(g)", "max(g)", "max(id)", "min(s), max(s)")+" FROM j"+where,
		"SELECT "+g.pick("DISTINCT g", "g, count(*)")+" FROM j"+where+" GROUP BY g ORDER BY g"+g.pick("", " DESC")+limit,
	)
}

// change returns a statement that inserts, updates or deletes the row with a key.
func (g scriptGenerator) change(id int, exists bool) string {
	if !exists {
		return "INSERT INTO j VALUES " + g.row(id)
	}
	return g.pick("DELETE FROM j", "UPDATE j SET n = 1 - n", "UPDATE j SET g = "+g.pick("0", "2", "NULL"),
		"UPDATE j SET s = "+g.pick("'a'", "'a b'", "'b'")) + fmt.Sprint(" WHERE id = ", id)
}

// randomScript is concurrent transactions, each of which runs a query and changes a row of its own.
type randomScript struct {
	fill string // inserts the initial rows
	txns [][]string
}

func (g scriptGenerator) script() (s randomScript) {
	ids := g.Perm(numJobIDs * g.scale)
	numRows := (4 + g.IntN(6)) * g.scale
	var rows []string
	for _, id := range ids[:numRows] {
		rows = append(rows, g.row(id))
	}
	s.fill = "INSERT INTO j VALUES " + strings.Join(rows, ", ")
	changed := g.Perm(len(ids))[:2+g.IntN(2)]
	for i, position := range changed {
		// A read of the next transaction's row is a certain dependency, so the other queries decide.
		query := fmt.Sprint("SELECT * FROM j WHERE id = ", ids[changed[(i+1)%len(changed)]])
		if i == 0 || g.IntN(3) == 0 {
			query = g.query()
		}
		s.txns = append(s.txns, []string{query, g.change(ids[position], position < numRows)})
	}
	return s
}

// runConcurrently returns the result of each transaction's query. All read the initial rows.
func (s randomScript) runConcurrently(store sqlStore) (results []string) {
	store.run("a", createJobs+"; "+s.fill)
	for i, txn := range s.txns {
		results = append(results, store.run(fmt.Sprint("s", i), store.begin+"; "+txn[0]))
	}
	for i, txn := range s.txns {
		store.run(fmt.Sprint("s", i), txn[1]+"; COMMIT")
	}
	return results
}

// hasSerialOrder reports whether some order of the transactions that starts with prefix gives the results.
// Each row has one writer, so all orders end with the same rows.
func (s randomScript) hasSerialOrder(store sqlStore, results []string, prefix []int) bool {
	if len(prefix) == len(s.txns) {
		store.run("a", store.begin+"; DELETE FROM j; "+s.fill)
		defer store.run("a", "ROLLBACK")
		for _, i := range prefix {
			if store.run("a", s.txns[i][0]) != results[i] {
				return false
			}
			store.run("a", s.txns[i][1])
		}
		return true
	}
	for i := range s.txns {
		if !slices.Contains(prefix, i) && s.hasSerialOrder(store, results, append(prefix, i)) {
			return true
		}
	}
	return false
}

// If CHECK SERIALIZABLE passes, some serial order of the transactions gives the same results.
func TestCheckMissesNoAnomalyOfRandomSQL(t *testing.T) {
	for name, withStore := range sqlStores {
		numScripts, numPassed := testsize.Scale(100, 2000, 20_000), 0
		for seed := range numScripts {
			script := newScriptGenerator(seed).script()
			withStore(t, func(store sqlStore) {
				results := script.runConcurrently(store)
				if store.cluster.Tooling().Search(engine.CheckSerializable).Anomalies != nil {
					return
				}
				numPassed++
				if !script.hasSerialOrder(store, results, nil) {
					t.Errorf("%s, seed %d: CHECK passes, but no serial order explains\n%q", name, seed, script)
				}
			})
		}
		if numPassed < numScripts/4 || numPassed == numScripts {
			t.Errorf("%s: %d of %d scripts passed", name, numPassed, numScripts)
		}
	}
}
