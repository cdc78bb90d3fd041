package engine

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// The following tests check the crash table of protocol.md. A transaction writes a on n1 and z on n3,
// and one node crashes at a crash point. Each row is run with a coordinator that is a participant
// (n1) and one that is not (n2), and with instant and slow syncs.

// crashCase is a row of the table: which node crashes where, the result that the client gets, and
// the final outcome.
type crashCase struct {
	point  crashpoint.ID
	victim string // "coordinator", or the participant n3
	result string
	final  string
}

var twoPhaseCrashes = []crashCase{
	{crashpoint.PrepareSend, "coordinator", "unknown", "aborted"},
	{crashpoint.PrepareSent, "coordinator", "unknown", "aborted"},
	{crashpoint.VotesIn, "coordinator", "unknown", "aborted"},
	{crashpoint.DecisionAppended, "coordinator", "unknown", "either"},
	{crashpoint.DecisionLogged, "coordinator", "unknown", "committed"},
	{crashpoint.ClientTold, "coordinator", "committed", "committed"},
	{crashpoint.DecisionSentFirst, "coordinator", "committed", "committed"},
	{crashpoint.DecisionSent, "coordinator", "committed", "committed"},
	{crashpoint.AcksIn, "coordinator", "committed", "committed"},
	{crashpoint.PrepareReceived, "n3", "unavailable", "aborted"},
	{crashpoint.PrepareAppended, "n3", "unavailable", "aborted"},
	{crashpoint.PrepareLogged, "n3", "unavailable", "aborted"},
	{crashpoint.VoteSent, "n3", "committed", "committed"},
	{crashpoint.DecisionReceived, "n3", "committed", "committed"},
	{crashpoint.DecisionApplied, "n3", "committed", "committed"},
	{crashpoint.AckSent, "n3", "committed", "committed"},
}

var onePhaseCrashes = []crashCase{
	{crashpoint.PrepareSend, "coordinator", "unknown", "aborted"},
	{crashpoint.PrepareSent, "coordinator", "unknown", "committed"},
	{crashpoint.ClientTold, "coordinator", "committed", "committed"},
	{crashpoint.OnePhaseReceived, "n3", "unknown", "aborted"},
	{crashpoint.OnePhaseLogged, "n3", "unknown", "committed"},
	{crashpoint.OnePhaseAnswered, "n3", "committed", "committed"},
}

// The coordinator runs on n3, and crashes with the participant there.
var colocatedCrashes = []crashCase{
	{crashpoint.PrepareReceived, "n3", "unknown", "aborted"},
	{crashpoint.PrepareAppended, "n3", "unknown", "aborted"},
	{crashpoint.PrepareLogged, "n3", "unknown", "aborted"},
	{crashpoint.VoteSent, "n3", "unknown", "aborted"},
	{crashpoint.DecisionReceived, "n3", "committed", "committed"},
	{crashpoint.DecisionApplied, "n3", "committed", "committed"},
	{crashpoint.AckSent, "n3", "committed", "committed"},
}

// The same for a one-phase commit.
var colocatedOnePhaseCrashes = []crashCase{
	{crashpoint.OnePhaseReceived, "n3", "unknown", "aborted"},
	{crashpoint.OnePhaseLogged, "n3", "unknown", "committed"},
	{crashpoint.OnePhaseAnswered, "n3", "unknown", "committed"},
}

func TestCrashTable(t *testing.T) {
	for _, coordinator := range []base.NodeID{1, 2} {
		for _, sync := range []time.Duration{0, 5 * time.Millisecond} {
			for _, row := range twoPhaseCrashes {
				runCrash(t, coordinator, sync, row, "a", "z")
			}
			for _, row := range onePhaseCrashes {
				runCrash(t, coordinator, sync, row, "z")
			}
		}
	}
	for _, sync := range []time.Duration{0, 5 * time.Millisecond} {
		for _, row := range colocatedCrashes {
			runCrash(t, 3, sync, row, "a", "z")
		}
		for _, row := range colocatedOnePhaseCrashes {
			runCrash(t, 3, sync, row, "z")
		}
	}
}

