package drive

import (
	"path/filepath"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

// Every lesson runs to its end without failing after the user kills a node, whether it is run by
// groups or by events.
func TestLessonsSurviveIntervention(t *testing.T) {
	for i, path := range testsize.Sample(t, lessonPaths(t), 5) {
		for at := 4 + i%5; at < 100; at += 31 {
			for _, advance := range []func(*Driver) bool{(*Driver).Next, (*Driver).Step} {
				script, _ := loadScript(t, path)
				d := New(newSessions(t), script)
				for range at {
					advance(d)
				}
				kills := []string{"KILL n1", "KILL n3 AT votes.in", "KILL n2"}
				kill, _ := lang.ParseLine(kills[at%3], 1)
				d.Enter(kill)
				for n := 0; !d.Ended(); n++ {
					if !advance(d) || n > 20_000 {
						t.Fatalf("%s, killed at step %d, is stuck at statement %d of %d: %+v",
							filepath.Base(path), at, d.nextStmt, len(script.stmts), d.failed)
					}
				}
				if d.Failed() != nil {
					t.Errorf("%s, killed at step %d, failed: %+v",
						filepath.Base(path), at, d.Failed())
				}
			}
		}
	}
}
