package session

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/engine/protocol"
	"conclave/util/testutil/testsize"
)

// tableWorkload draws writes of the keys of the table t, beside SQL on it and faults.
type tableWorkload struct {
	*generator
	byColumn bool
}

// The rows are on two nodes, and the table's descriptor is on a third.
func (w tableWorkload) row() string    { return w.pick("bag", "bag", "pen") }
func (w tableWorkload) number() string { return w.pick("0", "1", "2", "3") }

func (w tableWorkload) createTable() string {
	layout := "ROWS"
	if w.byColumn {
		layout = "COLUMNS"
	}
	return fmt.Sprintf("CREATE TABLE t (name TEXT PRIMARY KEY, kind INT %s, qty INT %s, held INT %s) LAYOUT %s",
		w.pick("", "", "NOT NULL", "UNIQUE"), w.pick("", "CHECK (qty >= 0)"), w.pick("", "", "CHECK (held <= qty)"), layout)
}

// pairs returns keys and values that write a whole row, or some of its columns.
func (w tableWorkload) pairs() (pairs [][2]string) {
	name := w.row()
	if !w.byColumn {
		return [][2]string{{"t/" + name, "kind=" + w.number() + w.pick("", " qty="+w.number(), " qty=-1")}}
	}
	if w.IntN(3) == 0 {
		pairs = [][2]string{{"t/" + name + "/name", name}, {"t/" + name + "/kind", w.number()}}
	}
	return append(pairs, [2]string{"t/" + name + "/" + w.pick("qty", "held"), w.number()})
}

// writes returns the key-value statements of one change.
func (w tableWorkload) writes() (statements []string) {
	key := "t/" + w.row()
	switch n := w.IntN(8); {
	case n < 2 && w.byColumn:
		return []string{"INCR " + key + "/" + w.pick("qty", "held") + " " + w.pick("2", "-2")}
	case n == 2 && w.byColumn:
		for _, column := range []string{"name", "kind", "qty", "held"}[:1+w.IntN(4)] {
			statements = append(statements, "DELETE "+key+"/"+column)
		}
	case n == 2:
		return []string{"DELETE " + key}
	default:
		for _, pair := range w.pairs() {
			statements = append(statements, fmt.Sprintf("PUT %s %q", pair[0], pair[1]))
		}
	}
	return statements
}

func (w tableWorkload) keyStatement() string {
	var words, lines []string
	for _, pair := range w.pairs() {
		words = append(words, fmt.Sprintf("%s %q", pair[0], pair[1]))
		lines = append(lines, pair[0]+","+pair[1])
	}
	step := func() string { return strings.Join(w.writes(), " & ") }
	return w.pick(strings.Join(w.writes(), "; "), strings.Join(w.writes(), "; "), "MSET "+strings.Join(words, " "),
		fmt.Sprintf("IMPORT f HEADER OFF DATA %q", strings.Join(lines, "\n")), "PUT in/1 x",
		"SAGA "+w.name()+w.pick("", " TIMEOUT 1s")+"; DO "+step()+" UNDO "+step(), "SAGA CANCEL")
}

func (w tableWorkload) sqlStatement() string {
	where := " WHERE name = '" + w.row() + "'"
	if w.IntN(3) > 0 {
		return w.pick("DELETE FROM t"+where, "UPDATE t SET "+w.pick("qty", "held", "kind")+" = "+w.number()+where,
			fmt.Sprintf("INSERT INTO t VALUES ('%s', %s, %s)", w.row(), w.number(), w.pick("NULL", "3")))
	}
	return w.pick(w.createTable(), w.createTable(), "DROP TABLE t", "TRUNCATE t", "DROP INDEX i",
		"CREATE UNIQUE INDEX i ON t (qty)", "CREATE INDEX i ON t (kind)", "ALTER TABLE t ADD CHECK (qty < 3)",
		"ALTER TABLE t ALTER qty SET NOT NULL", "ALTER TABLE t RENAME qty TO n", "ALTER TABLE t DROP held")
}

func (w tableWorkload) fault() string {
	return w.pick("KILL "+w.node(), "KILL "+w.node()+" AT "+w.point(), "RECOVER ALL", "RECOVER ALL", "ADVANCE 2s",
		"AUTO OFF", "STEP", "STEP 3", "AUTO ON", "KILL "+w.session())
}

