package drive

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/tooling"
	"conclave/repl/session"
)

// After these statements, PUT zoe 1 starts elections that never end.
const fastClock = "CLUSTER REPLICAS 3; SET sync 50ms; CLOCK n1 RATE 1000%; KILL n2; PUT bob 1; " +
	"PUT mia 1 => ERROR UNAVAILABLE"

func newImpatientDriver(t *testing.T) *Driver {
	config := session.Config{Tooling: session.ToolingConfig{Tuning: tooling.Tuning{StallEvents: 5000}}}
	s, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	return New(s, nil)
}

// stepToEnd calls step until the active statement has ended.
func stepToEnd(t *testing.T, d *Driver, step func()) {
	t.Helper()
	for numSteps := 0; d.UnderWay(); numSteps++ {
		if numSteps > 2*maxClockSteps {
			t.Fatal("the statement does not end")
		}
		step()
	}
}

func TestTypedLineEndsDuringEndlessElections(t *testing.T) {
	d := newImpatientDriver(t)
	enter(t, d, fastClock)
	d.Player().HoldClock(true)
	startLine(t, d, "PUT zoe 1")
	stepToEnd(t, d, d.Player().Step)
	last := lastOf(d.TakeResults())
	if text := fmt.Sprint(last.Error, last.Notes); !strings.Contains(text, "cannot keep a leader") {
		t.Errorf("the result is %s", text)
	}
}

func TestSteppedScriptEndsDuringEndlessElections(t *testing.T) {
	d := newImpatientDriver(t)
	enter(t, d, fastClock)
	d.Load(mustParse(t, "PUT zoe 1 => ERROR UNAVAILABLE\n"))
	d.Step()
	if !d.UnderWay() {
		t.Fatal("the statement does not run event by event")
	}
	stepToEnd(t, d, func() { d.Step() })
	want := d.sess.Cluster().Counters()
	enter(t, d, "PUT bob 2; BACK")
	checkSame(t, "the counters after a replay", fmt.Sprint(d.sess.Cluster().Counters()), fmt.Sprint(want))
}