func runCrash(t *testing.T, coordinator base.NodeID, sync time.Duration, row crashCase, keys ...string) {
	name := fmt.Sprintf("%d keys, coordinator %v, sync %v, %s crashes at %v", len(keys), coordinator, sync, row.victim, row.point)
	t.Run(name, func(t *testing.T) {
		h := newHarness(t, Options{
			KeepOutcomes: true, KeepVersions: true,
			Settings: Settings{Sync: sync, LatencyMin: time.Millisecond},
		})
		for _, key := range keys {
			h.store(key, "old")
		}
		h.advance(time.Second)
		victim := base.NodeID(3)
		if row.victim == "coordinator" {
			victim = coordinator
		}
		x := h.begin(TxnOptions{Node: coordinator.String()})
		for _, key := range keys {
			h.put(x, key, "new")
		}
		h.crashAt(victim, row.point)
		k := x.Submit(Op{Kind: OpCommit})
		h.advance(time.Minute)
		if !h.isDown(victim) || len(h.world.ArmedCrashPoints()) > 0 {
			t.Fatalf("%v was not reached", row.point)
		}
		if got := commitResult(k); got != row.result {
			t.Errorf("with %v down the client got %s, want %s: %v", victim, got, row.result, k.Result().Err)
		}
		h.recover(victim.String())
		h.advance(time.Minute)
		h.checkClean()
		status, _ := h.Status(x.ID())
		for _, key := range keys {
			final := map[string]string{"old": "aborted", "new": "committed"}[h.value(key)]
			if final != row.final && row.final != "either" {
				t.Errorf("outcome is %s at key %s, want %s", final, key, row.final)
			}
			if status.Outcome != final {
				t.Errorf("STATUS says %s, but the outcome is %s at key %s", status.Outcome, final, key)
			}
		}
	})
}

// commitResult classifies the result of a COMMIT.
func commitResult(k *Ticket) string {
	switch err := k.Result().Err; {
	case !k.Done():
		return "nothing"
	case err == nil:
		return "committed"
	case errors.Is(err, ErrOutcomeUnknown):
		return "unknown"
	case errors.Is(err, ErrUnavailable):
		return "unavailable"
	}
	return "something else"
}

// The following tests cover crashes between the crash points, and participants in doubt.

// A node may crash between any two effects (rule D1), not only at the named crash points. This test
// reruns a transaction with each node crashing one effect later each time. Both participants must
// reach the same outcome, consistent with the client's result.
func TestCrashBetweenEffects(t *testing.T) {
	preceding := map[string]int{} // crashes, by the event that preceded them
	for _, coordinator := range []base.NodeID{1, 2} {
		for _, sync := range []time.Duration{0, 5 * time.Millisecond} {
			for victim := base.NodeID(1); victim <= 3; victim++ {
				count := 0
				for crashAtEffect(t, coordinator, victim, sync, count+1, preceding) {
					count++
				}
				if count < 5 && (victim != 2 || coordinator == 2) { // otherwise n2 is not involved
					t.Errorf("n%d crashed only %d times", victim, count)
				}
			}
		}
	}
	for _, event := range []string{"append", "send", "sync", "answer", "decision.logged"} {
		if preceding[event] == 0 {
			t.Errorf("no crash directly followed %q: %v", event, preceding)
		}
	}
}

// crashAtEffect runs a transaction in which a node is set to crash before its n-th effect, and
// reports whether it did.
func crashAtEffect(
	t *testing.T, coordinator, victim base.NodeID, sync time.Duration, n int, preceding map[string]int,
) bool {
	name := fmt.Sprintf("%v coordinates, sync %v, %v crashes before effect %d", coordinator, sync, victim, n)
	h := newHarness(t, Options{Trace: 1 << 12, Settings: Settings{Sync: sync, LatencyMin: time.Millisecond}})
	h.store("a", "old")
	h.store("z", "old")
	h.advance(time.Second)
	x := h.put(h.begin(TxnOptions{Node: coordinator.String()}), "a", "new", "z", "new")
	h.must(h.KillAtEffect(victim.String(), n))
	before := h.TraceTotal()
	k := x.Submit(Op{Kind: OpCommit})
	h.advance(time.Minute)
	if !h.isDown(victim) {
		return false
	}
	last := ""
	for _, e := range h.Trace(int(h.TraceTotal() - before)) {
		if e.EventKind() == TraceEffectCrash {
			preceding[last]++
		} else if e.Node == victim.String() {
			last = e.Event
		}
	}
	h.recover(victim.String())
	h.advance(time.Minute)
	h.checkClean()
	a, z := h.value("a"), h.value("z")
	result := commitResult(k)
	switch {
	case a != z:
		t.Errorf("%s: a is %s and z is %s", name, a, z)
	case result == "committed" && a != "new", result == "unavailable" && a != "old":
		t.Errorf("%s: the client got %s, but a is %s", name, result, a)
	case result == "nothing" || result == "something else":
		t.Errorf("%s: the client got %s", name, result)
	}
	return true
}

