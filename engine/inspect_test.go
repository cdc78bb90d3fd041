package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/internal/effect"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// commitUntilCrash begins a commit on n1 and n3, and crashes a node at a point of it. n2 coordinates.
func commitUntilCrash(t *testing.T, o Options, node, point string) *harness {
	h := newHarness(t, o)
	txn := h.put(h.begin(TxnOptions{Node: "n2", Isolation: Serializable}), "bob", "1, 2", "zoe", "3")
	if err := txn.Scan("Doe, J", "Roe, R)", 7, func(_, _ string) bool { return true }); err != nil {
		t.Fatal(err)
	}
	if err := h.KillAt(node, point, 1); err != nil {
		t.Fatal(err)
	}
	_, _ = txn.Commit() // the outcome depends on the crash
	return h
}

func TestTracePayloads(t *testing.T) {
	h := commitUntilCrash(t, Options{Trace: 1000}, "n2", "votes.in")
	h.kill("n3")
	h.recover("n3")
	_ = h.Delay("n1", "n3", time.Second)
	_ = h.Partition([][]string{{"n3"}})
	_ = h.Resolve(1, false, "n1")

	tests := []struct {
		event, word string
		want        view.Payload
	}{
		{"submit", "SCAN", view.Payload{
			Isolation: "serializable", Mode: view.ModeOptimistic, From: "Doe, J", To: "Roe, R)", Limit: 7,
		}},
		{view.PointPrepareSend, "", view.Payload{Plan: view.ListOf(
			view.PlannedParticipant{Range: "r1", Node: "n1", NumWrites: 1},
			view.PlannedParticipant{Range: "r3", Node: "n3", NumWrites: 1},
		)}},
		{"append", view.RecordPrepared, view.Payload{
			Writes: view.ListOf(view.Write{Key: "bob", Value: "1, 2"}), NumWrites: 1,
			Reads: view.ListOf(view.KeySpan{From: "Doe, J", To: "Roe, R)"}), NumReads: 1,
		}},
		{"append", view.RecordStart, view.Payload{InDoubt: view.ListOf[uint64](1)}},
		{"append", view.RecordAborted, view.Payload{IsHeuristic: true}},
		{view.EventDelay, "", view.Payload{Link: view.Link{From: "n1", To: "n3", Delay: time.Second}}},
		{view.EventPartition, "", view.Payload{Sides: view.ListOf(view.ListOf("n3"), view.ListOf("n1", "n2"))}},
	}
	for _, test := range tests {
		var got []view.Payload
		for _, v := range h.Trace(0) {
			if v.Event == test.event && typeOf(&v) == test.word {
				got = append(got, v.Payload)
			}
		}
		if !slices.Contains(got, test.want) {
			t.Errorf("%s %s has the payloads %+v, want %+v", test.event, test.word, got, test.want)
		}
	}
}

// A full trace is compared with one that is large enough for the same run.
func TestFullTraceDropsRepeatedRounds(t *testing.T) {
	const limit = 1000
	tests := []struct {
		name, node, point string
		replicas          int
	}{
		{"inquiries", "n2", "decision.logged", 1},
		{"resends", "n3", "vote.sent", 1},
		{"elections", "n2", "votes.in", 3},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			run := func(limit int) *harness {
				h := commitUntilCrash(t, Options{Trace: limit, Replicas: test.replicas}, test.node, test.point)
				if test.replicas > 1 {
					_ = h.Drop("n1", "n3", 1_000_000)
				}
				for i := 0; i < 10_000 && h.TraceTotal() < 4000; i++ {
					h.Advance(5 * time.Second)
				}
				h.recover(test.node)
				return h
			}
			h := run(limit)
			kept, whole := h.Trace(0), run(1<<20).Trace(0)
			if len(kept) > limit || len(whole) < 4*limit || kept[0].Seq != 1 {
				t.Fatalf("kept %d of %d events, from number %d", len(kept), len(whole), kept[0].Seq)
			}
			if got, want := countEvents(kept), countEvents(whole); !maps.Equal(got, want) {
				t.Errorf("counted %v, want %v", got, want)
			}
			checkSelection(t, kept, whole)
			if recent := h.Trace(2 * limit); recent[0].Seq <= h.TraceTotal()-2*limit {
				t.Errorf("event %d is not among the last %d", recent[0].Seq, 2*limit)
			}
		})
	}
}