func (w tableWorkload) line() string {
	var statement string
	switch n := w.IntN(20); {
	case n < 7:
		statement = w.keyStatement()
	case n < 11:
		statement = w.sqlStatement()
	case n < 14:
		statement = w.pick("BEGIN", "BEGIN", "BEGIN PESSIMISTIC; LOCK "+w.pairs()[0][0])
	case n < 18 || !w.faults:
		statement = w.pick("COMMIT", "COMMIT", "COMMIT", "ROLLBACK", "PREPARE p", "COMMIT PREPARED p")
	default:
		return w.fault()
	}
	session := w.session() + ": "
	return session + strings.ReplaceAll(statement, "; ", "; "+session)
}

// TestKeyWritesKeepTablesValid runs random writes of a table's keys. Afterwards, SQL must be able to read the rows,
// and to write them again with the very same keys: then they satisfy the constraints, and agree with the indexes.
func TestKeyWritesKeepTablesValid(t *testing.T) {
	var configs []string
	for _, name := range slices.DeleteFunc(protocol.Names(), func(name string) bool { return name == "none" }) {
		for _, mode := range []string{"optimistic", "pessimistic", "locking"} {
			for _, level := range []string{"read-committed", "snapshot", "serializable"} {
				configs = append(configs, fmt.Sprintf("SET protocol %s; SET mode %s; SET isolation %s", name, mode, level))
			}
		}
	}
	numRuns := len(configs) * *seeds * testsize.Scale(1, 4, 40) / 4
	numWithRows := 0
	for seed := range numRuns {
		w := tableWorkload{generator: newGenerator(seed, seed/len(configs)%2 == 1)}
		w.byColumn = w.IntN(4) > 0
		script := []string{configs[seed%len(configs)], "SET dialect " + w.pick("conclave", "conclave", "postgres")}
		if w.IntN(5) > 0 {
			script = append(script, w.createTable(), "INSERT INTO t VALUES ('bag', 1, 2), ('pen', 2, NULL)")
		}
		script = append(script, "WHEN svc PREFIX in/ DO "+strings.Join(w.writes(), " & "))
		for range 30 {
			script = append(script, w.line())
		}
		s := newOnEngine(t, Config{Policy: KeepGoing})
		exec(t, s, strings.Join(script, "\n"))
		numKeys, damage := checkTable(t, s)
		if damage != "" {
			t.Fatalf("seed %d: %s\n%s", seed, damage, strings.Join(script, "\n"))
		}
		numWithRows += min(numKeys, 1)
	}
	if numWithRows < numRuns/2 {
		t.Errorf("only %d of %d runs have left rows to check", numWithRows, numRuns)
	}
}

// checkTable ends all work, and returns the number of keys of the table t, and what is wrong with them.
func checkTable(t *testing.T, s *Sessions) (numKeys int, damage string) {
	exec(t, s, "AUTO ON; WHEN svc OFF")
	for range 3 {
		exec(t, s, "KILL CLEAR; RECOVER ALL; COMMIT PREPARED p; ADVANCE 1m")
		exec(t, s, "alice: ROLLBACK; bob: ROLLBACK; carol: ROLLBACK; dave: ROLLBACK")
	}
	keys := func() map[string]string {
		values, err := s.cluster.Tooling().Preview("t#", "u", nil)
		if err != nil {
			t.Fatal(err)
		}
		return values
	}
	if s.catalog.Store.Newest("t") == "" {
		return 0, ""
	}
	stored := keys()
	rewrite := "BEGIN; CREATE TABLE copy AS SELECT * FROM t; DELETE FROM t; INSERT INTO t SELECT * FROM copy; COMMIT"
	for _, r := range exec(t, s, "judge: "+strings.ReplaceAll(rewrite, "; ", "; judge: ")) {
		if r.Session == "judge" && r.Status != OK {
			return len(stored), fmt.Sprintf("%s, with the keys %v", formatResult(r), stored)
		}
	}
	if rewritten := keys(); !maps.Equal(stored, rewritten) {
		return len(stored), fmt.Sprintf("the keys are %v, but SQL writes them as %v", stored, rewritten)
	}
	return len(stored), ""
}
