package drive

import (
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// With a data folder, going back is refused and changes nothing.
func TestBackIsRefusedWithDataDir(t *testing.T) {
	sess, err := session.New(session.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer sess.End()
	d := New(sess, nil)
	d.pushUndoAtStepStart()
	d.execute(lang.Statement{Node: lang.Put{Key: "a", Value: "1"}}, standaloneStmt)
	before := fingerprint(d)
	if _, err := d.Back(); err == nil || !strings.HasPrefix(err.Error(), "UNSUPPORTED") {
		t.Errorf("Back returned %v", err)
	}
	checkSame(t, "after Back", fingerprint(d), before)
}