// The first events of a transaction in doubt outlast any number of repeats, which take bounded space.
func TestRepeatsNeverDisplaceADecision(t *testing.T) {
	tests := []struct {
		name                string
		limit, numReaders   int
		latency             time.Duration
		value               string // that the readers write instead, if it is not ""
		maxKept, numSeconds int
	}{
		{name: "readers that arrive", limit: 10_000, numReaders: 100, maxKept: 10_000},
		{name: "readers that wait", limit: 10_000, numReaders: 60, maxKept: 10_000, numSeconds: 5},
		{name: "more kept repeats than fit", limit: 1000, numReaders: 30, maxKept: 3000, numSeconds: 20},
		{name: "slow messages", limit: 1000, numReaders: 10, latency: 3 * time.Second, maxKept: 3000, numSeconds: 60},
		{name: "long values", limit: 10_000, numReaders: 1, value: strings.Repeat("v", 1<<19), maxKept: 10_000, numSeconds: 8},
		{name: "a whole trace", limit: tooling.WholeTrace, numReaders: 1, maxKept: 11_000, numSeconds: 300},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			h := commitUntilCrash(t, Options{Trace: test.limit}, "n2", "decision.logged")
			numDeciding := h.TraceTotal()
			_ = h.Delay("n1", "n3", test.latency)
			for range test.numReaders {
				txn := h.begin(TxnOptions{Node: "n1"})
				op := Op{Kind: OpGet, Key: "bob"}
				if test.value != "" {
					h.put(txn, "bob", test.value)
					op = Op{Kind: OpCommit}
				}
				h.Settle(txn.Submit(op))
			}
			h.Advance(time.Duration(test.numSeconds) * time.Second)
			kept := h.Trace(0)
			if len(kept) > test.maxKept || len(kept) == int(h.TraceTotal()) {
				t.Errorf("kept %d of %d events", len(kept), h.TraceTotal())
			}
			if len(kept) < int(numDeciding) || kept[numDeciding-1].Seq != numDeciding {
				t.Errorf("some of the first %d events were dropped", numDeciding)
			}
		})
	}
}

// After a wait, other work drops the oldest events again.
func TestFullTraceAfterAWait(t *testing.T) {
	const limit = 1000
	h := commitUntilCrash(t, Options{Trace: limit}, "n2", "decision.logged")
	h.Settle(h.begin(TxnOptions{Node: "n1"}).Submit(Op{Kind: OpGet, Key: "bob"}))
	h.Advance(time.Minute)
	h.recover("n2")
	for end := h.TraceTotal() + 3*limit; h.TraceTotal() < end; {
		if _, err := h.put(h.begin(TxnOptions{}), "ann", "1").Commit(); err != nil {
			t.Fatal(err)
		}
	}
	if kept := h.Trace(0); len(kept) != limit || kept[0].Seq != h.TraceTotal()-limit+1 {
		t.Errorf("kept %d of %d events, from number %d", len(kept), h.TraceTotal(), kept[0].Seq)
	}
}

func countEvents(trace []TraceView) map[[4]string]int {
	counts := map[[4]string]int{}
	for _, v := range trace {
		counts[[4]string{v.Node, v.Event, typeOf(&v), v.Peer}] += 1 + v.Repeats
	}
	return counts
}

// checkSelection checks that the kept events are unchanged, and that they have all events of each of
// their messages, and every record of a transaction.
func checkSelection(t *testing.T, kept, whole []TraceView) {
	hasEvent, hasMessage := map[uint64]bool{}, map[uint64]bool{}
	for _, v := range kept {
		hasEvent[v.Seq] = true
		hasMessage[v.Message] = v.Message != 0
		v.Repeats, v.RepeatedUntil = 0, 0
		if v != whole[v.Seq-1] {
			t.Fatalf("event %d is %+v, want %+v", v.Seq, v, whole[v.Seq-1])
		}
	}
	for _, v := range whole {
		isNeeded := hasMessage[v.Message] || (v.EventKind() == effect.Appended && v.Txn != 0)
		if isNeeded && !hasEvent[v.Seq] {
			t.Fatalf("event %d was dropped: %s %s", v.Seq, v.Event, v.Detail)
		}
	}
}

// The following tests cover single views in states that random runs seldom reach.