// An autocommit statement gets a result even if its coordinator crashes during BEGIN.
func TestAutocommitCrashDuringBegin(t *testing.T) {
	h := newHarness(t, Options{Trace: 1 << 12})
	h.must(h.KillAtEffect("n1", 1))
	k := h.SubmitAuto(TxnOptions{Node: "n1"}, Op{Kind: OpPut, Key: "a", Value: "1"})
	h.advance(time.Minute)
	if !h.isDown(1) || !k.Done() || commitResult(k) != "unavailable" {
		t.Errorf("n1 is down: %v; the client got %s", h.isDown(1), commitResult(k))
	}
}

// inFlight returns the message of the given kind that is in flight to a node. It returns a copy,
// because a delivered message is recycled.
func (h *harness) inFlight(kind string, to int) sim.Event {
	h.Helper()
	for _, e := range h.world.Sim.Pending() {
		if e.Msg != nil && e.Msg.Kind() == kind && int(e.To) == to {
			e.Msg = msg.Decode(codec.NewDecoder(msg.Append(nil, e.Msg)))
			return e
		}
	}
	h.Fatalf("no %s is in flight to n%d", kind, to)
	return sim.Event{}
}

// A participant may learn of an abort from a peer while the coordinator is still collecting votes
// (rule D4). It then votes no on a duplicate PREPARE, with that as the reason.
func TestDuplicatePrepareAfterPeerAbort(t *testing.T) {
	for name, restart := range map[string]bool{"in memory": false, "after a restart": true} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, Options{Settings: Settings{
				LatencyMin: time.Millisecond, VoteTimeout: time.Hour, TwoPhaseAlways: true,
			}})
			x := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1")
			h.world.Sim.Drop(2, 1, 1) // drops its PREPARE to n1
			k := x.Submit(Op{Kind: OpCommit})
			prepare := h.inFlight("PREPARE", 3)
			// Drop n3's vote and inquiries. n3 then asks n1, which has no record and aborts.
			h.world.Sim.Drop(3, 2, 100)
			h.runUntil("prepared", func() bool { return h.inDoubt(3) == 1 })
			h.runUntil("aborted", func() bool { return h.inDoubt(3) == 0 })
			h.world.Sim.Heal()
			if restart {
				// A later write of z shows in the log that the transaction is no longer in doubt.
				h.store("z", "other")
				h.world.Nodes[3].Crash("killed")
				if err := h.world.Nodes[3].Recover(); err != nil {
					t.Fatal(err)
				}
				prepare.Incarnation = h.world.Nodes[3].Incarnation()
			}
			h.world.Fire(prepare)
			vote := h.inFlight("VOTE", 2).Msg.(*msg.Vote)
			if vote.Yes || vote.Reason.Code != msg.AbortedByPeer {
				t.Errorf("vote = %v", vote)
			}
			h.advance(time.Second)
			if err := k.Result().Err; !errors.Is(err, ErrUnavailable) {
				t.Errorf("Commit = %v, want ErrUnavailable", err)
			}
		})
	}
}

// A checkpoint drops COMMIT from the coordinator's log, and it is still the decision.
func TestVerdictSurvivesACheckpoint(t *testing.T) {
	c, err := New(Options{})
	noError(t, err, c.KillAt("n1", "client.told", 1), commitPairs(t, c, "kim", "1", "zoe", "1"),
		c.Partition([][]string{{"n1"}, {"n2", "n3"}}), c.Recover("n1"), c.Checkpoint("n1"))
	for _, state := range []string{"up", "down"} {
		if inDoubt := c.InDoubt(); len(inDoubt) != 2 || inDoubt[0].Verdict != view.DecisionCommit {
			t.Errorf("while n1 is %s, the transactions in doubt are %+v", state, inDoubt)
		}
		if state == "up" {
			noError(t, c.Kill("n1"))
		}
	}
}

// The following tests cover requests that arrive twice, late, or after their transaction has
// ended. Keys a and b are on n1, k is on n2, and z is on n3.

// newSlowHarness returns a cluster whose messages take a millisecond.
func newSlowHarness(t *testing.T, s Settings) *harness {
	s.LatencyMin = time.Millisecond
	return newHarness(t, Options{Settings: s})
}

// intercept removes a message from the network.
func (h *harness) intercept(kind string, to int) sim.Event {
	h.Helper()
	e, _ := h.world.Sim.Take(h.inFlight(kind, to).Seq)
	return e
}

