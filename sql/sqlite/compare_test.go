package sqlite

import (
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	_ "modernc.org/sqlite"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

var seeds = flag.Uint64("seeds", 150, "the number of random tables")

const (
	statements = 200 // per table
	refused    = "rejected"
)

func TestResultsMatchSQLite(t *testing.T) {
	coverage := map[string]int{}
	for seed := range *seeds {
		compare(t, seed, coverage)
	}
	t.Log(coverage)
	for _, what := range []string{"rows", "by index", "UNIQUE", "NOT_NULL", "CHECK_FAILED"} {
		if coverage[what] < int(*seeds) {
			t.Errorf("%s: only %d times", what, coverage[what])
		}
	}
}

func compare(t *testing.T, seed uint64, coverage map[string]int) {
	db, err := sql.Open("sqlite", ":memory:?_pragma=case_sensitive_like(1)")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	s, err := session.New(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	a := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	script := []string{"SET isolation " + a.pick("snapshot", "serializable", "read-committed") +
		"; SET mode " + a.pick("optimistic", "pessimistic")}
	run(t, s, script[0])
	for ours, theirs := a.create(); len(script) <= statements; ours, theirs = a.next() {
		if script = append(script, ours); lang.OpenSQL(ours) != "" {
			if strings.Contains(run(t, s, "EXPLAIN "+ours).Text, "narrows the index") {
				coverage["by index"]++
			}
		}
		got, want := formatResult(run(t, s, ours), coverage), querySQLite(db, theirs)
		if got != want {
			t.Fatalf("seed %d:\n%s;\nconclave:\n%s\nSQLite:\n%s", seed, strings.Join(script, ";\n"), got, want)
		}
	}
	if left := run(t, s, "DROP TABLE t; SCAN").Pairs; left == nil || len(left) > 0 {
		t.Fatalf("seed %d: DROP TABLE leaves %v", seed, left)
	}
}

// run executes statements from their canonical text, as BACK does, and returns the last result.
func run(t *testing.T, s *session.Sessions, text string) (last session.Result) {
	stmts, errs := lang.ParseFile("-", []byte(text))
	if errs != nil {
		t.Fatalf("%s: %v", text, errs[0])
	}
	for _, st := range stmts {
		again, _ := lang.ParseLine(st.Canonical(), 1)
		last = s.Execute(again[0], session.Place{File: "-"})[0]
	}
	return last
}

func formatResult(r session.Result, coverage map[string]int) (text string) {
	switch {
	case r.Error != nil:
		if coverage[r.Error.Code]++; strings.Contains("UNIQUE NOT_NULL CHECK_FAILED TABLE_EXISTS NO_SUCH_TABLE",
			r.Error.Code) {
			// if two constraints are violated, each system may report a different one
			return refused
		}
		return r.Error.Error()
	case r.Rows == nil:
		return r.Value.S
	}
	for _, row := range r.Rows.Rows {
		coverage["rows"]++
		for c, cell := range row {
			var v any = cell.N
			switch kind := r.Rows.Columns[c].Kind; {
			case cell.State == result.Null:
				v = nil
			case cell.B:
				v = 1
			case kind == result.String:
				v = cell.S
			case kind == result.Decimal:
				v, _ = strconv.ParseFloat(cell.S, 64)
			}
			text += formatValue(v)
		}
		text += "\n"
	}
	return text
}

// formatValue formats a cell. SQLite's AVG is a double, and conclave's a rounded decimal, so only the 15 digits that
// a double guarantees are comparable.
func formatValue(v any) string {
	if f, isFloat := v.(float64); isFloat {
		return fmt.Sprintf("%.15g ", f)
	}
	return fmt.Sprintf("%#v ", v)
}

func querySQLite(db *sql.DB, statement string) (text string) {
	word, _, _ := strings.Cut(statement, " ")
	if word != "SELECT" {
		done, err := db.Exec(statement)
		if err != nil {
			return refused
		}
		if n, _ := done.RowsAffected(); word == "INSERT" || word == "UPDATE" || word == "DELETE" {
			return fmt.Sprint(n)
		}
		return ""
	}
	rows, err := db.Query(statement)
	if err != nil {
		return err.Error()
	}
	defer rows.Close()
	names, _ := rows.Columns()
	values, into := make([]any, len(names)), make([]any, len(names))
	for i := range into {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return err.Error()
		}
		for _, v := range values {
			text += formatValue(v)
		}
		text += "\n"
	}
	return text
}
