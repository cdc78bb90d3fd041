package txntrace

import (
	"testing"

	"conclave/engine"
	"conclave/engine/view"
)

func TestSplitKindCountsOnlyWrites(t *testing.T) {
	p, q, reader := &Participant{HasWrites: true}, &Participant{HasWrites: true}, &Participant{}
	tests := []struct {
		committed []*Participant
		reply     string
		want      SplitKind
	}{
		{[]*Participant{p}, view.ReplyCommitted, PartialCommit},
		{[]*Participant{p}, view.ReplyAborted, PartialCommit},
		{nil, view.ReplyCommitted, LostCommit},
		{[]*Participant{reader}, view.ReplyCommitted, LostCommit},
		{[]*Participant{reader}, view.ReplyAborted, SplitDecision},
		{[]*Participant{p, q}, view.ReplyCommitted, SplitDecision},
		{[]*Participant{p, q, reader}, view.ReplyAborted, SplitDecision},
	}
	for i, tt := range tests {
		txn := &Txn{HasBegun: true, Participants: []*Participant{p, q, reader}}
		txn.Ending = &Ending{State: Split, Committed: tt.committed}
		reply := own(engine.TraceReply, "n1", tt.reply)
		txn.Coordinator.LastAnswer = &Event{TraceView: &reply}
		if got := txn.SplitKind(); got != tt.want {
			t.Errorf("case %d is a %s, want a %s", i, got, tt.want)
		}
	}
}
