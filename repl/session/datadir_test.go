package session

import (
	"os"
	"strings"
	"testing"

	"conclave/util/testutil/rulefile"
)

// The cases have the form of TestRules, and run on the folder "data". The line "<open> folder" or
// "<open> <memory>" starts the next run. Its output is the sentence about the recovered data.
func TestRulesOnDataFolder(t *testing.T) {
	markers := append([]string{"<open>"}, ruleMarkers...)
	rulefile.Each(t, "testdata/rules/stores/folder.txt", markers, func(t *testing.T, rule rulefile.Rule) {
		t.Chdir(t.TempDir())
		disk := files{}
		run := func(dir string, lines []rulefile.Line) {
			s := newOnEngine(t, Config{Dir: strings.TrimPrefix(dir, "<memory>"), Policy: KeepGoing, ReadFile: disk.read})
			checkLines(t, s, disk, lines)
			s.End()
		}
		dir, start := "data", 0
		for i, line := range rule.Lines {
			if line.Marker == "<open>" {
				run(dir, rule.Lines[start:i])
				dir, start = line.Text, i+1
			}
		}
		run(dir, rule.Lines[start:])
	})
}

func TestLargeFolderTurnsOnGC(t *testing.T) {
	dir := t.TempDir()
	wait := strings.Repeat("NODES; ", gcCheckInterval)
	grow := strings.Repeat("PUT big "+strings.Repeat("x", gcThreshold/2)+"; ", 2)
	const isOn = "SHOW gc => value=on; PUT z 1; PUT z 2; VERSIONS z => ROWS 1; "
	const isOff = "SHOW gc => value=off; "
	for _, run := range []struct{ dir, script string }{
		{dir, "SET gc off; SET sync 0s; " + grow + wait + isOff},
		{dir, isOn + "SET gc off; " + wait + isOff},
		{t.TempDir(), "SET sync 0s; " + wait + isOff + grow + wait + isOn},
	} {
		s := newOnEngine(t, Config{Dir: run.dir, Policy: KeepGoing})
		exec(t, s, run.script)
		s.End()
		if s.Failures() != nil {
			t.Errorf("%.40s: %v", run.script, s.Failures())
		}
	}
}

func TestProvisionalFolderStaysNew(t *testing.T) {
	dir := t.TempDir()
	for range 2 {
		s, err := New(Config{Dir: dir, Tooling: ToolingConfig{IsProvisional: true}})
		if err != nil {
			t.Fatal(err)
		}
		mustPass(t, s, "INCR a => 1")
		if s.Return(s.Mark()) == nil || s.Tooling().CanReturn() || s.Tooling().HasUnsavedWork() {
			t.Error("the work in a folder can be undone, or counts as unsaved")
		}
		s.End()
	}
}

func TestSaveBacksUpOtherWork(t *testing.T) {
	t.Chdir(t.TempDir())
	var backups []string
	s := newOnEngine(t, Config{BackedUp: func(path string) { backups = append(backups, path) }})
	mustPass(t, s, "PUT mine 1; SAVE f.kv; PUT mine 2; SAVE f.kv; EXERCISE 1; SAVE f.kv")
	if len(backups) != 1 {
		t.Fatalf("the backups are %q, want one of the work before the exercise", backups)
	}
	if text, err := os.ReadFile(backups[0]); !strings.Contains(string(text), "PUT mine 2") {
		t.Errorf("the backup has %q, %v", text, err)
	}
}
