package commit

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
	"conclave/util/testutil/fuzzseed"
)

func newList() *effect.List {
	return effect.NewList(effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New([]string{"m"}),
		Settings: &base.Settings{VoteTimeout: base.Second, Inquiry: base.Second / 10, TwoPhaseAlways: true},
	})
}

// A new field must be encoded, derivable from encoded fields, or not part of the state. This test
// fails until its author has checked that and listed it here.
func TestEveryFieldIsAccountedFor(t *testing.T) {
	var fields []string
	for _, of := range []any{Coordinator{}, onePhase{}, twoPhase{}} {
		for field := range reflect.TypeOf(of).Fields() {
			fields = append(fields, field.Name)
		}
	}
	if known := []string{
		"Txn", "variant", "protocol", "onePhaseState", "anchoredState",
		"record", "end", "retransmitTimer", "backoff",
		"inCommitWait", // EXPLORE does not support clocks
		"refusal", "defaults", "withdraw", "defaults",
	}; !slices.Equal(fields, known) {
		t.Errorf("the fields are\n%q, but the encoding was written for\n%q", fields, known)
	}
}

func begin(o txn.Options, l *effect.List) *Coordinator {
	c := new(Coordinator)
	c.Init(7, 1, o, l)
	return c
}

func put(c *Coordinator, l *effect.List, keys ...string) {
	for _, key := range keys {
		c.Do(&txn.Op{Kind: view.OpPut, Key: key, Value: "v"}, l)
	}
}

// sampleCoordinators returns at least one coordinator in each phase.
func sampleCoordinators() (all []*Coordinator) {
	l := newList()
	add := func(c *Coordinator, steps ...func(*Coordinator)) {
		for _, step := range steps {
			step(c)
		}
		all = append(all, c)
	}
	add(begin(txn.Options{}, l))
	add(begin(txn.Options{Isolation: base.Serializable}, l), func(c *Coordinator) {
		put(c, l, "b", "a", "n")
		c.Do(&txn.Op{Kind: view.OpScan, Limit: 3}, l)
		m := &msg.ScanReply{Seq: 1, Pairs: []msg.Pair{{Key: "c"}}}
		m.Header = *l.Effects[len(l.Effects)-2].Msg.Head() // the last effect is its timer
		c.Receive(m, l)
	})
	add(begin(txn.Options{Pessimistic: true}, l), func(c *Coordinator) {
		c.Do(&txn.Op{Kind: view.OpCPut, Key: "a", New: new("1")}, l)
		m := &msg.Waiting{Seq: 1, Key: "a", Holders: []msg.Holder{{Txn: 3}}, Confirmed: true}
		m.Header = *l.Effects[len(l.Effects)-2].Msg.Head()
		c.Receive(m, l)
	})
	voting := func(c *Coordinator) {
		put(c, l, "a", "n")
		c.Commit(l)
	}
	vote := func(i int) func(*Coordinator) {
		return func(c *Coordinator) {
			m := &msg.Vote{Yes: true}
			m.Header = c.Head(c.Parts[i].Addr)
			c.Receive(m, l)
		}
	}
	durable := func(c *Coordinator) { c.HandleDurable(l) }
	add(begin(txn.Options{}, l), voting)
	add(begin(txn.Options{}, l), voting, vote(0))
	add(begin(txn.Options{}, l), voting, vote(0), vote(1))
	add(begin(txn.Options{}, l), voting, vote(0), vote(1), durable)
	l.Settings.TwoPhaseAlways = false
	one := func(c *Coordinator) {
		put(c, l, "a")
		c.Commit(l)
	}
	add(begin(txn.Options{}, l), one)
	add(begin(txn.Options{}, l), one, func(c *Coordinator) { c.Rollback(l) })
	add(begin(txn.Options{}, l), one, func(c *Coordinator) { c.HandleTimer(txn.TimerVote, 1, l) })
	add(begin(txn.Options{AsOf: 1}, l), func(c *Coordinator) { c.Rollback(l) })
	add(new(Coordinator), func(c *Coordinator) {
		c.Recover(&wal.Commit{Txn: 9, Participants: []base.Addr{{Range: 1, Epoch: 2}}}, 2)
		c.TxnWatermark = 5
	})
	return all
}

// Every input that decodes must re-encode to the same bytes. The seeds cover all phases.
func FuzzDecodeState(tf *testing.F) {
	f := fuzzseed.New(tf)
	phases := map[txn.Phase]bool{}
	for _, c := range sampleCoordinators() {
		phases[c.Phase] = true
		f.Add(c.AppendState(nil))
	}
	if len(phases) != int(txn.Ended)+1 {
		f.Errorf("the seeds cover only the phases %v", phases)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d, c := codec.NewDecoder(b), new(Coordinator)
		c.DecodeState(d)
		if d.Done() == nil && !bytes.Equal(c.AppendState(nil), b) {
			t.Fatalf("%x re-encodes to\n%x", b, c.AppendState(nil))
		}
	})
}

func TestRejectsTruncatedState(t *testing.T) {
	for _, c := range sampleCoordinators() {
		b := c.AppendState(nil)
		for n := range b {
			d := codec.NewDecoder(b[:n])
			if new(Coordinator).DecodeState(d); d.Err() == nil {
				t.Fatalf("a prefix of %d of %d bytes was accepted in phase %v", n, len(b), c.Phase)
			}
		}
	}
}

// The reply to an abandoned statement may arrive after a crash, at the recovered coordinator.
func TestRecoveredIgnoresStaleReplies(t *testing.T) {
	c, l := new(Coordinator), newList()
	c.Recover(&wal.Commit{Txn: 9, Participants: []base.Addr{{Range: 1}}}, 2)
	c.TxnWatermark = 5
	for _, m := range []msg.Message{
		&msg.ReadReply{}, &msg.ScanReply{}, &msg.LockReply{},
		&msg.Waiting{Seq: 1}, &msg.WrongRange{Seq: 1},
	} {
		c.Receive(m, l)
	}
	c.HandleRefused(&msg.Read{}, l)
	if len(l.Effects) != 0 {
		t.Errorf("stale replies had effects: %v", l.Effects)
	}
}
