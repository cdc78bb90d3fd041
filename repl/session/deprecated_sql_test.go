package session

import (
	"testing"
	"time"

	"conclave/internal/sql/builtin"
	sqlexec "conclave/internal/sql/exec"
	sqlparse "conclave/internal/sql/parse"
	"conclave/internal/sql/types"
)

func TestStreamSQLBindsArguments(t *testing.T) {
	s, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	tree, _ := sqlparse.Postgres("SELECT $1::int + 1")
	p := &sqlexec.Prepared{Statement: tree}
	if err := s.DescribeSQL("c", p); err != nil || len(p.Params) != 1 {
		t.Fatalf("described as %v, %v", p.Params, err)
	}
	var got Result
	s.StreamSQL("c", &sqlexec.Call{Prepared: p, Args: []types.Value{types.OfInt(41)}},
		func(r *Result) { got = *r })
	if typed := got.Typed; typed == nil || typed.Rows[0][0].N != 42 || got.Rows != nil {
		t.Errorf("got %+v", got)
	}
}

func TestSetEnvOverridesTheDialectOfOneSession(t *testing.T) {
	s := newOnEngine(t, Config{})
	s.SetEnv("b", &builtin.Env{Postgres: true, Clock: func() time.Time { return time.Unix(0, 0) }})
	const failure = "BEGIN; CPUT a 1 2 => CONDITION_FAILED; COMMIT"
	mustPass(t, s, failure+"; b: "+failure+" => TXN_ABORTED; SELECT now() = '1970-01-01' => true")
	s.SetEnv("b", nil)
	mustPass(t, s, "b: "+failure)
}

func TestInterruptSQLEndsOnlyTheWaitOfAQuery(t *testing.T) {
	s := newAfter(t, "SET dialect postgres; CREATE TABLE t (id INT PRIMARY KEY); BEGIN; PUT x 1; INSERT INTO t VALUES (1)\n"+
		"CREATE TABLE u (id INT PRIMARY KEY)\na: PUT x 2\nb: INSERT INTO t VALUES (1)")
	for session, want := range map[string]bool{"main": false, "a": false, "b": true} {
		if got := InterruptSQL(s, session, func(*Result) {}); got != want {
			t.Errorf("%s: got %t", session, got)
		}
	}
	mustPass(t, s, "a: EXPECT WAITING; b: EXPECT LOCKED")
	if own, other := s.TablesOf("main"), s.TablesOf("b"); len(own) != 2 || len(other) != 1 {
		t.Errorf("the creator sees %d tables, and another session %d", len(own), len(other))
	}
	s.Remove("a")
	s.Remove("b")
	mustPass(t, s, "AWAIT b => NO_SUCH_SESSION; a: ROLLBACK")
}
