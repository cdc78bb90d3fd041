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
		"offset was down":    {when + "; WHEN s OFF; KILL n3; " + when + "; PUT o/0 1; RECOVER n3; KILL s", "31"},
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
	checkRule(t, s, nil, "KILL n3; AUTO OFF; "+plainCounter)
	if notes := strings.Join(s.End().Notes, "\n"); !strings.Contains(notes, "s has not started") {
		t.Errorf("the notes are %q", notes)
	}
}

// A WHEN that succeeds without an offset would lose the changes up to the exit. The saved run replays in memory,
// with the same results and the same numbers of transactions.
func TestWhenInFolder(t *testing.T) {
	const (
		when    = "WHEN s PREFIX a/ DO INCR b {value}"
		fromNow = "WHEN s PREFIX a/ FROM NOW DO INCR b {value}"
		ended   = when + "; WHEN s OFF; "
		waits   = " => OK; WHENS => ROWS 1"
		fails   = " => UNAVAILABLE; WHENS => ROWS 0"
	)
	for _, script := range []string{
		"KILL n3; " + when + fails + "; RECOVER n3; " + when + "; PUT a/1 30; GET b => 30",
		"KILL n3; " + fromNow + fails,
		"PARTITION n1 n2 | n3; " + when + fails,
		ended + "DELETE when/s; KILL n3; " + when + fails,
		ended + "KILL n3; " + when + waits + "; PUT a/1 30; RECOVER n3; GET b => 30",
		ended + "KILL n3; " + fromNow + waits,
		"KILL n3; AUTO OFF; " + when + waits,
		"AUTO OFF; " + when + waits + "; AUTO ON; RUN",
		ended + when + "; PUT a/1 1",
		fromNow + "; PUT c 1; PUT c 2; BEGIN AS OF 4; GET c => 1",
		"AFTER 1s " + when + "\nADVANCE 2s; PUT a/1 30; GET b => 30",
	} {
		disk := files{}
		s := newOnEngine(t, Config{Policy: KeepGoing, Dir: t.TempDir(), WriteFile: disk.write})
		checkRule(t, s, disk, script+"\nSAVE run.kv\n- does not repeat")
		replay := newOnEngine(t, Config{Policy: KeepGoing})
		exec(t, replay, disk["run.kv"])
		if got, want := progressOf(replay.cluster), progressOf(s.cluster); got != want {
			t.Errorf("the replay ends at %+v, want %+v:\n%s", got, want, disk["run.kv"])
		}
		s.End()
	}
}

func TestWhenWaitsForRecoveredOffset(t *testing.T) {
	config := Config{Policy: KeepGoing, Dir: t.TempDir()}
	first := newOnEngine(t, config)
	checkRule(t, first, nil, "WHEN s PREFIX a/ DO INCR b {value}")
	first.End()
	s := newOnEngine(t, config)
	defer s.End()
	checkRule(t, s, nil, "KILL n3; WHEN s PREFIX a/ DO INCR b {value}; PUT a/1 30; RECOVER n3; GET b => 30")
}
