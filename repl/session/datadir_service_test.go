package session

import (
	"os"
	"strings"
	"testing"
)

// A copy of a folder that is in use has what a killed process would leave.
func TestKilledProcessKeepsBacklog(t *testing.T) {
	const (
		when    = "WHEN s PREFIX o/ DO INCR total {value}"
		fromNow = "WHEN s PREFIX o/ FROM NOW DO INCR total {value}"
	)
	for name, c := range map[string]struct{ before, total string }{
		"stopped":            {"PUT o/0 1; " + when + "; KILL s", "30"},
		"ended":              {when + "; WHEN s OFF", "30"},
		"offset was down":    {"KILL n3; " + when + "; PUT o/0 1; RECOVER n3; KILL s", "31"},
		"offset is down":     {when + "; KILL n3", "30"},
		"from now":           {fromNow + "; KILL s", "30"},
		"backlog was waived": {when + "; PUT o/0 1; WHEN s OFF; PUT o/0 100; " + fromNow + "; KILL s", "31"},
	} {
		t.Run(name, func(t *testing.T) {
			used, copied := t.TempDir(), t.TempDir()
			s := newOnEngine(t, Config{Policy: KeepGoing, Dir: used})
			defer s.End()
			checkRule(t, s, nil, c.before+"; PUT o/1 30")
			if err := os.CopyFS(copied, os.DirFS(used)); err != nil {
				t.Fatal(err)
			}
			restarted := newOnEngine(t, Config{Policy: KeepGoing, Dir: copied})
			defer restarted.End()
			checkRule(t, restarted, nil, when+"; GET total => "+c.total)
		})
	}
}

func TestUnstartedServiceIsReported(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing, Dir: t.TempDir()})
	checkRule(t, s, nil, "KILL n3; "+plainCounter)
	if notes := strings.Join(s.End().Notes, "\n"); !strings.Contains(notes, "s has not started") {
		t.Errorf("the notes are %q", notes)
	}
}

// The saved run of a data folder replays in memory, with the same numbers of transactions.
func TestSavedWhenStoresItsOffset(t *testing.T) {
	var saved []byte
	s := newOnEngine(t, Config{Policy: KeepGoing, Dir: t.TempDir(), WriteFile: func(_ string, text []byte) error {
		saved = text
		return nil
	}})
	defer s.End()
	exec(t, s, plainCounter+"; WHEN s OFF; "+plainCounter+"; PUT o/1 1; SAVE run.kv")
	replay := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, replay, string(saved))
	if got, want := progressOf(replay.cluster), progressOf(s.cluster); got != want {
		t.Errorf("the replay ends at %+v, want %+v:\n%s", got, want, saved)
	}
}
