package client_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// newErrorBuilder returns the builder of T1 on n1. The key zoe is on n3.
func newErrorBuilder() clienterr.Builder {
	shared := effect.Shared{
		Settings: new(base.Settings), Oracle: oracle.New(), Directory: ranges.New([]string{"j", "s"}),
	}
	w := node.NewWorld(1, 3, shared, nil, nil)
	return clienterr.Builder{World: w, Txn: 1, Node: 1}
}

// namedMessage calls T1 "ann", and any other transaction "bob".
func namedMessage(err error) string {
	return err.(*view.Error).MessageNamed(func(id uint64) string {
		return map[bool]string{true: "ann", false: "bob"}[id == 1]
	})
}

// failureCases has the error of each failure code, and a part of its message.
var failureCases = []struct {
	reason msg.Reason
	kind   error
	text   string
}{
	{msg.Reason{Code: msg.NewerVersion}, view.ErrConflict,
		"zoe was written by bob @8, after ann's snapshot @6"},
	{msg.Reason{Code: msg.ReadConflict}, view.ErrConflict, "ann aborted: it read zoe, which bob is"},
	{msg.Reason{Code: msg.LockLost}, view.ErrConflict, "ann lost its lock on zoe"},
	{msg.Reason{Code: msg.Uncertain}, view.ErrConflict, "bob wrote it @8, after ann's snapshot @6"},
	{msg.Reason{Code: msg.VotedNo, Node: 2}, view.ErrConflict, `n2 voted no ("zoe")`},
	{msg.Reason{Code: msg.Deadlock}, view.ErrDeadlock,
		"ann waits for bob in a cycle; ann is the youngest"},
	{msg.Reason{Code: msg.Deadlock, ByPriority: true}, view.ErrDeadlock, "ann has the lowest priority"},
	{msg.Reason{Code: msg.Deadlock, Policy: base.WaitDie}, view.ErrDeadlock,
		"ann would wait at zoe for the older bob"},
	{msg.Reason{Code: msg.Deadlock, Policy: base.WoundWait}, view.ErrDeadlock,
		"the older bob needed; under wound-wait ann is"},
	{msg.Reason{Code: msg.Locked}, view.ErrLocked, "bob holds zoe, and NOWAIT"},
	{msg.Reason{Code: msg.LockTimeout}, view.ErrLocked, "bob holds zoe, and the lock-timeout"},
	{msg.Reason{Code: msg.SnapshotTooOld}, view.ErrLimit,
		"below @8 were garbage-collected: cannot read at @6"},
	{msg.Reason{Code: msg.TooManyParticipants}, view.ErrLimit, "limit of three-phase commit"},
	{msg.Reason{Code: msg.NotInteger}, view.ErrNotInteger, "zoe is not"},
	{msg.Reason{Code: msg.OutcomeUnknown, Node: 2, Range: 2}, view.ErrOutcomeUnknown,
		"n2 did not report the outcome of ann"},
	{msg.Reason{Code: msg.AbortedByPeer}, view.ErrUnavailable, "inquired about ann"},
	{msg.Reason{Code: msg.AbortedByPeer, Node: 2}, view.ErrUnavailable, "n2 aborted ann"},
	{msg.Reason{Code: msg.LockExpired}, view.ErrUnavailable, "ann aborted: its locks outlived lock-ttl"},
	{msg.Reason{Code: msg.NoTimestamp, Node: 2}, view.ErrUnavailable, "oracle on n2"},
	{msg.Reason{Code: msg.RangeSplit}, view.ErrUnavailable, "split during the vote on ann"},
	{msg.Reason{Code: msg.RangeSplit, Node: 2}, view.ErrUnavailable, "stale route to n2"},
	{msg.Reason{Code: msg.BelowWatermark}, view.ErrUnavailable, "request of ann is too old"},
	{msg.Reason{Code: msg.HeuristicAbort, Node: 2}, view.ErrUnavailable, "n2 voted no, because RESOLVE"},
	{msg.Reason{Code: msg.DiskFull, Node: 2}, view.ErrUnavailable, "disk of n2 is full"},
	{msg.Reason{Code: msg.Refused, Node: 2}, view.ErrUnavailable, "n2 is down"},
	{msg.Reason{Code: msg.Timeout, Node: 2, Range: 2}, view.ErrUnavailable, "n2 did not reply"},
	{msg.Reason{Code: msg.ConditionFailed}, view.ErrConditionFailed, "value of zoe does not meet"},
	{msg.Reason{Code: msg.ValueTooLong}, view.ErrLimit, "new value of zoe would exceed"},
	{msg.Reason{Code: msg.NoSavepoint}, view.ErrNoSuchSavepoint, "ann has no savepoint zoe"},
}

// isKnownCode reports whether package msg declares code.
func isKnownCode(code msg.Code) bool {
	d := codec.NewDecoder([]byte{byte(code)})
	msg.DecodeCode(d)
	return d.Err() == nil
}

// nameOfCode returns the name of a code in the trace, or "" if Code.String lacks it.
func nameOfCode(code msg.Code) (name string) {
	defer func() { _ = recover() }()
	return code.String()
}

