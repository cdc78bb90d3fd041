package client_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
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
	w.KeepsErrorSources = true
	return clienterr.Builder{World: w, Txn: 1, Node: 1}
}

// namedMessage calls T1 "ann", and any other transaction "bob".
func namedMessage(err error) string {
	return err.(*view.Error).MessageNamed(func(id uint64) string {
		return map[bool]string{true: "ann", false: "bob"}[id == 1]
	})
}

// The kind of an error says whether to retry, and its message gives each party its own role.
func TestErrorOfEachFailure(t *testing.T) {
	b := newErrorBuilder()
	type reason = msg.Reason
	for _, test := range []struct {
		reason reason
		kind   error
		text   string
	}{
		{reason{Code: msg.NewerVersion}, view.ErrConflict,
			"zoe was written by bob @8, after ann's snapshot @6"},
		{reason{Code: msg.ReadConflict}, view.ErrConflict, "ann aborted: it read zoe, which bob is"},
		{reason{Code: msg.LockLost}, view.ErrConflict, "ann lost its lock on zoe"},
		{reason{Code: msg.Uncertain}, view.ErrConflict, "bob wrote it @8, after ann's snapshot @6"},
		{reason{Code: msg.VotedNo, Node: 2}, view.ErrConflict, "n2 voted no, because of VOTE n2 NO"},
		{reason{Code: msg.Deadlock}, view.ErrDeadlock,
			"ann waits for bob in a cycle; ann is the youngest"},
		{reason{Code: msg.Deadlock, ByPriority: true}, view.ErrDeadlock, "ann has the lowest priority"},
		{reason{Code: msg.Deadlock, Policy: base.WaitDie}, view.ErrDeadlock,
			"ann would wait at zoe for the older bob"},
		{reason{Code: msg.Deadlock, Policy: base.WoundWait}, view.ErrDeadlock,
			"the older bob needed; under wound-wait ann is"},
		{reason{Code: msg.Locked}, view.ErrLocked, "bob holds zoe, and NOWAIT"},
		{reason{Code: msg.LockTimeout}, view.ErrLocked, "bob holds zoe, and the lock-timeout"},
		{reason{Code: msg.SnapshotTooOld}, view.ErrLimit,
			"below @8 were garbage-collected: cannot read at @6"},
		{reason{Code: msg.TooManyParticipants}, view.ErrLimit, "limit of three-phase commit"},
		{reason{Code: msg.NotInteger}, view.ErrNotInteger, "zoe is not"},
		{reason{Code: msg.OutcomeUnknown, Node: 2, Range: 2}, view.ErrOutcomeUnknown,
			"n2 did not report the outcome of ann"},
		{reason{Code: msg.AbortedByPeer}, view.ErrUnavailable, "inquired about ann"},
		{reason{Code: msg.AbortedByPeer, Node: 2}, view.ErrUnavailable, "n2 aborted ann"},
		{reason{Code: msg.LockExpired}, view.ErrUnavailable, "ann aborted: its locks outlived lock-ttl"},
		{reason{Code: msg.NoTimestamp, Node: 2}, view.ErrUnavailable, "oracle on n2"},
		{reason{Code: msg.RangeSplit}, view.ErrUnavailable, "split during the vote on ann"},
		{reason{Code: msg.RangeSplit, Node: 2}, view.ErrUnavailable, "stale route to n2"},
		{reason{Code: msg.BelowWatermark}, view.ErrUnavailable, "request of ann is too old"},
		{reason{Code: msg.HeuristicAbort, Node: 2}, view.ErrUnavailable, "n2 voted no, because RESOLVE"},
		{reason{Code: msg.DiskFull, Node: 2}, view.ErrUnavailable, "disk of n2 is full"},
		{reason{Code: msg.Refused, Node: 2}, view.ErrUnavailable, "n2 is down"},
		{reason{Code: msg.Timeout, Node: 2, Range: 2}, view.ErrUnavailable, "n2 did not reply"},
	} {
		r := test.reason
		r.Key = "zoe"
		r.Txn = 5
		r.TS, r.ReadTS = 8, 6
		e := b.FromReason(r).(*view.Error)
		if e.Kind != test.kind || !strings.Contains(namedMessage(e), test.text) {
			t.Errorf("%v: got %v, want %v with %q", r.Code, e, test.kind, test.text)
		}
		hasPlace := e.Key == "zoe" && e.Node == cmp.Or(r.Node, 3).String()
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
		{expecting(long + "x"), "n3", "not " + long + "…."},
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
