package drive

import (
	"strings"
	"testing"
)

func TestTimelineSurvivesALongWait(t *testing.T) {
	t.Parallel()
	d := New(newSessions(t), nil)
	enter(t, d, "a: BEGIN; LOCK k; b: BEGIN ON n2; LOCK z; LOCK k")
	enter(t, d, "c: BEGIN; LOCK z")
	enter(t, d, "x: TIMELINE")
	want := d.Scene(Room{Rows: 4}).Timeline
	// The trace also drops repeated events once it is full.
	for c := d.sess.Cluster(); c.TraceTotal() < 4*timelineEvents; {
		enter(t, d, "x: ADVANCE 5s; TIMELINE")
		got := d.Scene(Room{Rows: 4}).Timeline
		if len(got.Actors) != 3 || len(got.Rows) != len(want.Rows) || got.Notes != nil {
			t.Fatalf("after %d events:\n%+v\nwant\n%+v", c.TraceTotal(), got, want)
		}
	}
}

func TestTimelineSaysThatTheTraceHasLostAStart(t *testing.T) {
	t.Parallel()
	d := New(newSessions(t), nil)
	enter(t, d, "SET trace 1000; a: BEGIN; LOCK k")
	enter(t, d, "b: "+strings.Repeat("PUT z 1; ", 200)+"TIMELINE")
	notes := strings.Join(d.Scene(Room{Rows: 4}).Timeline.Notes, " ")
	if want := "The trace does not have the start of T1."; !strings.Contains(notes, want) {
		t.Errorf("the notes are %q, want %q", notes, want)
	}
}
