package integration

import (
	"fmt"
	"testing"

	"conclave/explain/txntrace"
)

func TestWhatTheLastRestartFinds(t *testing.T) {
	const writes = "BEGIN ON n1; MSET joe 1 zoe 1; "
	tests := []struct {
		rule, script string
		finding      txntrace.Finding
		read, lost   string
		isInDoubt    bool
	}{
		{"a synced decision survives", writes + "KILL n1 AT decision.logged; COMMIT",
			txntrace.FoundDecision, "[COMMIT]", "[]", false},
		{"a torn decision is lost", writes + "KILL n1 AT decision.appended; COMMIT",
			txntrace.NoDecisionAborts, "[]", "[COMMIT]", false},
		{"a record is lost only once", writes + "KILL n1 AT decision.appended; COMMIT; PARTITION n1; RECOVER n1; KILL n1",
			txntrace.NoDecisionAborts, "[]", "[]", false},
		{"three-phase commit presumes nothing", "SET protocol three-phase; " + writes + "KILL n1 AT votes.in; COMMIT",
			txntrace.NoDecisionUnknown, "[]", "[]", false},
		{"a client decides a prepared transaction", writes + "PREPARE p; KILL n1",
			txntrace.FoundPreparedTxn, "[PROMISED]", "[]", false},
		{"a participant without an outcome is in doubt", writes + "KILL n2 AT vote.sent; COMMIT",
			txntrace.NoFinding, "[PREPARED]", "[]", true},
		{"a participant with an outcome is not in doubt", writes + "KILL n2 AT decision.applied; COMMIT",
			txntrace.NoFinding, "[PREPARED COMMITTED]", "[]", false},
		{"a lost heuristic decision leaves the doubt", writes + "PREPARE p; RESOLVE T1 ABORT ON n2; KILL n2; CORRUPT n2 2",
			txntrace.NoFinding, "[PREPARED]", "[ABORTED]", true},
	}
	for _, tt := range tests {
		r := start(t, tt.script+"; RECOVER ALL")
		model := r.model()
		var restart *txntrace.Restart
		for seq := r.sessions.Cluster().TraceTotal(); restart == nil && seq > 0; seq-- {
			restart = model.RestartAt(seq)
		}
		if restart == nil {
			t.Fatalf("%s: the model has no restart", tt.rule)
		}
		got := fmt.Sprintln(restart.Finding, typesOf(restart.Read), typesOf(restart.Lost), restart.IsInDoubt)
		if want := fmt.Sprintln(tt.finding, tt.read, tt.lost, tt.isInDoubt); got != want {
			r.errorf("%s: got %q, want %q", tt.rule, got, want)
		}
	}
}

func typesOf(records []*txntrace.Record) (types []string) {
	for _, r := range records {
		types = append(types, r.RecordType())
	}
	return types
}
