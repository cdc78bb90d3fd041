package diagnosis_test

import (
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagnosis"
)

func TestSplitIsLostIfNoParticipantHasCommitted(t *testing.T) {
	for outcomeOnQ, want := range map[string]string{
		view.RecordAborted:   "lost commit",
		view.RecordCommitted: "partial commit",
	} {
		status := &engine.StatusView{Split: true, Records: []view.NodeRecord{
			{Node: "C", Record: view.RecordCommit},
			{Node: "P", Record: view.RecordPrepared},
			{Node: "P", Record: view.RecordAborted},
			{Node: "Q", Record: outcomeOnQ},
		}}
		if got := diagnosis.Split(status); !strings.Contains(got, want) {
			t.Errorf("got %q, want a %s", got, want)
		}
	}
}