// A replica that has received a snapshot has no record of the deletion in its log.
func TestSummaryListsDeletedKeysLast(t *testing.T) {
	h := newHarness(t, Options{Nodes: 4, Replicas: 3, KeepVersions: true})
	h.store("a", "1", "b", "1")
	h.Settle(h.SubmitAuto(TxnOptions{}, Op{Kind: OpDelete, Key: "a"}))
	noError(t, h.MoveReplica("a", "n2", "n4"))
	for limit := 1; limit <= 3; limit++ {
		got, _ := h.Cluster.Tooling().ReplicaSummary("n4", SummaryLimits{Keys: limit, Versions: 1})
		hasName := func(k KeyView, name string) bool { return k.Key == name }
		if want := firstN([]string{"b", "a"}, limit); got.AllKeys != 2 || !slices.EqualFunc(got.Keys, want, hasName) {
			t.Errorf("limit %d: got %v of %d keys, want %v of 2", limit, got.Keys, got.AllKeys, want)
		}
	}
}

// A node that has missed a split can get the right half before its left half has applied the split.
func TestSummaryCountsKeysOfBothHalvesOnce(t *testing.T) {
	h := newHarness(t, Options{Replicas: 3})
	h.store("a", "1", "c", "1")
	h.store("a", "2")
	noError(t, h.Kill("n3"), h.Split("b", ""), h.Lead("c", "n2"), h.Drop("n1", "n3", 1000))
	h.store("d", "1")
	h.recover("n3")
	got, _ := h.Cluster.Tooling().ReplicaSummary("n3", SummaryLimits{Keys: 9, Versions: 1})
	if len(got.Keys) != 3 || got.AllKeys != 3 {
		t.Errorf("got %v of %d keys, want a, c and d", got.Keys, got.AllKeys)
	}
}

// Participant lists are cached. They must show the current names, also after a split has changed
// how a node's ranges are named.
func TestParticipantNamesAfterSplit(t *testing.T) {
	h := newHarness(t, Options{})
	commit := func(want []Participant, pairs ...string) {
		h.Helper()
		for range 2 { // the second commit hits the cache
			info, err := h.put(h.begin(TxnOptions{}), pairs...).Commit()
			if err != nil || !slices.Equal(info.Participants, want) {
				h.Errorf("%v: %v, %v", pairs, info.Participants, err)
			}
		}
	}
	yes := func(node, rangeName, replica string) Participant {
		return Participant{Node: node, Vote: "yes", Replica: replica, Range: rangeName}
	}
	n1, n2, n3 := yes("n1", "r1", "n1"), yes("n2", "r2", "n2"), yes("n3", "r3", "n3")
	commit([]Participant{n1}, "a", "1")
	commit([]Participant{n1, n3}, "a", "1", "z", "1")
	commit([]Participant{n2, n3}, "k", "1", "z", "1")
	commit([]Participant{n1, n2, n3}, "a", "1", "k", "1", "z", "1")
	if err := h.Split("c", ""); err != nil {
		t.Fatal(err)
	}
	commit([]Participant{yes("n1", "r1", "r1@n1"), n3}, "a", "1", "z", "1")
	commit([]Participant{yes("n1", "r4", "r4@n1"), n3}, "d", "1", "z", "1")

	// The cached list of the same ranges must not hide that one of them has only a lock.
	x := h.put(h.begin(TxnOptions{}), "d", "2")
	h.must(x.Lock("z"))
	info, err := x.Commit()
	n3.ReadOnly = true
	if err != nil || !slices.Equal(info.Participants, []Participant{yes("n1", "r4", "r4@n1"), n3}) {
		t.Errorf("with a lock on z: %v, %v", info.Participants, err)
	}
}

// commitByPercolator starts the commit of a transaction on n1. Its primary is kim on n2, and its
// secondary zoe on n3.
func commitByPercolator(t *testing.T) (*harness, *Ticket) {
	c := newHarness(t, Options{Settings: Settings{Protocol: Percolator, LockTTL: 100 * time.Millisecond}})
	return c, c.put(c.begin(TxnOptions{Node: "n1"}), "kim", "1", "zoe", "1").Submit(Op{Kind: OpCommit})
}

