package twopc

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/status"

	"conclave-stores/internal/rpc"
	"conclave/repl/lang"
)

const (
	order = "PUT bob 1; ENLIST stock reserve item-7; ENLIST pay charge\n"

	bothCommit   = "stock: Prepare(reserve) Commit; pay: Prepare(charge) Commit"
	bothRollBack = "stock: Prepare(reserve) Rollback; pay: Prepare(charge) Rollback"
	bothPrepared = "stock: Prepare(reserve); pay: Prepare(charge)"
)

func hang(ctx context.Context) (*rpc.Reply, error) {
	<-ctx.Done()
	return nil, status.FromContextError(ctx.Err()).Err()
}

// TestScripts compares the calls that each script causes. Afterwards no key may remain.
func TestScripts(t *testing.T) {
	const onlyStock = "stock: Prepare(a) Commit"
	for name, c := range map[string]struct{ script, calls string }{
		"rollback":       {"BEGIN; " + order + "ROLLBACK; BEGIN; COMMIT; GET bob => NIL", ""},
		"nothing else":   {"BEGIN; ENLIST stock a; COMMIT => COMMITTED", onlyStock},
		"no transaction": {"ENLIST stock a => ERROR NO_TXN", ""},
		"unknown name":   {"BEGIN; ENLIST stok a => ERROR NO_SUCH_PARTICIPANT; COMMIT => COMMITTED", ""},
		"not UTF-8":      {`BEGIN; ENLIST stock "\xff" => ERROR LIMIT; COMMIT`, ""},
		"read-only": {`PUT a 1; BEGIN READ ONLY; ENLIST stock a => ERROR READ_ONLY; COMMIT
			BEGIN AS OF 1; ENLIST stock a => ERROR READ_ONLY; COMMIT
			BEGIN; ENLIST stock a; SET TRANSACTION READ ONLY; COMMIT => ERROR READ_ONLY`, ""},
		"failed transaction": {`BEGIN PESSIMISTIC; ENLIST stock a; other: PUT a 1
			PUT a 2 => ERROR CONFLICT; ENLIST pay b => ERROR TXN_ABORTED; COMMIT => ERROR TXN_ABORTED`, ""},
		"conflict after the votes": {"BEGIN; " + order +
			"other: PUT bob 2\nCOMMIT => ERROR CONFLICT; GET bob => 2", bothRollBack},
		"conflict in the catalog": {`CREATE TABLE t (id INT PRIMARY KEY, n INT);
			BEGIN; INSERT INTO t VALUES (1, 1); ` + order + `other: CREATE INDEX i ON t (n);
			COMMIT => ERROR CONFLICT; GET bob => NIL`, bothRollBack},
		"a node is down": {"BEGIN; " + order + "PUT joe 1; KILL n2; COMMIT => ERROR UNAVAILABLE; RECOVER n2",
			bothRollBack},
		"the log's node is down": {"BEGIN; " + order +
			"KILL n3; COMMIT => ERROR UNAVAILABLE; RECOVER n3; GET bob => NIL", ""},
		"the record's outcome is unknown": {"SET one-phase off; BEGIN; " + order +
			"KILL n1 AT decision.logged; COMMIT => ERROR UNAVAILABLE; RECOVER n1; GET bob => NIL", ""},
		"a violated invariant commits": {"INVARIANT zero SUM = 0; BEGIN; " + order +
			"COMMIT => ERROR INVARIANT; GET bob => 1", bothCommit},
		"an invariant ignores the log": {"INVARIANT zero SUM = 0; BEGIN; ENLIST stock a; COMMIT",
			onlyStock},
		"CHANGES omits the log": {`BEGIN; PUT a 1; ENLIST stock a; COMMIT; PUT b 2; CHANGES => ROWS 2
			CHANGES LIMIT 1 => key=a; CHANGES PREFIX "\xff\xff2pc/" => ROWS 4`, onlyStock},
		"rollback to an older savepoint": {`BEGIN; SAVEPOINT s; ENLIST pay b; SAVEPOINT t
			ROLLBACK TO s; ENLIST stock a; COMMIT`, onlyStock},
		"rollback to a newer savepoint": {`BEGIN; ENLIST stock a; SAVEPOINT s; ENLIST pay b
			ROLLBACK TO s; ENLIST pay c; ROLLBACK TO s; ROLLBACK TO u => ERROR NO_SUCH_SAVEPOINT
			COMMIT`, onlyStock},
		"release keeps ENLIST": {"BEGIN; SAVEPOINT s; ENLIST stock a; SAVEPOINT t; RELEASE s; COMMIT",
			onlyStock},
		"release uncovers a savepoint": {`BEGIN; SAVEPOINT s; ENLIST pay b; SAVEPOINT s; RELEASE s
			ROLLBACK TO s; COMMIT`, ""},
		"PREPARE": {"BEGIN; " + order + "PREPARE p => ERROR UNSUPPORTED; COMMIT", bothCommit},
		"BACK": {`PUT a 1; BACK; BEGIN; ENLIST stock a; BACK => ERROR UNSUPPORTED; COMMIT
			RESET; BACK => ERROR UNSUPPORTED`, onlyStock},
		"protocol none": {`SET protocol none; BEGIN; ENLIST stock a => ERROR UNSUPPORTED
			SET protocol two-phase; ENLIST stock a => ERROR UNSUPPORTED; COMMIT`, ""},
		"stepped": {"BEGIN; " + order + "AUTO OFF; COMMIT => WAITING\n" +
			"RUN; EXPECT OK; AUTO ON; GET bob => 1", bothCommit},
		"cancelled before the votes": {"BEGIN PESSIMISTIC; " + order +
			"AUTO OFF; COMMIT => WAITING; ROLLBACK; AUTO ON; GET bob => NIL", ""},
		"cancelled after the votes": {"other: BEGIN; LOCK bob\nBEGIN; " + order +
			"COMMIT => WAITING; UNACKNOWLEDGED => decision=preparing\n" +
			"RESET => ERROR BUSY; ROLLBACK", bothRollBack},
		"the client disconnects": {"BEGIN; " + order +
			"AUTO OFF; COMMIT => WAITING; KILL main; AUTO ON; GET bob => 1", bothCommit},
		"AFTER": {"BEGIN; " + order + "AFTER 1s COMMIT; ADVANCE 2s; GET bob => 1", bothCommit},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, noTimeout)
			h.run(c.script)
			h.expectCalls(c.calls)
			h.expectNoKeys()
		})
	}
}

