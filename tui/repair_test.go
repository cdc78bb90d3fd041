package tui

import (
	"strings"
	"testing"
)

// On the smallest screen, the symptom of an error is cut before its repair is.
func TestRepairIsReadable(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ faults, statement, repair string }{
		{"PARTITION n2; BEGIN", "INCR mia", "Run HEAL first."},
		{"PARTITION n2; KILL n2; DISK n2 FAIL", "PUT mia 1", "DISK n2 OK; HEAL; RECOVER n2 settles the outcome."},
		{"CLUSTER REPLICAS 3; KILL n2 n3; DISK n2 FAIL; DISK n3 FAIL", "GET mia", "Run DISK n2 OK; RECOVER n2 first."},
		{"PARTITION n2; SAGA s TIMEOUT 90s", "DO INCR mia", "waits for HEAL"},
		{"DISK n1 FAIL", "KILL n1", "tab types DISK n1 OK; RECOVER n1"},
		{"PUT mia 1; SPLIT m; KILL n2; CORRUPT n2 2; RECOVER n2", "GET mia", "and no retry helps."},
	} {
		screen := newHarness(t, "", 80, 24).enter(test.faults, test.statement).screen()
		if !strings.Contains(strings.Join(strings.Fields(screen), " "), test.repair) {
			t.Errorf("after %s, the screen lacks %q:\n%s", test.faults, test.repair, screen)
		}
	}
}