func TestViewOfPercolatorLocks(t *testing.T) {
	for name, test := range map[string]struct {
		crashPoint string
		then       func(c *harness)
		want       string
	}{
		"young": {"votes.in", func(*harness) {},
			"kim on n2, true, 70ms: undecided at n2 kim; zoe on n3, false, 70ms: undecided at n2 kim; "},
		"rolled back": {"votes.in", func(c *harness) { c.advance(time.Second); c.value("kim") },
			"zoe on n3, false, 0s: abort at n2 ; "},
		"the primary is down": {"votes.in", func(c *harness) { c.kill("n2") },
			"zoe on n3, false, 70ms: unknown at n2 ; "},
		"committed": {"decision.logged", func(*harness) {}, "zoe on n3, false, 70ms: commit at n2 ; "},
		"only the transaction record is left": {"decision.logged", func(c *harness) {
			for range 200 {
				c.store("lea", "1")
			}
			noError(t, c.Checkpoint("n2"))
		}, "zoe on n3, false, 70ms: commit at n2 ; "},
	} {
		c, _ := commitByPercolator(t)
		noError(t, c.KillAt("n1", test.crashPoint, 1))
		c.advance(30 * time.Millisecond)
		c.recover("n1")
		test.then(c)
		got := ""
		for _, l := range c.PercolatorLocks() {
			got += fmt.Sprintf("%s on %s, %t, %v: %s at %s %s; ", l.Key, l.Node, l.IsPrimary, l.TTL, l.Decision,
				l.PrimaryNode, l.PrimaryKey)
		}
		if got != test.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

// A transaction is abandoned only if its locks have expired and its primary has not committed.
func TestIsAbandoned(t *testing.T) {
	for name, test := range map[string]struct {
		crashPoint string
		wait       time.Duration
		want       bool
	}{
		"young":     {"votes.in", 30 * time.Millisecond, false},
		"expired":   {"votes.in", time.Second, true},
		"committed": {"decision.logged", time.Second, false},
	} {
		c, _ := commitByPercolator(t)
		noError(t, c.KillAt("n1", test.crashPoint, 1))
		c.advance(test.wait)
		c.recover("n1")
		locks := c.PercolatorLocks()
		if len(locks) == 0 {
			t.Fatalf("%s: no lock is left", name)
		}
		if got := c.Cluster.Tooling().IsAbandoned(locks[0].Txn); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}

// The error of a slow writer names the primary lock that a reader has rolled back (rule E3).
func TestErrorOfAnExpiredLock(t *testing.T) {
	c, commit := commitByPercolator(t)
	noError(t, c.Delay("n3", "n1", 500*time.Millisecond))
	c.advance(200 * time.Millisecond)
	c.value("kim")
	var e *Error
	if err := c.await(commit); !errors.As(err, &e) || e.Key != "kim" || !strings.Contains(e.Error(), "lock-ttl") {
		t.Errorf("got %#v", err)
	}
}

// A heuristic commit stays a fact about the participant that made it, and never becomes the outcome,
// through splits, the transaction watermark, checkpoints and restarts (rule D7).
func TestStatusAfterHeuristicCommit(t *testing.T) {
	for _, test := range []struct {
		replicas        int
		splitAt, target string
		participant     string
	}{
		{1, "x", "n2", "n3"},
		{1, "t", "", "n3"}, // the right half takes the version
		{3, "t", "", "r3"},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			h := newHarness(t, Options{Replicas: test.replicas})
			txn := h.put(h.begin(TxnOptions{}), "t", "1")
			check := func(when, outcome string) {
				t.Helper()
				got, _ := h.Status(txn.ID())
				want := []view.Heuristic{{Participant: test.participant, Commit: true}}
				if got.Outcome != outcome || !slices.Equal(got.Heuristics, want) {
					t.Errorf("%s: got %s with %v, want %s with %v", when, got.Outcome, got.Heuristics, outcome, want)
				}
				for _, progress := range h.Cluster.Tooling().Progress(txn.ID())[test.target] {
					if progress != tooling.NoProgress {
						t.Errorf("%s: the target of the split counts as a participant", when)
					}
				}
			}
			h.Settle(txn.Submit(Op{Kind: OpPrepare, Key: "p"}))
			noError(t, h.Resolve(txn.ID(), true, "n3"), h.Split(test.splitAt, test.target))
			check("after the split", view.OutcomeInDoubt)

			h.Settle(h.SubmitAuto(TxnOptions{}, Op{Kind: OpRollbackPrepared, Key: "p"}))
			h.store("s", "1", "z", "1") // it passes the watermark to both halves
			for _, node := range h.NodeNames() {
				noError(t, h.Checkpoint(node))
			}
			check("after the checkpoints", view.OutcomeAborted)

			for _, node := range h.NodeNames() {
				h.kill(node)
				h.recover(node)
			}
			check("after the restarts", view.OutcomeAborted)
		})
	}
}