// The record of the participants is written after the snapshot, and must not conflict with it.
func TestCommitsUnderEveryConfiguration(t *testing.T) {
	for _, setup := range []string{
		"", "CLUSTER NODES 1", "CLUSTER REPLICAS 3", "SET protocol three-phase",
	} {
		h := newHarness(t, noTimeout)
		h.run(setup)
		for _, level := range []string{"READ COMMITTED", "SNAPSHOT", "SERIALIZABLE"} {
			for _, mode := range []string{"OPTIMISTIC", "PESSIMISTIC"} {
				h.run(fmt.Sprintf("DELETE bob; BEGIN %s %s; SCAN => EMPTY; TABLES; %s COMMIT => COMMITTED",
					level, mode, order))
				h.expectCalls(bothCommit)
				h.expectNoKeys()
			}
		}
		h.run("SCAN => bob=1; CHECK")
	}
}

func TestHelpExamples(t *testing.T) {
	for _, st := range []lang.Stmt{lang.Enlist{}, lang.Unacknowledged{}} {
		h := newHarness(t, noTimeout)
		h.run(lang.RowOf(st).Example)
		h.expectCalls("stock: Prepare(reserve) Commit")
	}
}

func TestNoVote(t *testing.T) {
	h := newHarness(t, noTimeout)
	expectText(t, h.run(`BEGIN; PUT bob 1; ENLIST stock fail item-7; ENLIST pay charge
		COMMIT => ERROR TXN_ABORTED; GET bob => NIL`), "stock voted no: out of item-7.")
	h.expectCalls("stock: Prepare(fail) Rollback; pay: Prepare(charge) Rollback")
	h.expectNoKeys()
}

