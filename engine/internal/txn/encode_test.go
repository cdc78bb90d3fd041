package txn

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
	"conclave/engine/view"
)

func newList() *effect.List {
	return effect.NewList(effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New([]string{"m"}),
		Settings: &base.Settings{VoteTimeout: base.Second, Inquiry: base.Second / 10},
	})
}

// A new field must be encoded, derivable from encoded fields, or not part of the state. This test
// fails until its author has checked that and listed it here.
func TestEveryFieldIsAccountedFor(t *testing.T) {
	for _, s := range []struct {
		of     any
		fields []string
	}{
		{Txn{}, []string{
			"ID", "Node", "Start", "Options", "Phase", "Protocol", "Reply", "Wait", "replyPending",
			"snapshot", "LowWatermark", "TxnWatermark", "writes", "undo", "reads", "lockState",
			"lockRanges", "uncertainty", "pinned",
			"tsRequest", // EXPLORE does not place the oracle
			"numWaits", "wasProbed", "seq", "statement", "Parts", "Addrs",
			"unanswered", "storage",
		}},
		{storage{}, []string{"writes", "parts", "addrs", "votes", "scan", "locking"}},
		{Options{}, []string{"Isolation", "ReadOnly", "Pessimistic", "Locking", "Priority", "Autocommit",
			"ReadsWithLock", // EXPLORE does not set it
			"AsOf"}},
		{Reply{}, []string{
			"Failure", "Aborted", "Found", "Committed", "Version", "Previous", "Pairs", "Tombstones",
			"CommitTS", "Phases", "Votes",
		}},
		{Vote{}, []string{"Range", "Value", "ReadOnly"}},
		{Wait{}, []string{"Key", "Holder", "InDoubt", "UntilTTL"}},
		{heldLock{}, []string{"key", "grant", "mode", "protectsRead"}},
		{lockState{}, []string{
			"held", "index", "acquired", "acquiredByParts",
			"parent", "batch", // only with ReadsWithLock
			"rangesBefore", "timer", "expired",
			"waited", "timesCommit", "defersSnapshot", "unusedSeq", "cancelledSeq", "wound",
		}},
		{Request{}, []string{
			"Addr", "Pending", "HasWaited", "voteTimer", "resendTimer", "waitID", "reported",
			"Attempts",
		}},
		{Participant{}, []string{"Request", "Batch", "Vote", "Answered", "wasReadOnly"}},
		{statement{}, []string{"Request", "txn", "op", "readTS", "locked", "scanState"}},
		{scanState{}, []string{
			"rest", "piece", "done", "results", "tombstones", "found", "skipped", "needsRescan",
			"locksFirst", // only with ReadsWithLock
		}},
		{Op{}, []string{
			"Kind", "Lock", "IfLocked", "Part", "SameSnapshot",
			"SetsSnapshot", // it only sets Txn.pinned and lockState.defersSnapshot
			"NoLock",       // it only sets statement.locked and undoLog.releasesLocks
			"Reverse", "Key", "To", "Value", "Limit", "By", "Old", "New", "Keys",
			"Filter", // only the history check reads it; it affects no step of the protocol
		}},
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

func begin(o Options, l *effect.List) *Txn {
	c := new(Txn)
	c.Init(7, 1, o, l)
	return c
}

func put(c *Txn, l *effect.List, keys ...string) {
	for _, key := range keys {
		c.Do(&Op{Kind: view.OpPut, Key: key, Value: "v"}, l)
	}
}

// The encoding depends neither on the order of writes, reads and locks nor on repeated reads,
// whether the buffer is a slice or a B-tree.
func TestEncodingIgnoresStatementOrder(t *testing.T) {
	fill := func(n int, order func(i int) int) *Txn {
		c, l := begin(Options{Isolation: base.Serializable}, newList()), newList()
		for i := range n {
			key := string([]byte{'a' + byte(order(i)%26), byte(order(i) / 26)})
			put(c, l, key)
			c.reads = append(c.reads, base.Read{Span: base.Span{Lo: key}, Point: true})
			c.reads = append(c.reads, base.Read{Span: base.Span{Lo: "a"}})
			grant := base.Grant{Incarnation: 1, Number: uint64(order(i))}
			c.locks().held = append(c.locks().held, heldLock{key: key, grant: grant, mode: view.Exclusive})
		}
		c.ReplyDelivered()
		return c
	}
	for _, n := range []int{1, 10, smallBuffer, smallBuffer + 1, 200} {
		up := fill(n, func(i int) int { return i }).AppendState(nil)
		down := fill(n, func(i int) int { return n - 1 - i }).AppendState(nil)
		if !bytes.Equal(up, down) {
			t.Errorf("%d writes encode differently in reverse order", n)
		}
		d, c := codec.NewDecoder(up), new(Txn)
		if c.DecodeState(d); d.Done() != nil || !bytes.Equal(c.AppendState(nil), up) {
			t.Errorf("%d writes do not survive a round trip: %v", n, d.Done())
		}
	}
}

// A reply is part of the state only until it is delivered.
func TestEncodingOmitsDeliveredReply(t *testing.T) {
	l := newList()
	one, other := begin(Options{}, l), new(Txn)
	*other = *one
	other.statement.txn = other
	for _, c := range []*Txn{one, other} {
		c.Do(&Op{Kind: view.OpGet, Key: "a"}, l)
	}
	answer := func(c *Txn, value string) {
		m := &msg.ReadReply{Seq: c.seq, Found: true}
		m.Version.Value.Data = value
		m.Header = c.Head(c.statement.Addr)
		c.Receive(m, l)
	}
	answer(one, "1")
	answer(other, "2")
	if bytes.Equal(one.AppendState(nil), other.AppendState(nil)) {
		t.Error("different undelivered replies have the same encoding")
	}
	one.ReplyDelivered()
	other.ReplyDelivered()
	if !bytes.Equal(one.AppendState(nil), other.AppendState(nil)) {
		t.Error("a delivered reply is still encoded")
	}
}

func TestDecodeChecksBoundsOfFields(t *testing.T) {
	for _, tc := range []struct {
		field          string
		valid, invalid int
		set            func(c *Txn, n int)
	}{
		{"first kind", 1, 0, func(c *Txn, n int) { c.statement.op.Kind = view.OpKind(n) }},
		{"last kind", 0, 1, func(c *Txn, n int) { c.statement.op.Kind = view.OpLock + view.OpKind(n) }},
		{"lock mode", 2, 3, func(c *Txn, n int) { c.statement.op.Lock = view.LockMode(n) }},
		{"earlier lock ranges", 1, 2, func(c *Txn, n int) { c.locks().rangesBefore = n }},
	} {
		for _, n := range []int{tc.valid, tc.invalid} {
			c := begin(Options{}, newList())
			c.ReplyDelivered()
			c.Do(&Op{Kind: view.OpLock, Key: "a"}, newList())
			tc.set(c, n)
			if err := decodeError(c.AppendState(nil)); (err == nil) != (n == tc.valid) {
				t.Errorf("%s %d: error %v", tc.field, n, err)
			}
		}
	}
}

func TestDecodeRejectsUnsortedKeys(t *testing.T) {
	c := begin(Options{Isolation: base.Serializable}, newList())
	put(c, newList(), "write1", "write2")
	c.locks().acquired = map[string]view.LockMode{"new1": view.Shared, "new2": view.Shared}
	for _, n := range []string{"1", "2"} {
		c.reads = append(c.reads, base.Read{Span: base.Span{Lo: "read" + n}, Point: true})
		c.locks().held = append(c.locks().held, heldLock{key: "held" + n, mode: view.Shared})
	}
	valid := c.AppendState(nil)
	if err := decodeError(valid); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"write2", "write3", "new2", "new3", "read2", "read3", "held3"} {
		first := key[:len(key)-1] + "1"
		if decodeError(bytes.ReplaceAll(valid, []byte(first), []byte(key))) == nil {
			t.Errorf("%s is accepted in place of %s", key, first)
		}
	}
}

func decodeError(state []byte) error {
	d := codec.NewDecoder(state)
	new(Txn).DecodeState(d)
	return d.Done()
}
