package participant

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
)

// A new field must be encoded, derivable from encoded fields, or not part of the state. This test
// fails until its author has checked that and listed it here.
func TestEveryFieldIsAccountedFor(t *testing.T) {
	for _, s := range []struct {
		of     any
		fields []string
	}{
		{Participant{}, []string{
			"keys", "txns", "txnWatermark", "gcThreshold", "finished", "inDoubt", "Pool", "locks",
			"ID", "Epoch", "Node", "incarnation", "Span", "appended", "pendingPoints", "txnRecords", "forwardings",
		}},
		{lockTable{}, []string{"waiters", "lockPool", "spanIntents", "holders", "grants", "keys"}},
		{lockEntry{}, []string{
			"intent", "holds", "exclusive", "isTableLock", "numPreparedTableLocks", "readers", "queue",
		}},
		{hold{}, []string{"owner", "grant", "seq"}},
		{lockHolder{}, []string{
			"id", "coordinator", "records", "inline", "inquiryTimer", "lease", "backoff", "inquiring",
			"blockedSplit",
		}},
		{spanIntent{}, []string{"span", "owner"}},
		{pendingPoint{}, []string{"position", "point", "txn"}},
		{waiter{}, []string{"Waiter", "at", "m", "lastResult"}},
		{inquiry{}, []string{"stage", "attempts", "backoff", "timer", "unanswered"}},
		{txn{}, []string{
			"id", "start", "coordinator", "protocol", "phase", "heuristic", "contradicted",
			"isAbortLogged", "hasOnlyNoVote", "reason", "commitTS", "preparedState",
		}},
		{preparedState{}, []string{
			"records", "recordBuf", "inquiry", "precommitTS", "termination", "age", "prepare",
		}},
		{lockAge{}, []string{"timer", "expired"}},
		{termination{}, []string{"wasDown", "coordinatorForgot", "backupRank", "round"}},
		{round{}, []string{"step", "deferring", "commitTS", "onlyPrepared"}},
	} {
		var fields []string
		for field := range reflect.TypeOf(s.of).Fields() {
			fields = append(fields, field.Name)
		}
		if !slices.Equal(fields, s.fields) {
			t.Errorf("%T has the fields\n%q, but the encoding was written for\n%q", s.of, fields, s.fields)
		}
	}
}

func newParticipant() (*Participant, *effect.List) {
	return New(1, 1, base.Span{}, 1, 1), effect.NewList(effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New(nil), Settings: &base.Settings{Inquiry: 1},
	})
}

func head(id base.TxnID) msg.Header {
	return msg.Header{Txn: id, Range: base.Addr{Range: 1, Epoch: 1}, Node: 2}
}

// prepare returns a PREPARE that writes a key of its own, and reads keys that all transactions
// read.
func prepare(id base.TxnID) *msg.Prepare {
	m := &msg.Prepare{Batch: msg.Batch{
		Start:  base.TS(id),
		Writes: []base.Write{{Key: fmt.Sprintf("w%02d", id), CheckTS: base.TS(id)}},
		Reads: []base.Read{
			{Span: base.Span{Lo: "read"}, Point: true}, {Span: base.Span{Lo: "a", Hi: "b"}},
			{Span: base.Span{Lo: "b", Hi: "c"}},
		},
	}}
	m.Header = head(id)
	return m
}

// decide returns the decision for a transaction, which depends only on its ID.
func decide(id base.TxnID) msg.Message {
	if id%3 == 0 {
		m := &msg.Abort{Start: base.TS(id)}
		m.Header = head(id)
		return m
	}
	m := &msg.Commit{CommitTS: 100 + base.TS(id)}
	m.Header = head(id)
	return m
}

