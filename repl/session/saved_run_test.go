package session

import (
	"strings"
	"testing"
)

const differingRun = savedHeader + "GET a => 1\nPUT later work => OK\n"

func TestDifferingReplayChangesNothingOutside(t *testing.T) {
	for _, script := range []string{
		differingRun + "SAVE out.kv",
		differingRun + "SAVE HISTORY out.json",
		differingRun + "BACKUP out",
		differingRun + "DIAGRAM TO out.svg",
		differingRun + "TIMELINE TO out.svg",
		differingRun + "SCHEDULE r1(A) TO out.svg",
		differingRun + "LOAD update FOR 1s TO out.svg",
		differingRun + "SOURCE saves.kv",
		differingRun + "BEGIN; ENLIST a op; COMMIT",
		savedHeader + "COMMIT\nSAVE out.kv",
		savedHeader + "BEGIN; ENLIST a op; GET a => 1; COMMIT",
		savedHeader + "BEGIN; AFTER 1s ENLIST a op; GET a => 1; ADVANCE 2s; COMMIT",
	} {
		disk := files{"old.kv": script + "\nPUT last 1", "saves.kv": "SAVE out.kv"}
		coordinator := new(fakeCoordinator)
		s := newOnEngine(t, Config{
			Policy: Stop, ReadFile: disk.read, WriteFile: disk.write,
			NewCoordinator: func(bool) Coordinator { return coordinator },
		})
		exec(t, s, "SOURCE old.kv")
		report := strings.Join(s.Tooling().ScriptReport().Describe(false), " ")
		hasStopped := strings.HasPrefix(report, "not all of old.kv ran, and 1 result differs")
		if !hasStopped || len(disk) != 2 || coordinator.log != nil {
			t.Errorf("%s\nreport %q, %d files, calls %v", script, report, len(disk), coordinator.log)
		}
	}
}

func TestDifferenceReportMentionsQuit(t *testing.T) {
	disk := files{"old.kv": differingRun + "QUIT\nPUT last 1"}
	s := newOnEngine(t, Config{Policy: Stop, ReadFile: disk.read})
	exec(t, s, "SOURCE old.kv")
	if report := strings.Join(s.Tooling().ScriptReport().Describe(false), " "); !strings.Contains(report, "up to its QUIT ran") {
		t.Errorf("the report is %q", report)
	}
}

func TestSaveCountsBusyStatements(t *testing.T) {
	s := newOnEngine(t, Config{WriteFile: files{}.write})
	exec(t, s, "a: BEGIN; LOCK k\nb: BEGIN; LOCK k\nb: PUT k 1\nb: COMMIT")
	if notes := strings.Join(exec(t, s, "SAVE new.kv")[0].Notes, " "); !strings.Contains(notes, "leaves out 2 statements") {
		t.Errorf("the notes are %q", notes)
	}
}

func TestSourceOfDifferingRunAtPrompt(t *testing.T) {
	for _, c := range []struct{ rule, script, want string }{
		{"it runs to its end", differingRun, "every statement of old.kv ran, but 1 result differs, in line 2."},
		{"the open error of another session counts, and can be the first",
			savedHeader + "b: COMMIT\nGET a => 1\nPUT later work", "2 results differ, first in line 2."},
		{"a failed wait and its expectation are one result",
			savedHeader + "b: BEGIN; LOCK a\nc: BEGIN; LOCK a => WAITING\nb: PUT a 1; COMMIT\nc: EXPECT NIL\nPUT later work",
			"1 result differs, in line 5."},
		{"a saved run goes on after another", savedHeader + "SOURCE saved.kv\nPUT later work",
			"every statement of old.kv ran, but 1 result differs, in line 2 of saved.kv."},
		{"a file without the header stops it", differingRun + "SOURCE plain.kv\nDELETE later", "not all of old.kv ran"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			disk := files{"old.kv": c.script, "saved.kv": savedHeader + "GET a => 1", "plain.kv": "GET a => 1"}
			s := newOnEngine(t, Config{ReadFile: disk.read, WriteFile: disk.write})
			results := exec(t, s, "SOURCE old.kv")
			source := results[len(results)-1]
			if source.Error == nil || !strings.Contains(strings.Join(source.Notes, " "), c.want) {
				t.Errorf("error %v, notes %q, want %q", source.Error, source.Notes, c.want)
			}
			for _, r := range exec(t, s, "SAVE new.kv; SOURCE new.kv => OK; GET later => work") {
				if r.Error != nil && r.File != "new.kv" {
					t.Errorf("%s: %v", r.Statement, r.Error)
				}
			}
		})
	}
}
