package why

import (
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// These tests word hand-built models, for the states that few scripts reach.

func record(word string) *txntrace.Record {
	return &txntrace.Record{Event: &txntrace.Event{TraceView: &engine.TraceView{RawKind: engine.TraceAppend, RawWord: word, Seq: 5}}}
}

func noVote(seq uint64) *txntrace.Event {
	e := &txntrace.Event{TraceView: &engine.TraceView{Seq: seq}}
	e.RawFacts.Status = view.VoteNo
	e.Msg = &txntrace.Message{Kind: view.MsgVote, Sent: e}
	return e
}

func TestAReasonHasOnlyTheDetailsOfItsRejection(t *testing.T) {
	tests := []struct {
		why     string
		details view.Payload
		want    string
	}{
		{view.ReasonWriteConflict, view.Payload{Key: "a", Other: 2, Version: 4, Snapshot: 3}, "T2 had committed a @4, after T1's snapshot @3"},
		{view.ReasonWriteConflict, view.Payload{Key: "a", Version: 4}, "another transaction had committed a @4"},
		{view.ReasonWriteConflict, view.Payload{Key: "a", Other: 2}, "it had found a conflict"},
		{view.ReasonReadConflict, view.Payload{Key: "a", Other: 2}, "T2 had prepared a write of a, which T1 had read"},
		{view.ReasonReadConflict, view.Payload{}, "it had found a conflict"},
		{view.ReasonLockLost, view.Payload{Key: "a b"}, `T1 had lost its lock on "a b"`},
		{view.ReasonLockLost, view.Payload{}, "it had lost a lock"},
		{view.ReasonDiskFull, view.Payload{Key: "a"}, "its disk was full"},
		{view.ReasonRolledBack, view.Payload{}, "it had already aborted"},
		{view.ReasonAbortedByPeer, view.Payload{}, "it had already aborted"},
		{"", view.Payload{}, "it had already aborted"},
		{"new", view.Payload{}, "of the error new"},
	}
	for _, tt := range tests {
		vote := noVote(1)
		vote.RawFacts.Why = tt.why
		vote.Payload = tt.details
		if got := emptyWriter().reasonOf(vote.Msg); !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.why, got, tt.want)
		}
	}
}

func TestOnlyAParticipantsOwnReasonIsAnOrigin(t *testing.T) {
	for why, want := range map[string]bool{
		view.ReasonBelowWatermark: true, view.ReasonHeuristicAbort: true, view.ReasonLockLost: true,
		view.ReasonReadConflict: true, view.ReasonAbortedByPeer: false, view.ReasonRolledBack: false,
	} {
		vote := noVote(1)
		vote.RawFacts.Why = why
		if got := emptyWriter().rejectionAsOrigin(vote.Msg) != nil; got != want {
			t.Errorf("%s: got %t", why, got)
		}
	}
}

func TestARestartNamesItsLastLostRecordOtherThanEnd(t *testing.T) {
	for lost, want := range map[string]string{
		"PREPARED COMMITTED": "restarted without the COMMITTED record",
		"COMMITTED END":      "restarted without the COMMITTED record",
		"END":                "restarted",
	} {
		var restart txntrace.Restart
		for word := range strings.FieldsSeq(lost) {
			restart.Lost = append(restart.Lost, record(word))
		}
		if got := emptyWriter().describeRestart(&restart); got != want {
			t.Errorf("%s: got %q, want %q", lost, got, want)
		}
	}
}

func TestStateOfAPeerWhenItWasAsked(t *testing.T) {
	tests := []struct {
		peer txntrace.Participant
		want string
	}{
		{txntrace.Participant{Vote: noVote(4)}, "had voted no"},
		{txntrace.Participant{Vote: noVote(6)}, "had not voted"},
		{txntrace.Participant{Prepared: &txntrace.Record{}}, "had already aborted"},
		{txntrace.Participant{Prepared: &txntrace.Record{IsLost: true}}, "had not voted"},
	}
	w := emptyWriter()
	w.Protocol = protocol.Percolator // a secondary is an ordinary peer
	for i, tt := range tests {
		if got := w.stateWhenAsked(&tt.peer, record(view.RecordAborted)); got != tt.want {
			t.Errorf("case %d: got %q, want %q", i, got, tt.want)
		}
	}
}

func TestAPartialCommitSaysWhereEachOutcomeIs(t *testing.T) {
	voters := []*txntrace.Participant{
		{Actor: on("n2"), IsVoter: true, HasWrites: true}, {Actor: on("n3"), IsVoter: true, HasWrites: true},
	}
	reader := &txntrace.Participant{Actor: on("n4")}
	tests := []struct {
		ending         txntrace.Ending
		brief, summary string
	}{
		{txntrace.Ending{Committed: voters[:1]}, "partial commit: committed on n2 only", "committed only on n2"},
		{txntrace.Ending{Committed: voters},
			"split decision: committed on n2 and n3, but aborted on its coordinator n1",
			"committed on n2 and n3 but aborted on its coordinator n1"},
		{txntrace.Ending{Aborted: voters[1:]},
			"split decision: committed, but aborted on n3", "committed on its coordinator n1 but aborted on n3"},
		{txntrace.Ending{Committed: voters[:1], Lacking: voters[1:]},
			"partial commit: committed on n2, but its writes on n3 are missing",
			"committed only on n2, and its writes on n3 are missing"},
	}
	for _, tt := range tests {
		w := emptyWriter()
		w.fullName = "T1"
		w.HasBegun = true
		w.Coordinator.Node = "n1"
		w.Participants = append(voters, reader)
		w.Ending = &tt.ending
		w.Ending.State = txntrace.Split
		if got := PartialCommit(w.Txn); got != tt.brief {
			t.Errorf("got %q, want %q", got, tt.brief)
		}
		if got := w.summary(); got != "T1 "+tt.summary+"." {
			t.Errorf("got %q, want %q", got, tt.summary)
		}
	}
}

func TestEachMissingRuleHasACause(t *testing.T) {
	for _, d := range safety.All() {
		if missingRules[d.Rule].cause == "" {
			t.Errorf("%s has no cause", d.Name)
		}
	}
}