// deliverLate delivers an intercepted message, even if its node has restarted since.
func (h *harness) deliverLate(e sim.Event) {
	e.Incarnation = h.world.Nodes[e.To].Incarnation()
	h.world.Fire(e)
}

// checkVoteNo fails the test unless the vote in flight is no, for the given reason.
func (h *harness) checkVoteNo(coordinator int, code msg.Code) {
	h.Helper()
	if v := h.intercept("VOTE", coordinator).Msg.(*msg.Vote); v.Yes || v.Reason.Code != code {
		h.Errorf("vote = %v", v)
	}
	if n := h.inDoubt(1); n != 0 {
		h.Errorf("%d transactions hold intents on n1", n)
	}
}

// A PREPARE that was aborted while it was queued gets a no when it arrives again (rule C5).
func TestDuplicateOfAbortedQueuedPrepare(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	holder := h.begin(TxnOptions{Node: "n1"})
	if err := holder.Lock("a"); err != nil {
		t.Fatal(err)
	}
	k := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1").Submit(Op{Kind: OpCommit})
	prepare := h.inFlight("PREPARE", 1)
	h.runUntil("waits", func() bool { return k.Txn().State() == "waiting" })
	if err := k.Cancel(); err != nil {
		t.Fatal(err)
	}
	h.deliver("ABORT", 1)
	holder.Rollback()
	h.deliverLate(prepare)
	h.checkVoteNo(2, msg.RolledBack)
	h.advance(time.Minute)
	h.checkClean()
}

// A participant remembers a no (rule P5). It must not execute a duplicate of a rejected request,
// even if the conflict is gone, because the client already has its error.
func TestDuplicateOfRejectedRequest(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	h.store("a", "old")
	x := h.begin(TxnOptions{Node: "n2", Isolation: Serializable})
	x.Get("a")
	h.put(x, "b", "1")
	writer := h.put(h.begin(TxnOptions{Node: "n3"}), "a", "new", "z", "new").Submit(Op{Kind: OpCommit})
	h.runUntil("an intent on a", func() bool { return h.inDoubt(1) == 1 })
	k := x.Submit(Op{Kind: OpCommit})
	request := h.inFlight("ONEPHASE", 1)
	h.deliver("ONEPHASE", 1)
	if err := writer.Cancel(); err != nil {
		t.Fatal(err)
	}
	h.advance(time.Minute)
	if err := k.Result().Err; !errors.Is(err, ErrConflict) {
		t.Fatalf("Commit = %v", err)
	}
	h.deliverLate(request)
	h.advance(time.Minute)
	if got := h.value("b"); got != "" {
		t.Errorf("the client got CONFLICT, but b is %q", got)
	}
	h.checkClean()
}

// A participant without a record of a transaction syncs ABORTED before it reports abort to a peer
// (rule D4). The peer then aborts, so the participant must vote no from then on, across crashes.
func TestPeerAbortSurvivesCrash(t *testing.T) {
	h := newSlowHarness(t, Settings{VoteTimeout: time.Hour})
	h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1").Submit(Op{Kind: OpCommit})
	prepare := h.intercept("PREPARE", 1)
	h.world.Sim.Drop(3, 2, 100)
	h.runUntil("prepared", func() bool { return h.inDoubt(3) == 1 })
	h.runUntil("n1 replies", func() bool { return h.inDoubt(3) == 0 })
	if n := h.records(1, wal.TypeAborted); n != 1 {
		t.Errorf("n1's log has %d ABORTED records, want 1", n)
	}
	h.kill("n1")
	h.world.Nodes[1].Recover()
	h.deliverLate(prepare)
	h.checkVoteNo(2, msg.AbortedByPeer)
}

// A request rejoins a queue that was lost in a crash (rule P5).
func TestQueuedPrepareRequeuesAfterCrash(t *testing.T) {
	h := newHarness(t, Options{})
	h.crashAt(2, crashpoint.VotesIn)
	h.put(h.begin(TxnOptions{Node: "n2"}), "a", "first", "z", "first").Submit(Op{Kind: OpCommit})
	h.runUntil("n2 is down", func() bool { return h.isDown(2) })
	k := h.put(h.begin(TxnOptions{Node: "n3"}), "a", "second", "b", "second").Submit(Op{Kind: OpCommit})
	h.runUntil("waits", func() bool { return k.Txn().State() == "waiting" })
	h.advance(50 * time.Millisecond)
	h.world.Nodes[1].Crash("killed")
	if err := h.world.Nodes[1].Recover(); err != nil {
		t.Fatal(err)
	}
	h.advance(10 * time.Second)
	if k.Done() {
		t.Fatalf("the commit did not wait: %+v", k.Result())
	}
	h.recover("n2")
	h.advance(time.Second)
	if !k.Done() || k.Result().Err != nil {
		t.Errorf("done: %v, %v", k.Done(), k.Result().Err)
	}
	h.checkClean()
}

