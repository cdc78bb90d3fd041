package session_test

import (
	"errors"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

func TestErrorsMatchSentinels(t *testing.T) {
	const table = "CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 0); "
	// The last error of each script must match.
	for _, c := range []struct {
		script string
		want   error
	}{
		{"a: BEGIN; PUT k 1; b: PUT k 2; a: COMMIT", engine.ErrConflict},
		{table + "a: BEGIN; UPDATE t SET n = 1; b: UPDATE t SET n = 2; a: COMMIT", engine.ErrConflict},
		{table + "SET dialect postgres; a: BEGIN; UPDATE t SET n = 1; b: BEGIN ISOLATION LEVEL REPEATABLE READ; " +
			"UPDATE t SET n = 2; a: COMMIT", engine.ErrConflict},
		{"a: BEGIN; LOCK x; b: BEGIN; LOCK y; a: LOCK y; b: LOCK x", engine.ErrDeadlock},
		{"a: BEGIN; LOCK x; b: BEGIN; LOCK x NOWAIT", engine.ErrLocked},
		{table + "a: BEGIN; SELECT * FROM t FOR UPDATE; b: BEGIN; SELECT * FROM t FOR UPDATE NOWAIT", engine.ErrLocked},
		{"KILL n3; GET zoe", engine.ErrUnavailable},
		{"KILL n1 AT decision.logged; BEGIN; PUT bob 1; PUT zoe 1; COMMIT", engine.ErrOutcomeUnknown},
		{"a: BEGIN; GET x; b: BEGIN; GET y; PUT x 1; a: PUT y 1; COMMIT; b: COMMIT; CHECK SERIALIZABLE", engine.ErrAnomaly},
		{"COMMIT", engine.ErrNoTxn},
		{table + "BEGIN READ ONLY; DELETE FROM t", engine.ErrReadOnly},
		{"SET dialect postgres; BEGIN; SELECT 1 / 0; SELECT 1", engine.ErrTxnAborted},
		{"PUT k x; INCR k 1", engine.ErrNotInteger},
		{"BEGIN; ROLLBACK TO s", engine.ErrNoSuchSavepoint},
		{"KILL n9", engine.ErrNoSuchNode},
		{"RECOVER n1", engine.ErrNodeUp},
	} {
		stmts, bad := lang.ParseLine(c.script, 1)
		if bad != nil {
			t.Errorf("%s: %v", c.script, bad[0])
			continue
		}
		p := newProgram(t)
		var last *session.Error
		for _, st := range stmts {
			for _, r := range p.Execute(st, session.Place{}) {
				if r.Error != nil {
					last = r.Error
				} else if errors.Is(r.Error, c.want) {
					t.Errorf("%s has succeeded, but matches %v", r.Statement, c.want)
				}
			}
		}
		if !errors.Is(last, c.want) || errors.Is(last, engine.ErrCorrupt) {
			t.Errorf("%s: got %v, want only %v", strings.TrimPrefix(c.script, table), last, c.want)
		}
	}
}
