package integration

import (
	"strings"
	"testing"

	"conclave/explain/txntrace"
	"conclave/explain/why"
)

func TestATruncatedTraceStillGivesTheState(t *testing.T) {
	const (
		writes     = "BEGIN ON n1; MSET joe 1 zoe 1; "
		noProtocol = "SET protocol none; " + writes
	)
	words := map[txntrace.State]string{
		txntrace.Open: "is unfinished", txntrace.InDoubt: "is in doubt", txntrace.Committed: "committed",
		txntrace.Aborted: "aborted", txntrace.Split: "committed on some participants only",
	}
	tests := []struct {
		script string
		want   txntrace.State
	}{
		{writes + "GET a", txntrace.Open},
		{writes + "PREPARE p", txntrace.InDoubt},
		{writes + "COMMIT", txntrace.Committed},
		{writes + "VOTE n3 NO; COMMIT", txntrace.Aborted},
		{noProtocol + "COMMIT", txntrace.Committed},
		{noProtocol + "VOTE n3 NO; COMMIT", txntrace.Split},
		{noProtocol + "VOTE n3 NO; COMMIT; CHECKPOINT; KILL n2", txntrace.Split},
		{noProtocol + "KILL n3; COMMIT", txntrace.Split},
		{noProtocol + "PARTITION n3; COMMIT; CHECKPOINT n2; KILL n2; HEAL; ADVANCE 2s", txntrace.Split},
		{noProtocol + "LOCK bob; VOTE n2 NO; VOTE n3 NO; COMMIT", txntrace.Aborted},
	}
	for _, tt := range tests {
		answer, cluster := lastAnswer(t, abbreviations.Replace("SET trace 1000; "+tt.script+"\nb: $READS; WHY T1"))
		got := why.Of(cluster, 1, nil).State
		if got != tt.want || !strings.Contains(answer, words[tt.want]+", but the trace does not reach back") {
			t.Errorf("%s: got the state %d, want %d:%s", tt.script, got, tt.want, answer)
		}
	}
}
