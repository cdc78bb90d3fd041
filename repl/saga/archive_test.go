package saga_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// steps returns a line of n DO statements that each add 1 to the key named "n", followed by SAGAS.
func steps(n int) string { return strings.Repeat("DO INCR n UNDO INCR n -1; ", n) + "SAGAS" }

func TestLongSagaStoresLinearSize(t *testing.T) {
	const n = 300
	r := start(t, 1)
	r.exec("SAGA s")
	for i := range n {
		r.exec(fmt.Sprintf("DO PUT k%d 1 UNDO PUT k%d %0100d => OK", i, i, i))
	}
	if v := r.Sagas()[0]; len(v.Steps) != n || v.Standing != n || v.Steps[7].Label != "k7" {
		t.Fatalf("the view has %d steps, %d standing", len(v.Steps), v.Standing)
	}
	message := r.exec("bob: SAGA s => 300; SAGA CANCEL => ROLLEDBACK")[2].Told[0]
	if !strings.Contains(message, "step 300 (k299), step 299 (k298)") {
		t.Errorf("SAGA CANCEL says: %s", message)
	}
	r.exec(fmt.Sprintf(`GET k0 => "%0100d"; GET k299 => "%0100d"; CHECK => CHECK PASS`, 0, 299))
	size := 0
	for _, v := range r.Cluster().VersionViews("") {
		size += len(v.Value)
	}
	if size > 1000*n {
		t.Errorf("the versions take %d bytes a step", size/n)
	}
	r.exec("bob: SAGA s => 0; " + steps(40) + "; SAGA CANCEL; GET n => 0; GET k0 => OK")
}

// A record that lists all its steps, however many, must open and finish.
func TestRecordWithoutArchive(t *testing.T) {
	for _, c := range []struct{ header, run string }{
		{"open", "SAGA s => 100; " + steps(1) + "; SAGA END => COMMITTED; GET n => 101"},
		{"open", "SAGA s => 100; SAGA CANCEL => ROLLEDBACK; GET n => 0"},
		{"undoing", "SAGA s; SAGAS => state=undone; GET n => 0"},
		{"stuck", "SAGA s; SAGAS => state=undone; GET n => 0"},
		{"done", "SAGA s => 0; " + steps(1) + "; SAGA CANCEL; GET n => 100"},
	} {
		record := c.header + " owner=ann turn=1 steps=100"
		for i := range 100 {
			record += fmt.Sprintf("\n1.%d n UNDO CPUT n %d %d", i+1, i+1, i)
		}
		start(t, 1).exec("PUT n 100; PUT saga/s " + lang.Quote(record) + "; " + c.run)
	}
}

func TestArchivedSteps(t *testing.T) {
	long := strings.Repeat("x", lang.MaxKey-len("saga/"))
	start(t, 1).exec("SAGA " + long + "; " + steps(40) + "; SAGA CANCEL => ROLLEDBACK; GET n => 0")
	start(t, 1).exec("SAGA s; " + steps(32) + "; SCAN PREFIX saga/s/ => EMPTY")
	start(t, 1).exec("SAGA s; DO PUT mail 1; " + steps(40) +
		"; SAGA CANCEL => ERROR STUCK; GET n => 40")
	start(t, 1).exec("SAGA s; " + steps(40) + "; DELETE saga/s/steps/3; " +
		"SAGA CANCEL => ERROR CONDITION_FAILED; GET n => 3")

	r := start(t, 1)
	r.exec("SAGA s; DO PUT a 1 UNDO CPUT a 2 3; " + steps(40) + "; SAGA CANCEL => ERROR STUCK")
	if why := r.exec("WHY s")[0].Text; !strings.Contains(why, "CPUT a 2 3 failed") {
		t.Errorf("WHY says: %s", why)
	}
	r.exec("PUT a 2; SAGA s; GET a => 3; GET n => 0")
}

// A long saga, too, learns from its record that a step without a reply has committed.
func TestLongSagaWithLostReply(t *testing.T) {
	r := start(t, 1)
	r.exec("ann: SAGA s; " + steps(40))
	r.exec("USE ann ON n2; USE main; KILL n2 AT decision.logged; " +
		"ann: DO INCR bob UNDO INCR bob -1 => WAITING")
	r.exec("RECOVER n2; AWAIT ann; ann: EXPECT OK; ann: SAGA CANCEL; GET bob => 0; GET n => 0")
}