func TestPrepareTimesOut(t *testing.T) {
	h := newHarness(t, 10*time.Millisecond)
	h.on(rpc.Prepare, "pay", hang)
	expectText(t, h.run("BEGIN; "+order+"COMMIT => ERROR UNAVAILABLE; GET bob => NIL"),
		"pay did not vote: timed out")
	h.expectCalls(bothRollBack)
}

func TestInterruptDuringPrepare(t *testing.T) {
	h := newHarness(t, time.Hour)
	h.on(rpc.Prepare, "pay", func(ctx context.Context) (*rpc.Reply, error) {
		h.Interrupt()
		return hang(ctx)
	})
	expectText(t, h.run("BEGIN; "+order+"COMMIT => ERROR UNAVAILABLE; GET bob => NIL"), "interrupted")
	h.expectCalls(bothRollBack)
	h.expectNoKeys()
}

func TestParticipantsAreRecordedBeforePrepare(t *testing.T) {
	h := newHarness(t, noTimeout)
	var keys []string
	h.on(rpc.Prepare, "pay", func(context.Context) (*rpc.Reply, error) {
		keys = h.Cluster().Keys("", 10)
		return nil, nil
	})
	h.run("BEGIN; " + order + "COMMIT")
	if len(keys) != 1 || !strings.HasSuffix(keys[0], participantsSuffix) {
		t.Errorf("during Prepare the committed keys are %q", keys)
	}
}

func TestEachEnlistHasItsOwnID(t *testing.T) {
	seen := map[string]bool{}
	for range 2 { // with the same seed
		h := newHarness(t, noTimeout)
		h.run("BEGIN; ENLIST stock reserve a; ENLIST stock reserve b; COMMIT")
		h.awaitDeliveries()
		calls := map[string]string{}
		for _, r := range h.requests {
			calls[r.TxID] += string(r.Method)
		}
		for id, methods := range calls {
			if seen[id] = true; methods != "PrepareCommit" {
				t.Errorf("%s got %s", id, methods)
			}
		}
	}
	if len(seen) != 4 {
		t.Errorf("four ENLISTs have the IDs %v", seen)
	}
}

func TestOnlySuccessAcknowledges(t *testing.T) {
	h := newHarness(t, noTimeout)
	var attempts atomic.Int32
	isHeld, release := make(chan bool), make(chan bool)
	h.on(rpc.Commit, "pay", func(context.Context) (*rpc.Reply, error) {
		switch attempts.Add(1) {
		case 1:
			return nil, context.Canceled
		case 2:
			return &rpc.Reply{Message: "busy"}, nil
		}
		isHeld <- true
		<-release
		return nil, nil
	})
	expectText(t, h.run("BEGIN; "+order+"COMMIT => COMMITTED"), "pay has not acknowledged Commit")
	<-isHeld
	h.run("SCAN => bob=1; UNACKNOWLEDGED => participant=pay decision=committed attempts=2 error=busy")
	if keys := h.Cluster().Keys(binaryPrefix, 10); len(keys) != 2 {
		t.Errorf("before the acknowledgement the keys are %q", keys)
	}
	close(release)
	h.expectCalls("stock: Prepare(reserve) Commit; pay: Prepare(charge) Commit Commit Commit")
	h.expectNoKeys()
}

func TestDeliveryOutlivesItsCluster(t *testing.T) {
	for _, st := range []string{"RESET", "CLUSTER NODES 2 REPLICAS 3 => ERROR LIMIT"} {
		h := newHarness(t, noTimeout)
		h.on(rpc.Commit, "pay", func(context.Context) (*rpc.Reply, error) { return &rpc.Reply{}, nil })
		h.run("BEGIN; " + order + "COMMIT; " + st + "; UNACKNOWLEDGED => participant=pay")
		h.on(rpc.Commit, "", nil)
		h.expectNoKeys()
	}
}

func TestHangingCommitDoesNotBlock(t *testing.T) {
	h := newHarness(t, time.Hour)
	h.on(rpc.Commit, "pay", hang)
	h.run("BEGIN; " + order + "COMMIT => COMMITTED; UNACKNOWLEDGED => participant=pay attempts=0")
}

