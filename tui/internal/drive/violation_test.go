package drive

import "testing"

// A statement that is played event by event gets its result before the service has run.
func TestPlayedStatementReturnsViolationOfService(t *testing.T) {
	script, errs := Parse("t.kv", []byte(
		"INVARIANT m SUM KEYS a = 0\nWHEN w PREFIX o DO INCR a\nPUT o 1 => ERROR INVARIANT\nGET o => OK\n"))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	d := New(newSessions(t), script)
	for !d.Ended() && d.Failed() == nil {
		d.Step()
	}
	checkFinished(t, d)
}