// A code that clienterr does not know becomes UNAVAILABLE, which clients retry. So each code needs a
// case that states its error.
func TestEachFailureCodeHasErrorAndMessage(t *testing.T) {
	hasCase := map[msg.Code]bool{}
	for _, test := range failureCases {
		hasCase[test.reason.Code] = true
	}
	// In place of these codes, a client gets the cause of the withdrawal, Builder.CoordinatorLost, and
	// the result of its ROLLBACK.
	replaced := []msg.Code{msg.Withdrawn, msg.CoordinatorLost, msg.RolledBack}
	b := newErrorBuilder()
	for code := msg.None + 1; isKnownCode(code); code++ {
		name := nameOfCode(code)
		if name == "" {
			t.Errorf("failure code %d has no name: add it to msg.Code.String", code)
			continue
		}
		if slices.Contains(replaced, code) {
			continue
		}
		if !hasCase[code] {
			t.Errorf("failure code %q gives %q, which no case confirms: choose its error in "+
				"clienterr.KindOf, and add it to failureCases", name, clienterr.KindOf(code))
		}
		if namedMessage(b.FromReason(msg.Reason{Code: code})) == "ann: "+name+"." {
			t.Errorf("failure code %q has no message: add it to describeReason in clienterr", name)
		}
	}
}

// The kind of an error says whether to retry, and its message gives each party its own role.
func TestErrorOfEachFailure(t *testing.T) {
	b := newErrorBuilder()
	for _, test := range failureCases {
		r := test.reason
		r.Key = "zoe"
		r.Txn = 5
		r.TS, r.ReadTS = 8, 6
		e := b.FromReason(r).(*view.Error)
		if e.Kind != test.kind || !strings.Contains(namedMessage(e), test.text) {
			t.Errorf("%v: got %v, want %v with %q", r.Code, e, test.kind, test.text)
		}
		if r.Code == msg.NoSavepoint { // its Key names a savepoint, which is on no node
			continue
		}
		wantKey := "zoe"
		if r.Code == msg.VotedNo { // its Key is the vote's reason
			wantKey = ""
		}
		hasPlace := e.Key == wantKey && e.Node == cmp.Or(r.Node, 3).String()
		if !hasPlace || e.Txn != 1 || e.Other != 5 {
			t.Errorf("%v: the fields are %+v", r.Code, *e)
		}
	}
}

func TestErrorsOfWaitsAndConditions(t *testing.T) {
	b := newErrorBuilder()
	locking := b
	locking.IsLocking = true
	waitFor := func(reason string) view.Wait { return view.Wait{Key: "zoe", Txn: 5, Reason: reason} }
	expecting := func(old string) error {
		return b.ConditionFailed(&view.Op{Key: "zoe", Old: &old}, &txn.Reply{})
	}
	long := strings.Repeat("é", 60)
	for _, test := range []struct {
		err        error
		node, text string
	}{
		{b.Waiting(view.Wait{Reason: view.WaitStep}), "", "ann waits for STEP"},
		{b.Waiting(view.Wait{Reason: view.WaitBreakpoint}), "", "ann waits at a BREAK"},
		{b.Waiting(view.Wait{Key: "zoe", Reason: view.WaitLock}), "n3", "ann waits for a reply"},
		{b.Waiting(waitFor(view.WaitLock)), "n3", "for zoe on n3: bob holds it."},
		{b.Waiting(waitFor(view.WaitInDoubt)), "n3", "for zoe on n3: bob is in doubt."},
		{b.Waiting(waitFor(view.WaitTTL)), "n3", "for zoe on n3, until bob commits"},
		{b.ContextDone(context.Canceled, view.Wait{}), "", "(context canceled)."},
		{b.ContextDone(context.Canceled, view.Wait{Reason: view.WaitStep}), "",
			"while it waited for STEP"},
		{b.CoordinatorLost(), "n1", "its coordinator n1 crashed"},
		{b.OutcomeUnknown(), "n1", "n1 crashed before reporting the outcome of ann"},
		{b.FromReason(msg.Reason{Code: msg.NoSavepoint, Key: "a b"}), "", `no savepoint "a b"`},
		{locking.FromReason(msg.Reason{Code: msg.NewerVersion, Key: "zoe", Txn: 5, TS: 8, ReadTS: 6}),
			"n3", "bob wrote zoe @8, a phantom in what ann read at @6"},
		{locking.FromReason(msg.Reason{Code: msg.LockLost, Key: "zoe"}), "n3", "lost its lock"},
		{b.ConditionFailed(&view.Op{Key: "zoe"}, &txn.Reply{Found: true}), "n3",
			`zoe is "", but no value`},
		{expecting(""), "n3", `zoe has no value, not "".`},
		{expecting("Nil"), "n3", `not "Nil".`},
		{expecting("a\tb"), "n3", "not \"a\tb\"."},
		{expecting(long), "n3", "not " + long + "."},
		{expecting(long + "x"), "n3", "not " + strings.Repeat("é", 29) + "…" + strings.Repeat("é", 27) + "x."},
	} {
		e := test.err.(*view.Error)
		if e.Node != test.node || !strings.Contains(namedMessage(e), test.text) {
			t.Errorf("got %v on %q, want %q on %q", e, e.Node, test.text, test.node)
		}
	}
}

// Of several holders, the error describes the coordinator of the one that blocks this transaction.
// The fault that matters lies between that coordinator and the key.
func TestWaitNamesTheFaultOfItsHolder(t *testing.T) {
	for isolated, want := range map[string]string{
		"n2": "T2 holds it, and its coordinator n2 is unreachable",
		"n1": "T2 holds it.",
	} {
		c := enginetest.Cluster(t, engine.Options{})
		enginetest.Must(t, enginetest.Begin(t, c, engine.TxnOptions{}).Lock("zed"))
		enginetest.Must(t, enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"}).Lock("zoe"))
		var waiter *engine.Txn
		for _, key := range []string{"zed", "zoe"} {
			waiter = enginetest.Begin(t, c, engine.TxnOptions{})
			c.Settle(waiter.Submit(engine.Op{Kind: engine.OpLock, Key: key}))
		}
		enginetest.Must(t, c.Partition([][]string{{isolated}}))
		if err := waiter.Put("bob", "1"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s is cut off: got %v, want %q", isolated, err, want)
		}
	}
}
