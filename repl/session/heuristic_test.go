package session

import (
	"fmt"
	"strings"
	"testing"
)

// STATUS, WHY and WAL must report the real decision, and where a heuristic one contradicts it.
func TestHeuristicOutcomes(t *testing.T) {
	const (
		transfer  = "BEGIN ON n3; PUT bob 3; PUT joe 9; "
		decided   = transfer + "KILL n3 AT decision.logged; COMMIT; "
		undecided = transfer + "KILL n3 AT votes.in; COMMIT; "
		lost      = "aborted it on n1, so any writes there are lost"
	)
	const whyLost = "T1 committed, but its writes on n1 are lost, because an operator aborted it there."
	for _, c := range []struct{ run, outcome, says, why, wal string }{
		{decided + "RESOLVE T1 ABORT ON n1", "indoubt", "aborted it on n1", whyLost, ""},
		{decided + "RESOLVE T1 ABORT ON n1; RECOVER n3", "committed", lost, whyLost, "T1 stays aborted"},
		{decided + "RESOLVE T1 ABORT ON n1; RECOVER n3; CHECKPOINT", "committed", lost, whyLost, ""},
		{decided + "RESOLVE T1 ABORT ON n1; RECOVER n3; SET trace 1000" + strings.Repeat("; GET zoe", 200), "committed", lost, lost, "T1 stays aborted"},
		{decided + "RESOLVE T1 COMMIT ON n1; RECOVER n3", "committed", "committed it on n1",
			"An operator committed T1 on n1", ""},
		{undecided + "RESOLVE T1 COMMIT ON n1", "indoubt", "committed it on n1", "An operator committed T1 on n1", ""},
		{undecided + "RESOLVE T1 COMMIT ON n1; RESOLVE T1 ABORT ON n2", "indoubt",
			"committed it on n1, and another aborted it on n2", "T1 committed on n1 but aborted on n2", ""},
		{undecided + "RESOLVE T1 COMMIT ON n1; RECOVER n3", "aborted",
			"committed it on n1, so any writes there remain", "T1 aborted on n2, but its writes remain on n1", ""},
		{"CLUSTER REPLICAS 3; " + decided + "RESOLVE T1 ABORT ON n2; RECOVER n3", "committed",
			"aborted it on r2, so any writes there are lost", "its writes on n2 are lost", "T1 stays aborted"},
	} {
		s, err := New(Config{})
		if err != nil {
			t.Fatal(err)
		}
		exec(t, s, c.run)
		status, why, wal := exec(t, s, "STATUS T1")[0], exec(t, s, "WHY T1")[0].Text, exec(t, s, "WAL")[0]
		if status.Outcome != c.outcome || !strings.Contains(strings.Join(status.Notes, " "), c.says) {
			t.Errorf("%s: STATUS is %s, %q", c.run, status.Outcome, status.Notes)
		}
		if !strings.Contains(why, c.why) || strings.Contains(why, "changed nothing") {
			t.Errorf("%s: WHY says %q", c.run, why)
		}
		notes, _, _ := strings.Cut(strings.Join(wal.Notes, " "), "a checkpoint has replaced the log")
		if !strings.Contains(notes, c.wal) || c.wal == "" && notes != "" {
			t.Errorf("%s: WAL notes %q", c.run, notes)
		}
	}
}

// The real commit moves the versions of a heuristic commit above an open snapshot, which then needs
// the versions before them (G1, D7).
func TestGCKeepsTheVersionBeforeAHeuristicCommit(t *testing.T) {
	const script = `CLUSTER NODES 3 REPLICAS %d; SET gc on; PUT k 0
BEGIN; PUT a 1; %s; PREPARE p
RESOLVE T2 COMMIT ON n2
%s; ADVANCE 5s
PUT l 1; PUT l 2
r: BEGIN
COMMIT PREPARED p; ADVANCE 5s
r: GET k => 0; SCAN k m => k=0 l=2; COMMIT
PUT l 3; PUT l 4; VERSIONS k => ROWS %d`
	const restart = "KILL n2; ADVANCE 2s; RECOVER n2"
	for _, replicas := range []int{1, 3} {
		for numVersions, write := range []string{"DELETE k", "PUT k 1"} {
			for _, event := range []string{
				"PUT l 0", "SPLIT k", "SPLIT m", restart, "PUT l 0; " + restart,
				"CHECKPOINT n2; " + restart, "SPLIT k; CHECKPOINT n2; " + restart,
			} {
				t.Run(fmt.Sprint(replicas, write, event), func(t *testing.T) {
					s := newOnEngine(t, Config{Policy: KeepGoing})
					checkRule(t, s, nil, fmt.Sprintf(script, replicas, write, event, numVersions))
				})
			}
		}
	}
}