// A participant keeps a transaction's outcome across checkpoints and crashes, so that it can answer
// a peer (rule G2).
func TestCheckpointKeepsOutcomeForPeer(t *testing.T) {
	h := newHarness(t, Options{})
	h.crashAt(2, crashpoint.DecisionSentFirst)
	h.crashAt(3, crashpoint.VoteSent)
	h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1").Submit(Op{Kind: OpCommit})
	h.advance(time.Second)
	if !h.isDown(2) || !h.isDown(3) {
		t.Fatal("the coordinator and a participant should be down")
	}
	h.store("b", "1") // a later transaction, which carries a watermark
	if err := h.Checkpoint("n1"); err != nil {
		t.Fatal(err)
	}
	h.kill("n1")
	h.recover("n1")
	h.recover("n3")
	h.advance(time.Minute)
	if n := h.inDoubt(3); n != 0 {
		t.Errorf("%d in doubt on n3, although n1 knows the outcome", n)
	}
	h.recover("n2")
	h.checkClean()
	if a, z := h.value("a"), h.value("z"); a != "1" || z != "1" {
		t.Errorf("a is %q, z is %q", a, z)
	}
}

// The setting for ordered prepares may change during a vote (rule P3).
func TestOrderedPrepareDisabledDuringVote(t *testing.T) {
	h := newSlowHarness(t, Settings{OrderedPrepare: true})
	k := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "k", "1", "z", "1").Submit(Op{Kind: OpCommit})
	if err := h.SetSettings(Settings{LatencyMin: time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	h.advance(time.Minute)
	if !k.Done() || k.Result().Err != nil {
		t.Errorf("done: %v, %v", k.Done(), k.Result().Err)
	}
	h.checkClean()
}

// A WAITING message that arrives after its wait is over must not be applied to the transaction's
// next request, such as the read that follows a lock.
func TestLateWaitingIsIgnored(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	holder := h.begin(TxnOptions{Node: "n2"})
	if err := holder.Lock("a"); err != nil {
		t.Fatal(err)
	}
	x := h.begin(TxnOptions{Node: "n3", Pessimistic: true})
	k := x.Submit(Op{Kind: OpIncr, Key: "a", By: 1})
	h.deliver("LOCK", 1)
	late := h.intercept("WAITING", 3)
	holder.Submit(Op{Kind: OpRollback})
	h.deliver("RELEASE", 1)
	h.deliver("GRANTED", 3)
	h.inFlight("READ", 1)
	h.deliverLate(late)
	if _, waits := k.Waits(); waits {
		t.Error("the read is reported as waiting")
	}
	h.advance(time.Second)
	if !k.Done() || k.Result().Value != "1" {
		t.Errorf("%+v", k.Result())
	}
}

// The coordinator cannot abort a deadlock victim whose one-phase request is at the participant. It
// withdraws the request (rules C6, L3).
func TestOnePhaseVictimIsWithdrawn(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	old := h.begin(TxnOptions{Node: "n2"})
	if err := old.Lock("b"); err != nil {
		t.Fatal(err)
	}
	young := h.begin(TxnOptions{Node: "n3"})
	if err := young.Lock("a"); err != nil {
		t.Fatal(err)
	}
	k := h.put(young, "b", "1").Submit(Op{Kind: OpCommit})
	h.runUntil("the younger transaction waits", func() bool { return k.Txn().State() == "waiting" })
	wait := old.Submit(Op{Kind: OpLock, Key: "a"})
	h.runUntil("its request is withdrawn", func() bool {
		return slices.ContainsFunc(h.world.Sim.Pending(), func(e sim.Event) bool {
			return e.Msg != nil && e.Msg.Kind() == "WITHDRAW"
		})
	})
	if k.Done() {
		t.Error("the client got a result before the participant replied")
	}
	h.advance(time.Second)
	if !errors.Is(k.Result().Err, ErrDeadlock) || !wait.Done() || wait.Result().Err != nil {
		t.Errorf("%v, and %+v", k.Result().Err, wait.Result())
	}
	old.Rollback()
	h.checkClean()
}
