package drive

import (
	"strings"
	"testing"
	"time"
)

// A SAVE may be typed at any step of the line or the clock. Unless the user has paused there, the file ends where
// the screen does.
func TestSaveWhilePlayingHasTheEnding(t *testing.T) {
	for numSteps, isPlaying := 0, true; isPlaying; numSteps += 5 {
		r := newRehearsal(t)
		startLine(t, r.Driver, "MSET bob 1 joe 2 zoe 3")
		startLine(t, r.Driver, "PARTITION n3")
		for i := 0; i < numSteps && r.UnderWay(); i++ {
			r.Player().Step()
		}
		isPlaying = r.UnderWay()
		r.Player().Enter(Line{Stmts: mustParse(t, "SAVE talk.kv").stmts})
		for r.UnderWay() {
			r.Player().Step()
		}
		replay, _ := present(t, r.saved)
		if got, want := replay.sess.Cluster().Now(), r.sess.Cluster().Now(); got != want {
			t.Errorf("saved after %d steps, the run ends at %s, not at %s", numSteps, time.Duration(got), time.Duration(want))
		}
	}
}

func TestTypedCaptionFollowsTheRun(t *testing.T) {
	d := New(newSessions(t), nil)
	for _, c := range []struct{ line, want string }{
		{"PUT joe 1", ""},
		{"SAY First", "First"},
		{"PUT bob 1", "First"},
		{"SAY Second", "Second"},
		{"BACK 9", "Second"},
		{"BACK", "First"},
		{"RESET", ""},
		{"BACK", "First"},
		{"BACK", ""},
	} {
		playLine(t, d, c.line)
		checkSame(t, "the caption after "+c.line, strings.Join(d.Scene(Room{}).Caption, " "), c.want)
	}
}

func TestRevisitWarnsOfLaterNarration(t *testing.T) {
	for _, line := range []string{"SAY One.", "PAUSE", `ASK "Why?" ANSWER yes`} {
		d := New(newSessions(t), nil)
		playLine(t, d, "MSET joe 1 zoe 2")
		playLine(t, d, line)
		if _, err := d.Player().StepBack(); err != nil {
			t.Fatal(err)
		}
		const want = "a change here undoes 1 later statement"
		checkSame(t, line, d.Player().Status().Warning, want)
		startLine(t, d, "SAY Here.")
		checkSame(t, line+", and a SAY in the revisit", d.Player().Status().Warning, want)
	}
}

func TestTypedAskAndPauseAreConfirmed(t *testing.T) {
	for _, line := range []string{`ASK "Will T1 commit?" CHOICES yes | no ANSWER yes`, "PAUSE"} {
		r := newRehearsal(t)
		playLine(t, r.Driver, line)
		keyword := strings.Fields(line)[0]
		if notice := r.action.notice; !strings.HasPrefix(notice, keyword+" is for scripts: SAVE writes it") {
			t.Errorf("%s has the notice %q", line, notice)
		}
		if saved, _ := r.save(); !strings.Contains(saved, "\n"+keyword) {
			t.Errorf("after %s, SAVE wrote\n%s", line, saved)
		}
	}
}
