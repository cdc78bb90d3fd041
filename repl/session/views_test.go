package session

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/result"
)

// These tests check what no transcript shows: the views of the sessions, and the fields of results that only JSON
// and the dashboard use.

func TestViewsOfTheSessions(t *testing.T) {
	sagas := func(s *Sessions) any {
		var rows []string
		for _, v := range s.Sagas() {
			rows = append(rows, fmt.Sprint(v.Name, " running=", v.Running != "", " left=", v.Left))
		}
		return strings.Join(rows, ", ")
	}
	lastStep := func(s *Sessions) any {
		entries := s.Tooling().Playing().Entries
		return entries[len(entries)-1].Failure
	}
	stepping := func(s *Sessions) any { return s.Stepping() }
	for _, c := range []struct {
		rule, script string
		view         func(*Sessions) any
		want         string
	}{
		{"each saga has its step in flight", "BEGIN; LOCK x; a: SAGA s; DO PUT x 1; b: SAGA t; DO PUT x 2",
			sagas, "s running=true left=false, t running=true left=false"},
		{"a step that has committed is not in flight", "SAGA s; BREAK onephase.answered; DO PUT x 1", sagas, "s running=false left=false"},
		{"the step of a former owner is not in flight", "BEGIN; LOCK a; SET mode pessimistic; a: SAGA s; DO PUT a 1; b: SAGA s",
			sagas, "s running=false left=false"},
		{"only an open saga is abandoned", "SAGA s; SAGA END; SAGA t; KILL main", sagas, "s running=false left=false, t running=false left=true"},
		{"the model checker gets the transaction of each job", "BEGIN; LOCK x; a: SAGA s; DO PUT x 1; b: SAGA t; DO PUT x 2",
			func(s *Sessions) any {
				_, txns := s.Business()
				return txns
			}, "[3 5]"},
		{"a failed transaction has no keepalive to wait for", "SET dialect postgres; a: BEGIN; SELECT 1/0;\nb: BEGIN; KILL a; KILL b",
			func(s *Sessions) any { return s.Tooling().Keepalives() }, "map[2:10s]"},
		{"a deferred statement has the time at which it ran", "a: BEGIN; LOCK x; b: PUT x 1; AFTER 1s GET y; ADVANCE 3s; a: COMMIT",
			func(s *Sessions) any { return s.Fired()[0].Time }, "3s"},
		{"a session lists all its waits", "CLUSTER REPLICAS 3; AUTO OFF; GET k; LEAD z ON n1",
			func(s *Sessions) any { return len(s.Clients()[0].Waits) }, "2"},
		{"a schedule waits for STEP", "AUTO OFF; PLAY r1(A)", stepping, "true"},
		{"a lock wait needs no STEP", "b: BEGIN; LOCK x; main: PUT x 1; AUTO OFF", stepping, "false"},
		{"a session's second wait may need STEP", "CLUSTER REPLICAS 3; b: BEGIN; LOCK x; main: PUT x 1; AUTO OFF; LEAD k ON n1", stepping, "true"},
		{"a step can commit in part", "SET protocol none; VOTE n3 NO; PLAY w1(a) w1(z) c1", lastStep, "partial commit"},
		{"a step can be a victim", "SET mode locking; PLAY w1(a) w2(b) w1(b) w2(a)", lastStep, "victim"},
		{"a step that dies is no victim", "SET mode locking; SET deadlock wait-die; PLAY w1(a) w2(a)", lastStep, "dies"},
	} {
		if got := fmt.Sprint(c.view(newAfter(t, c.script))); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestFieldsOfResults(t *testing.T) {
	isImported := func(r Result) any { return r.Imported != nil }
	for _, c := range []struct {
		rule, script string
		field        func(Result) any
		want         any
	}{
		{"an anomaly has all its transactions", "PLAY r1(x) r2(y) w1(y) w2(x) c1 c2\nCHECK SERIALIZABLE",
			func(r Result) any { return len(r.Anomalies[0].Txns) }, 2},
		{"STATUS has each heuristic decision", "BEGIN; MSET k 1 z 1; PREPARE p; RESOLVE T1 ABORT ON n2; RESOLVE T1 COMMIT ON n3; STATUS T1",
			func(r Result) any { return r.HeuristicOutcomes }, "[aborted committed]"},
		{"an ambiguous name that runs is reported", "REPLICAS r1", func(r Result) any { return len(r.Warnings) == 1 }, true},
		{"NUMERIC is a decimal", "SELECT 1.5::numeric", func(r Result) any { return r.Rows.Columns[0].Kind }, result.Decimal},
		{"an IMPORT has its rows", "IMPORT f.csv", isImported, true},
		{"an IMPORT whose COMMIT fails has its rows", "VOTE n1 NO; IMPORT f.csv", isImported, true},
		{"an IMPORT that cannot write has none", "BEGIN READ ONLY; IMPORT f.csv", isImported, false},
		{"IMPORT INTO has its file", "IMPORT f.csv INTO t", func(r Result) any { return r.ImportedInto != nil }, true},
		{"IMPORT checks the limits on every line", "IMPORT long.csv",
			func(r Result) any { return strings.Fields(r.Error.Message)[0] }, "long.csv:2:"},
		{"a ROLLBACK that comes too late for one part has the parts",
			"SET protocol none; b: BEGIN; LOCK z; main: BEGIN; MSET a 1 z 1; COMMIT; ROLLBACK",
			func(r Result) any { return []any{r.Outcome != "", r.Phases, len(r.Participants)} }, "[true 1 2]"},
		{"the victim of a cycle of advisory locks does not wait",
			"a: SELECT pg_advisory_lock(1)\nb: SELECT pg_advisory_lock(2)\na: SELECT pg_advisory_lock(2)\nb: SELECT pg_advisory_lock(1)",
			func(r Result) any { return r.WaitsFor == nil }, true},
		{"a failed expectation names the present holder", "a: BEGIN; LOCK x; b: BEGIN; LOCK x; c: BEGIN; LOCK x; a: COMMIT; c: EXPECT OK",
			func(r Result) any { return strings.Contains(r.Error.Message, "T2") }, true},
	} {
		disk := files{"f.csv": "a,b\nc,1\n", "long.csv": "a,1\n" + strings.Repeat("k", lang.MaxKey+1) + ",1\n"}
		results := exec(t, newOnEngine(t, Config{Policy: KeepGoing, ReadFile: disk.read}), c.script)
		if got := c.field(results[len(results)-1]); fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%s: got %v, want %v", c.rule, got, c.want)
		}
	}
}