func TestEndWaitsForAcknowledgements(t *testing.T) {
	h := newHarness(t, noTimeout)
	var attempts atomic.Int32
	h.on(rpc.Commit, "pay", func(context.Context) (*rpc.Reply, error) {
		return &rpc.Reply{Success: attempts.Add(1) == 3}, nil
	})
	h.run("BEGIN; " + order + "COMMIT")
	notes := h.End().Notes
	if notes != nil || attempts.Load() != 3 || h.Cluster().Keys(binaryPrefix, 1) != nil {
		t.Errorf("after %d attempts, the notes are %q", attempts.Load(), notes)
	}
}

func TestEndReportsWhatIsUnacknowledged(t *testing.T) {
	h := newHarness(t, 10*time.Millisecond)
	h.on(rpc.Commit, "pay", hang)
	h.run("BEGIN; " + order + "COMMIT")
	expectText(t, strings.Join(h.End().Notes, "\n"), "pay has not acknowledged Commit", "is lost")
}

// The simulated coordinator n1 crashes before or after it logs its decision. Nobody may be called
// until it is back.
func TestUnknownOutcome(t *testing.T) {
	for _, c := range []struct{ point, value, calls string }{
		{"votes.in", "NIL", "stock: Rollback; pay: Rollback"},
		{"decision.logged", "1", "stock: Commit; pay: Commit"},
	} {
		for _, begin := range []string{"BEGIN", "BEGIN READ COMMITTED", "BEGIN PESSIMISTIC"} {
			h := newHarness(t, noTimeout)
			h.run(begin + "; " + order + "KILL n1 AT " + c.point + `; COMMIT => ERROR OUTCOME_UNKNOWN
				GET joe; UNACKNOWLEDGED => participant=pay decision=unknown; RESET => ERROR BUSY`)
			h.expectCalls(bothPrepared)
			h.run("RECOVER n1; GET bob => " + c.value)
			h.expectCalls(c.calls)
			h.expectNoKeys()
		}
	}
}

// Whichever node crashes at whichever point, the participants end as the store does.
func TestEveryCrashPoint(t *testing.T) {
	for _, setup := range []string{"SET one-phase off", "CLUSTER REPLICAS 3"} {
		for _, point := range lang.Points() {
			for i := range 6 {
				kill := fmt.Sprintf("KILL n%d AT %s %d", i%2*2+1, point, i/2+1)
				h := newHarness(t, noTimeout)
				h.run(setup + "; BEGIN; " + order + kill + `
					COMMIT => COMMITTED | ERROR UNAVAILABLE | ERROR OUTCOME_UNKNOWN | WAITING
					KILL CLEAR; admin: RECOVER ALL => OK | ERROR NODE_UP; ADVANCE 5s`)
				h.expectNoKeys()
				if h.Cluster().Keys("bob", 1) != nil {
					h.expectCalls(bothCommit)
				} else if len(h.requests) > 0 {
					h.expectCalls(bothRollBack)
				}
				if t.Failed() {
					t.Fatal(setup + "; " + kill)
				}
			}
		}
	}
}

func TestAnalysesRefuseEnlist(t *testing.T) {
	h := newHarness(t, noTimeout)
	h.files["order.kv"] = "BEGIN; " + order + "COMMIT"
	h.run("EXPLORE order.kv => ERROR UNSUPPORTED; COMPARE order.kv => ERROR UNSUPPORTED")
	h.expectCalls("")
}

func TestSaveCallsNobody(t *testing.T) {
	const script = "BEGIN; ENLIST stock fail; COMMIT => ERROR TXN_ABORTED\n"
	h := newHarness(t, noTimeout)
	h.run("BEGIN; ENLIST pay a; COMMIT; RESET\nBEGIN; " + order + "COMMIT\n" + script + "UNACKNOWLEDGED")
	h.awaitDeliveries()
	h.requests = nil
	h.run("SAVE run.kv")
	h.expectCalls("")
	expectText(t, h.files["run.kv"], "ENLIST pay charge => OK\nCOMMIT => COMMITTED\n",
		"ENLIST stock fail => OK\nCOMMIT => ERROR TXN_ABORTED\n")
	newHarness(t, noTimeout).run(h.files["run.kv"])
}
