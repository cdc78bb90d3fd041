package drive

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	_ "conclave/engine/enginetest/steady"
	"conclave/repl/compare"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

func loadScript(t testing.TB, path string) (*Script, []lang.Statement) {
	t.Helper()
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	script, errs := Parse(filepath.Base(path), src)
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	return script, script.stmts
}

func newSessions(t testing.TB) *session.Sessions {
	t.Helper()
	s, err := session.New(session.Config{
		WriteFile: func(string, []byte) error { return nil },
		Lessons:   os.DirFS("../../../scripts"), Compare: compare.Scripts,
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runPlain runs a script as `conclave FILE` does, without a driver.
func runPlain(t testing.TB, path string) *session.Sessions {
	script, stmts := loadScript(t, path)
	s := newSessions(t)
	s.SetPolicy(session.Stop)
	for _, st := range stmts {
		s.Execute(st, script.place())
	}
	if f := s.Failures(); len(f) > 0 {
		t.Fatalf("%s fails without the driver: %+v", path, f[0])
	}
	return s
}

func lessonPaths(t testing.TB) []string {
	paths, _ := filepath.Glob("../../../scripts/*.kv")
	paths = slices.DeleteFunc(paths, func(path string) bool {
		src, _ := os.ReadFile(path)
		// These sessions have no model checker.
		return strings.Contains(string(src), "EXPLORE ")
	})
	if len(paths) == 0 {
		t.Fatal("no lessons")
	}
	return paths
}

// checkSameTrace checks that two runs have the same trace, virtual time and journal.
func checkSameTrace(t *testing.T, got, want *session.Sessions) {
	t.Helper()
	a, b := got.Cluster().Trace(0), want.Cluster().Trace(0)
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			t.Fatalf("trace event %d is\n  %+v, but without the driver\n  %+v", i+1, a[i], b[i])
		}
	}
	if len(a) != len(b) {
		t.Fatalf("%d trace events, but %d without the driver", len(a), len(b))
	}
	if a, b := got.Cluster().Now(), want.Cluster().Now(); a != b {
		t.Fatalf("virtual time is %d, but %d without the driver", a, b)
	}
	checkSameJournal(t, got, want)
}

func checkSameJournal(t *testing.T, got, want *session.Sessions) {
	t.Helper()
	text := func(s *session.Sessions) (all []string) {
		for _, e := range s.Journal() {
			all = append(all, fmt.Sprint(e.Statement.Session, ": ", e.Statement.Canonical()))
		}
		return all
	}
	a, b := text(got), text(want)
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			t.Fatalf("the journal continues with %q, but without the driver with %q", a[i:], b[i:])
		}
	}
}

var testLimits = Room{Rows: 20, Script: 100}

// checkFinished checks that the script has ended without failing.
func checkFinished(t *testing.T, d *Driver) {
	t.Helper()
	if f := d.Failed(); f != nil {
		t.Fatalf("the script failed: %+v", *f)
	}
	if !d.Ended() {
		t.Fatal("the script has not ended")
	}
}

// TestSteppingScriptsKeepsTrace steps through the protocol test scripts, which cover every crash
// point and slow networks and disks.
func TestSteppingScriptsKeepsTrace(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	paths, _ := filepath.Glob("../../../engine/testdata/*/*.kv")
	more, _ := filepath.Glob("../../../repl/session/testdata/*/*.kv")
	tested := 0
	for _, path := range testsize.EveryNth(t, append(paths, more...), 5) {
		src, _ := os.ReadFile(path)
		script, errs := Parse(filepath.Base(path), src)
		if len(errs) > 0 {
			// The script is a test of syntax errors.
			continue
		}
		script.Dir = filepath.Dir(path)
		plain := newSessions(t)
		plain.SetPolicy(session.Stop)
		for _, st := range script.stmts {
			plain.Execute(st, script.place())
		}
		if len(plain.Failures())+len(plain.Pending()) > 0 || plain.Quit() {
			// The script needs other options or files.
			continue
		}
		tested++
		t.Run(filepath.Base(path), func(t *testing.T) {
			d := New(newSessions(t), script)
			for steps := 0; !d.Ended() && d.Failed() == nil; steps++ {
				d.Step()
				if steps > 20_000 {
					t.Fatalf("the script does not end; next %d, active: %+v", d.nextStmt, d.active)
				}
			}
			checkFinished(t, d)
			checkSameTrace(t, d.Sessions(), plain)
		})
	}
	if tested < testsize.PickExhaustive(10, 50) {
		t.Errorf("only %d scripts were tested", tested)
	}
}

// The pictures of a scene must not depend on the scenes that were built before it.
func TestCachedPicturesAreCurrent(t *testing.T) {
	t.Parallel()
	skew := filepath.Join(t.TempDir(), "skew.kv")
	const lines = "MSET a 1 b 1\nx: BEGIN\ny: BEGIN\nx: GET a\ny: GET b\ny: PUT a 0\nx: PUT b 0\n" +
		"y: COMMIT\nx: COMMIT\nTIMELINE T2\nDIAGRAM T3\nTIMELINE\n"
	if err := os.WriteFile(skew, []byte(lines), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, path := range append(testsize.EveryNth(t, lessonPaths(t), testsize.Pick(20, 10)), skew) {
		script, _ := loadScript(t, path)
		d := New(newSessions(t), script)
		for step := 1; !d.Ended() && d.Failed() == nil; step++ {
			d.Next()
			cached := d.Scene(testLimits)
			d.cache.derived = derivedData{}
			fresh := d.Scene(testLimits)
			if !reflect.DeepEqual(cached.Timeline, fresh.Timeline) ||
				!reflect.DeepEqual(cached.Diagram, fresh.Diagram) {
				t.Fatalf("%s, step %d: a picture is stale", path, step)
			}
		}
	}
}

func TestLessonByBeatsKeepsTrace(t *testing.T) {
	for _, path := range testsize.Sample(t, lessonPaths(t), 3) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, _ := loadScript(t, path)
			d := New(newSessions(t), script)
			for !d.Ended() && d.Failed() == nil {
				d.Next()
				d.Scene(testLimits)
			}
			checkFinished(t, d)
			checkSameTrace(t, d.Sessions(), runPlain(t, path))
		})
	}
}

func TestLessonByEventsKeepsTrace(t *testing.T) {
	t.Parallel()
	for _, path := range testsize.EveryNth(t, lessonPaths(t), testsize.Pick(15, 5)) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, _ := loadScript(t, path)
			d := New(newSessions(t), script)
			steps := 0
			for ; !d.Ended() && d.Failed() == nil; steps++ {
				d.Step()
				d.Scene(testLimits)
				if steps > 5000 {
					t.Fatalf("the script does not end; active: %+v", d.active)
				}
			}
			t.Logf("%d key presses", steps)
			checkFinished(t, d)
			checkSameTrace(t, d.Sessions(), runPlain(t, path))
		})
	}
}
