package console

import (
	"strings"
	"testing"

	"conclave/internal/engineapi/enginehook"
	"conclave/internal/testutil/testsize"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// With such a short timeout, the hour takes many millions of events, which a script would run.
func TestLongDelayDoesNotHoldServer(t *testing.T) {
	testsize.NeedFull(t)
	started, err := New(session.Config{}).Start()
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*console)
	const maxEvents = 4_000_000
	for _, line := range []string{"CLUSTER REPLICAS 3", "SET election 1ms", "DELAY n1 n3 1h", "PUT zoe 1", "ADVANCE 1ms"} {
		statements, err := lang.ParseLine(line, 1)
		if err != nil {
			t.Fatal(err)
		}
		c.Cluster().StopAt(maxEvents, maxEvents)
		var notes []string
		for _, r := range c.sessions.Execute(statements[0], session.Place{File: "-"}) {
			notes = append(notes, r.Notes...)
		}
		enginehook.Engine.SettleAll(c.Cluster())
		if c.Cluster().EventCount() >= maxEvents {
			t.Fatalf("%s has not returned within %d events: %s", line, maxEvents, strings.Join(notes, ". "))
		}
	}
	if c.Cluster().EventCount() < 1_000_000 {
		t.Errorf("the cluster has not stalled: it has run %d events", c.Cluster().EventCount())
	}
}