// The encoding does not depend on the order in which non-conflicting transactions prepare and
// finish.
func TestEncodingIgnoresArrivalOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 12).Draw(t, "transactions")
		ids := make([]base.TxnID, n)
		for i := range ids {
			ids[i] = base.TxnID(i + 1)
		}
		ends := rapid.IntRange(0, n).Draw(t, "ended")
		watermark := base.TS(rapid.IntRange(0, n+1).Draw(t, "mark"))
		var states [][]byte
		for range 2 {
			p, l := newParticipant()
			for _, id := range rapid.Permutation(ids).Draw(t, "prepare order") {
				p.Receive(prepare(id), l)
			}
			for _, id := range rapid.Permutation(ids[:ends]).Draw(t, "ended") {
				p.Receive(decide(id), l)
			}
			p.HandleDurable(p.appended, l)
			p.advanceWatermark(watermark)
			states = append(states, p.AppendState(nil))
		}
		if !bytes.Equal(states[0], states[1]) {
			t.Fatalf("%x\n%x", states[0], states[1])
		}
	})
}

// WAITING lists the holders by transaction ID, regardless of arrival order.
func TestHoldersAreSorted(t *testing.T) {
	p, l := newParticipant()
	for _, id := range []base.TxnID{3, 1, 2} {
		p.Receive(prepare(id), l)
	}
	for _, key := range []string{"read", "aa"} {
		m := &msg.Lock{Key: key}
		m.Header = head(9)
		l.Effects = nil
		p.Receive(m, l)
		waiting := l.Effects[len(l.Effects)-1].Msg.(*msg.Waiting)
		var ids []base.TxnID
		for _, h := range waiting.Holders {
			ids = append(ids, h.Txn)
		}
		if !slices.Equal(ids, []base.TxnID{1, 2, 3}) {
			t.Errorf("%s is held by %v, want T1 T2 T3", key, ids)
		}
	}
}

// Outcomes below the transaction watermark are forgotten, in whatever order they were recorded.
func TestWatermarkExpiresOutcomes(t *testing.T) {
	p, _ := newParticipant()
	for _, start := range []base.TS{5, 2, 9, 1, 7, 2} {
		p.rememberAborted(base.TxnID(start*10+base.TS(p.txns.Len())), start, msg.RolledBack)
	}
	p.advanceWatermark(6)
	var left []base.TS
	for _, t := range base.Values(&p.txns) {
		left = append(left, t.start)
	}
	if !slices.Equal(left, []base.TS{7, 9}) || p.finished.Len() != 2 {
		t.Errorf("the table has the start timestamps %v, and the expiry queue %d entries",
			left, p.finished.Len())
	}
}

// A holder that got its lock from the queue has had no inquiry yet. Resend must send one, and
// schedule the next after a positive interval, or it would loop forever.
func TestResendInquiresAboutHolderOnce(t *testing.T) {
	p, l := newParticipant()
	for id := base.TxnID(1); id <= 3; id++ {
		m := &msg.Lock{Key: "k"}
		m.Header = head(id)
		p.Receive(m, l)
	}
	m := &msg.Release{}
	m.Header = head(1)
	p.Receive(m, l)
	l.Effects = nil
	p.Resend(l)
	asked := false
	for _, e := range l.Effects {
		asked = asked || e.TimerKind == timerHolder
		if e.TimerKind == timerHolder && e.Delay <= 0 {
			t.Errorf("the next inquiry has a delay of %d", e.Delay)
		}
	}
	if !asked {
		t.Error("Resend did not inquire about the holder")
	}
}

func TestRejectsTruncatedState(t *testing.T) {
	p, l := newParticipant()
	p.Receive(prepare(1), l)
	p.Receive(prepare(2), l)
	p.Receive(decide(1), l)
	m := &msg.Lock{Key: "w02"}
	m.Header = head(3)
	p.Receive(m, l)
	m = &msg.Lock{Key: "free"}
	m.Header = head(4)
	p.Receive(m, l)
	b := p.AppendState(nil)
	for n := range b {
		d := codec.NewDecoder(b[:n])
		if DecodeState(d); d.Err() == nil {
			t.Fatalf("a prefix of %d of %d bytes was accepted", n, len(b))
		}
	}
}
