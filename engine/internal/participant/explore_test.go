package participant

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
	"conclave/engine/safety"
)

// withLocks returns a participant in which T1 and T2 share the lock on a, and T1 has locked b.
func withLocks() (*Participant, *effect.List) {
	p := New(1, 1, base.Span{}, 1, 1)
	l := effect.NewList(effect.Shared{
		Directory: ranges.New(nil), Settings: &base.Settings{Inquiry: 1, LockLease: 9},
	})
	p.Receive(lockRequest(p, 1, "a", true), l)
	p.Receive(lockRequest(p, 2, "a", true), l)
	p.Receive(lockRequest(p, 1, "b", false), l)
	return p, l
}

func lockRequest(p *Participant, id base.TxnID, key string, shared bool) *msg.Lock {
	m := &msg.Lock{Seq: 1, Key: key, Start: 1, CheckTS: 1, Shared: shared}
	m.Header = p.head(id, 2)
	return m
}

func TestDecodeLockHolders(t *testing.T) {
	for name, damage := range map[string]func(*lockHolder){
		"":                       func(*lockHolder) {},
		"grants out of order":    func(h *lockHolder) { slices.Reverse(h.records) },
		"a holder without locks": func(h *lockHolder) { h.records = nil },
	} {
		p, _ := withLocks()
		damage(p.locks.holders.Get(1))
		d := codec.NewDecoder(p.AppendState(nil))
		if DecodeState(d); (d.Done() == nil) != (name == "") {
			t.Errorf("%q: the error is %v", name, d.Done())
		}
	}
}

// Without the rule held-locks, two transactions can be prepared on one key.
func TestDecodePreparedWithoutIntents(t *testing.T) {
	p := New(1, 1, base.Span{}, 1, 1)
	l := effect.NewList(effect.Shared{
		Directory: ranges.New(nil), Settings: &base.Settings{Inquiry: 1, Without: safety.HeldLocks},
	})
	for id := range base.TxnID(2) {
		m := new(msg.Prepare)
		m.Header = p.head(id+1, 2)
		m.Start = 1
		m.Writes = []base.Write{{Key: "a"}}
		p.Receive(m, l)
	}
	d := codec.NewDecoder(p.AppendState(nil))
	decoded := DecodeState(d)
	if err := d.Done(); err != nil || len(decoded.preparedTxns()) != 2 {
		t.Errorf("%d transactions are prepared; the error is %v", len(decoded.preparedTxns()), err)
	}
}

// While the holder's coordinator is down, only the lease can end the wait (rule L4). Another
// inquiry would make the model checker's state space infinite.
func TestUsefulTimersOfOrphanedLock(t *testing.T) {
	p, l := withLocks()
	p.Receive(lockRequest(p, 3, "b", false), l)
	inquiry := new(msg.Inquire)
	inquiry.Header = p.head(1, 2)
	p.HandleRefused(inquiry, l)
	for _, c := range []struct {
		kind    uint8
		timeout effect.Timeout
		up      bool
		want    bool
	}{
		{timerHolder, effect.Inquiry, false, false},
		{timerHolder, effect.Inquiry, true, true},
		{timerLease, effect.LockLease, false, true},
	} {
		got := p.TimerIsUseful(c.kind, 1, ClusterView{CoordinatorUp: c.up})
		if got != c.want || TimeoutOf(c.kind) != c.timeout {
			t.Errorf("%+v: useful is %v, and the setting is %v", c, got, TimeoutOf(c.kind))
		}
	}
}

// A blocked participant inquires again when the coordinator or a peer can tell it the outcome (rule
// D5).
func TestUsefulTimerOfBlockedTxn(t *testing.T) {
	p, l := withLocks()
	m := new(msg.Prepare)
	m.Header, m.Start, m.Writes = p.head(4, 2), 1, []base.Write{{Key: "c"}}
	p.Receive(m, l)
	p.txns.Get(4).inquiry.stage = blocked
	for view, want := range map[ClusterView]bool{
		{}: false, {CoordinatorUp: true}: true, {PeerKnows: true}: true,
	} {
		if got := p.TimerIsUseful(timerInquiry, 4, view); got != want {
			t.Errorf("%+v: useful is %v", view, got)
		}
	}
}
