package node

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// recordingClient records the calls that a Client receives.
type recordingClient struct{ calls []string }

func (h *recordingClient) HandleReply(*Txn) bool       { return h.record("answered") }
func (h *recordingClient) HandleWait(*Txn)             { h.record("waits") }
func (h *recordingClient) HandleCoordinatorCrash(*Txn) { h.record("lost") }
func (*recordingClient) HasOpenTxn() bool              { return false }
func (h *recordingClient) Recycle(*Txn)                {}

func (h *recordingClient) record(call string) (mustAct bool) {
	h.calls = append(h.calls, call)
	return false
}

// Actions postponed on the fast path come before effects that are emitted later and buffered.
func TestLeavingFastPathKeepsOrder(t *testing.T) {
	for _, forgets := range []bool{false, true} {
		client := &recordingClient{}
		w := NewWorld(1, 1, effect.Shared{
			Oracle: oracle.New(), Directory: ranges.New(nil), Settings: &base.Settings{},
		}, client, nil)
		n, tx := w.Nodes[1], new(Txn)
		n.Begin(tx, 1, txn.Options{})

		s := tx.beginStep()
		if s.list != w.fast.list {
			t.Fatal("the step is not on the fast path")
		}
		s.list.Answer(1)
		if forgets {
			s.list.Forget(1)
		}
		s.list.ReportWait(1)
		tx.endStep(s)
		if want := []string{"answered", "waits"}; !slices.Equal(client.calls, want) {
			t.Errorf("the client got %v, want %v", client.calls, want)
		}
		if gone := n.coordinators.Get(1) == nil; gone != forgets {
			t.Errorf("coordinator discarded = %v", gone)
		}
	}
}

// A hundred simultaneous PREPAREs overflow the ready queue. All of them must still be delivered.
func TestReadyQueueOverflow(t *testing.T) {
	var splits []string
	for i := range 99 {
		splits = append(splits, fmt.Sprintf("%02d", i+1))
	}
	client := &recordingClient{}
	w := NewWorld(1, 100, effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New(splits),
		Settings: &base.Settings{VoteTimeout: base.Second, Inquiry: base.Second},
	}, client, nil)
	x := new(Txn)
	w.Nodes[1].Begin(x, 1, txn.Options{})
	for i := range 100 {
		x.Do(&txn.Op{Kind: view.OpPut, Key: fmt.Sprintf("%02d", i), Value: "1"})
	}
	x.Commit()
	if !w.Sim.ReadyQueueFull() {
		t.Fatalf("%d messages did not fill the ready queue", w.Sim.MessageCount())
	}
	for w.Sim.Foreground() > 0 {
		if w.FireDue(1000) == 0 {
			w.FireNext(w.Sim.Now())
		}
	}
	// Each participant accounts for four messages: PREPARE, the vote, COMMIT and the ack.
	if !x.Reply.Committed || len(x.Reply.Votes) != 100 || w.Sim.MessageCount() != 400 {
		t.Errorf("%v, with %d votes and %d messages", &x.Reply, len(x.Reply.Votes), w.Sim.MessageCount())
	}
}
