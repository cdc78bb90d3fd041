package compare_test

import (
	"strings"
	"testing"

	"conclave/engine/safety"
	"conclave/repl/compare"
)

// Two-phase commit forces PREPARED and COMMITTED on each of the two participants, and COMMIT on the coordinator.
func TestForcedWritesWithoutEachRule(t *testing.T) {
	numForced := map[string]string{"forced-prepare": "3", "forced-decision": "4", "forced-commit": "3"}
	for _, rule := range safety.Names() {
		want, isUnforced := numForced[rule]
		if !isUnforced {
			want = "5"
		}
		rows, notes := runCompare(t, transfer+"a: COMMIT", "two-phase", "without-"+rule)
		if !strings.Contains(rows[1], " 0s, 8, "+want+", ") || !strings.Contains(notes, "8 and "+want+" under without-") == isUnforced {
			t.Errorf("want %s forced writes in %s\n%s", want, rows[1], notes)
		}
	}
}

func TestNotesOnMissingRules(t *testing.T) {
	rows, notes := runCompare(t, transfer+"KILL n2 AT vote.sent; a: COMMIT; RECOVER n2",
		"two-phase", "without-forced-prepare", "without-forced-decision", "without-read-quorum")
	if !strings.Contains(rows[0], "pass") || !strings.Contains(rows[1], "atomicity") {
		t.Errorf("the rows are %q", rows)
	}
	for _, want := range []string{
		"The pass of without-forced-decision is no proof of safety",
		"In the row without-read-quorum, SET without read-quorum has no effect here: it needs CLUSTER REPLICAS 3.",
	} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s", want, notes)
		}
	}
}

func TestCrashTableWithoutARule(t *testing.T) {
	names := "two-phase without-wait-before-commit without-wait-before-abort without-forced-decision"
	table := compare.Crashes(strings.Fields(names), 1)
	rows, legend := table.Rows()
	got := strings.Join(rows.Tuples(), "\n") + legend + table.SVG()
	for _, want := range []string{
		`("prepare.sent 2", blocked, committed, aborted, blocked)`,
		`(client.told, blocked, committed, "lost commit", "lost commit")`,
		"Lost commit: n1 has committed",
		`fill="#b91c1c">lost commit<`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %s in\n%s", want, got)
		}
	}
}
