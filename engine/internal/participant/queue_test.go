package participant

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
)

// receiveFrom delivers a transaction's message, and leaves only the effects of that step in out.
func receiveFrom(p *Participant, id base.TxnID, priority base.Priority, m msg.Message, out *effect.List) {
	*m.Head() = head(id)
	m.Head().Priority = priority
	out.Effects = nil
	p.Receive(m, out)
}

// countSent returns the number of messages of type M in out.
func countSent[M msg.Message](out *effect.List) (n int) {
	for _, e := range out.Effects {
		if _, is := e.Msg.(M); is && e.Kind == effect.Send {
			n++
		}
	}
	return n
}

// An UNLOCK cancels the request of its own statement, but not that of the next one (L8). Nothing is
// woken, because no shared request waits behind it.
func TestUnlockCancelsNoLaterRequest(t *testing.T) {
	for seq, cancels := range map[uint64]bool{4: false, 5: true} {
		lt, waiting := newTestTable(), newLock(2, "k", false)
		waiting.Seq = 5
		lt.request(newLock(1, "k", false))
		lt.request(waiting)
		m := &msg.Unlock{Key: "k", Seq: seq}
		m.Txn = 2
		lt.unlock(m, lt.out)
		if cancelled := lt.waiters.Get(2) == nil; cancelled != cancels || lt.hasQueuesToServe() {
			t.Errorf("UNLOCK %d: cancelled is %v, and %v are woken", seq, cancelled, lt.released())
		}
	}
}

// A NOWAIT request shares the inquiry that is in flight, unless that has backed off (L4, L8).
func TestNoWaitRestartsOnlyABackedOffInquiry(t *testing.T) {
	for timeouts := range 2 {
		p, out := newParticipant()
		receiveFrom(p, 1, base.PriorityNormal, &msg.Lock{Key: "k"}, out)
		receiveFrom(p, 2, base.PriorityNormal, &msg.Lock{Key: "k"}, out)
		for range timeouts {
			p.HandleTimer(timerHolder, 1, out)
		}
		receiveFrom(p, 3, base.PriorityNormal, &msg.Lock{Key: "k", NoWait: true}, out)
		if got := countSent[*msg.Inquire](out); got != timeouts {
			t.Errorf("%d inquiries after %d timeouts", got, timeouts)
		}
	}
}

func TestUnchangedInquiryResultGoesToFrontOfQueue(t *testing.T) {
	p, out := newParticipant()
	p.Receive(prepare(1), out)
	for i := range base.TxnID(notifyAlways + 1) {
		receiveFrom(p, 2+i, base.PriorityNormal, &msg.Lock{Key: "w01"}, out)
	}
	for _, want := range []int{notifyAlways + 1, notifyAlways} {
		out.Effects = nil
		p.notifyWaiters(p.txns.Get(1), out)
		if got := countSent[*msg.Waiting](out); got != want {
			t.Errorf("%d waiters are notified, want %d", got, want)
		}
	}
}

// A shared request overtakes an upgrade only if its priority is higher (L10).
func TestSharedRequestAgainstUpgrade(t *testing.T) {
	for priority, want := range map[base.Priority]base.TxnID{base.PriorityNormal: 1, base.PriorityHigh: 3} {
		p, out := newParticipant()
		for _, shared := range []bool{true, false} {
			receiveFrom(p, 1, base.PriorityNormal, &msg.Lock{Key: "k", Shared: shared}, out)
			receiveFrom(p, 2, base.PriorityHigh, &msg.Lock{Key: "k", Shared: shared}, out)
		}
		receiveFrom(p, 3, priority, &msg.Lock{Key: "k", Shared: true}, out)
		receiveFrom(p, 2, base.PriorityHigh, &msg.Release{}, out)
		if got := servedBy(out); !slices.Equal(got, []base.TxnID{want}) {
			t.Errorf("priority %v: served %v, want %v", priority, got, want)
		}
	}
}

// A holder's PREPARE keeps its place in a key's queue until all other holders have left (L1).
func TestUpgradeIsRetriedOnlyForSoleHolder(t *testing.T) {
	p, out := newParticipant()
	for id := base.TxnID(1); id <= 3; id++ {
		receiveFrom(p, id, base.PriorityNormal, &msg.Lock{Key: "k", Shared: true}, out)
	}
	batch := msg.Batch{Start: 1, Writes: []base.Write{{Key: "a"}, {Key: "k"}}}
	receiveFrom(p, 1, base.PriorityNormal, &msg.Prepare{Batch: batch}, out)
	receiveFrom(p, 4, base.PriorityNormal, &msg.Lock{Key: "a"}, out)
	for i, want := range []string{"k", "a"} {
		receiveFrom(p, base.TxnID(2+i), base.PriorityNormal, &msg.Release{}, out)
		if got := p.locks.waiters.Get(1).at.Key; got != want {
			t.Errorf("after %d releases the PREPARE waits at %s, want %s", i+1, got, want)
		}
	}
}

// NOWAIT requests are confirmed in queue order, or by ID if the holder has more keys than there are
// waiters. Either order is correct, but saved scripts refer to messages by their numbers.
func TestOrderOfConfirmedWaits(t *testing.T) {
	for keys, first := range map[string]base.TxnID{"ab": 3, "abc": 2} {
		p, out := newParticipant()
		for _, key := range keys {
			receiveFrom(p, 1, base.PriorityNormal, &msg.Lock{Key: string(key)}, out)
		}
		receiveFrom(p, 3, base.PriorityNormal, &msg.Lock{Key: "a", NoWait: true}, out)
		receiveFrom(p, 2, base.PriorityNormal, &msg.Lock{Key: "a", NoWait: true}, out)
		out.Effects = nil
		p.confirmWaits(p.locks.holders.Get(1), out)
		if countSent[*msg.Waiting](out) != 2 || out.Effects[0].Msg.Head().Txn != first {
			t.Errorf("%d keys: want two confirmations, first to %v: %+v", len(keys), first, out.Effects)
		}
	}
}

// Only a table lock waits for the read intent that has replaced an exclusive table lock (L18).
func TestSharedRequestAgainstPreparedLock(t *testing.T) {
	for _, holdsTableLock := range []bool{false, true} {
		for _, wantsTableLock := range []bool{false, true} {
			p, out := newParticipant()
			receiveFrom(p, 1, base.PriorityNormal, &msg.Lock{Key: "k", IsTableLock: holdsTableLock}, out)
			p.Receive(prepare(1), out)
			receiveFrom(p, 2, base.PriorityNormal, &msg.Lock{Key: "k", Shared: true, IsTableLock: wantsTableLock}, out)
			var waitsFor []base.TxnID
			if w := p.locks.waiters.Get(2); w != nil {
				p.locks.edges(w, func(id base.TxnID, _ base.NodeID) { waitsFor = append(waitsFor, id) })
			}
			if waits := slices.Equal(waitsFor, []base.TxnID{1}); waits != (holdsTableLock && wantsTableLock) {
				t.Errorf("held %v, wanted %v: the request waits for %v", holdsTableLock, wantsTableLock, waitsFor)
			}
			receiveFrom(p, 1, base.PriorityNormal, &msg.Abort{}, out)
			if p.IsQueued(2) {
				t.Error("the request still waits after the decision")
			}
		}
	}
}
