package engine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/tooling"
	"conclave/util/testutil/fuzzseed"
	"conclave/util/testutil/testsize"
)

// The following tests cover the replay of a log. Keys a, b and c are on n1, and z is on n3.

// A participant does not log the abort of a prepared transaction (rule C5). In its log the
// transaction seems to stay in doubt, while later ones prepare and commit the same keys.

func TestReplayInfersAbort(t *testing.T) {
	for _, phases := range []string{"one", "two"} {
		t.Run(phases, func(t *testing.T) {
			h := newHarness(t, Options{})
			h.abortPrepared("a", "z")
			if phases == "one" {
				h.store("a", "kept")
			} else {
				h.store("a", "kept", "z", "kept")
			}
			// The log of n1 has PREPARED for the aborted transaction, and no record of its end.
			h.kill("n1")
			h.recover("n1")
			h.checkClean()
			if got := h.value("a"); got != "kept" {
				t.Errorf("a is %q", got)
			}
		})
	}
}

func TestReplayRestoresInDoubtIntent(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("a", "old")
	h.abortPrepared("a", "z")
	late := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "new", "z", "new")
	k := late.Submit(Op{Kind: OpCommit})
	h.runUntil("in doubt", func() bool { return h.inDoubt(1) == 1 && h.inDoubt(3) == 1 })
	h.kill("n2")
	h.kill("n1")
	h.recover("n1")
	if !k.Done() {
		t.Error("the client of the crashed coordinator has no result")
	}
	r := h.begin(TxnOptions{NoWait: true, Node: "n3"})
	if v, _, err := r.Get("a"); err == nil {
		t.Errorf("a read ignored the intent of an in-doubt transaction: %q", v)
	}
	r.Rollback()
	h.recover("n2")
	h.checkClean()
	if got := h.value("a"); got != "old" {
		t.Errorf("a is %q", got)
	}
}

// abortPrepared runs a transaction that prepares on the node of the first key and then aborts
// because of a conflict on the second.
func (h *harness) abortPrepared(prepared, conflict string) {
	h.Helper()
	loser := h.put(h.begin(TxnOptions{Node: "n2"}), prepared, "lost", conflict, "lost")
	h.store(conflict, "won")
	if _, err := loser.Commit(); err == nil {
		h.Fatal("Commit succeeded, want a conflict")
	}
}

func TestEmptyCommitDuringRecovery(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Sync: 5 * time.Millisecond}})
	h.kill("n1")
	if err := h.world.Nodes[1].Recover(); err != nil {
		t.Fatal(err)
	}
	k := h.begin(TxnOptions{Node: "n1"}).Submit(Op{Kind: OpCommit})
	h.advance(time.Second)
	if !k.Done() || k.Result().Err != nil {
		t.Errorf("done: %v, %v", k.Done(), k.Result().Err)
	}
	h.checkClean()
}

func TestLockedReadHasOneReadIntent(t *testing.T) {
	h := newHarness(t, Options{})
	x := h.begin(TxnOptions{Isolation: Serializable})
	x.Get("a")
	if err := x.Lock("a"); err != nil {
		t.Fatal(err)
	}
	if _, err := h.put(x, "z", "1").Commit(); err != nil {
		t.Fatal(err)
	}
	h.checkClean()
}

func TestReplayOfSplitAfterAbort(t *testing.T) {
	h := newHarness(t, Options{})
	h.abortPrepared("b", "z")
	if err := h.Split("a", ""); err != nil {
		t.Fatal(err)
	}
	h.store("c", "1") // lets the right half forget its outcomes (rule G2)
	h.kill("n1")
	h.recover("n1")
	h.checkClean()
	h.kill("n1")
	h.recover("n1")
	h.checkClean()
}

// A checkpoint truncates the log, including a COMMIT that was waiting for its sync, so it must
// contain that decision.
func TestCheckpointKeepsUnsyncedDecision(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Sync: 5 * time.Millisecond}})
	x := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1")
	k := x.Submit(Op{Kind: OpCommit})
	h.runUntil("deciding", func() bool { return h.world.Nodes[2].Coordinators()[0].Phase == txn.Deciding })
	h.world.Nodes[2].Checkpoint()
	h.runUntil("the log is truncated", func() bool { return h.records(2, wal.TypeCommit) == 0 })
	if !k.Done() || k.Result().Err != nil {
		t.Fatalf("done: %v, %v", k.Done(), k.Result().Err)
	}
	h.kill("n2")
	h.recover("n2")
	h.checkClean()
	if a, z := h.value("a"), h.value("z"); a != "1" || z != "1" {
		t.Errorf("after an acknowledged commit, a is %q and z is %q", a, z)
	}
}

// With slow syncs, each step of a checkpoint is an event (rule W5). After a crash between any two
// steps, the node recovers every acknowledged write and every in-doubt transaction, whether from
// before or after the start of the checkpoint.
func TestCrashDuringCheckpoint(t *testing.T) {
	crashes := map[bool]int{} // crashes, by whether no temporary file existed
	for events := range 12 {
		h := newHarness(t, Options{Trace: 1000})
		h.store("a", "1")
		doubt := h.put(h.begin(TxnOptions{Node: "n2"}), "b", "1", "z", "1")
		h.crashAt(2, crashpoint.VotesIn)
		h.Settle(doubt.Submit(Op{Kind: OpCommit}))
		h.SetSettings(Settings{Sync: 5 * time.Millisecond})
		late := h.put(h.begin(TxnOptions{Node: "n1"}), "c", "1")
		h.world.Nodes[1].Checkpoint()
		k := late.Submit(Op{Kind: OpCommit})
		for range events {
			h.step()
		}
		h.kill("n1")
		crashes[h.world.Nodes[1].Disk().Open("checkpoint.tmp") == nil]++
		acknowledged := k.Done() && k.Result().Err == nil
		h.recover("n1")
		if h.inDoubt(1) != 1 {
			t.Errorf("after %d events: %d in doubt", events, h.inDoubt(1))
		}
		if got := h.value("a"); got != "1" {
			t.Errorf("after %d events: a is %q", events, got)
		}
		if got := h.value("c"); got != "1" && acknowledged {
			t.Errorf("after %d events: c is %q", events, got)
		}
		h.recover("n2")
		h.advance(time.Minute)
		h.checkClean()
	}
	if crashes[false] < 3 || crashes[true] < 3 {
		t.Errorf("too few crashes with or without the temporary file: %v", crashes)
	}
}

// A failed sync crashes the node, also during a checkpoint (rule W3).
func TestCheckpointOnFailingDisk(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("a", "1")
	h.Disk("n1", DiskFail)
	if err := h.Checkpoint("n1"); !errors.Is(err, ErrUnavailable) || !h.isDown(1) {
		t.Errorf("Checkpoint = %v; n1 is down: %v", err, h.isDown(1))
	}
	h.Disk("n1", DiskOK)
	h.recover("n1")
	if err := h.Checkpoint("n1"); err != nil {
		t.Error(err)
	}
	if got := h.value("a"); got != "1" {
		t.Errorf("a is %q", got)
	}
}

func TestCheckpointOnFullDisk(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("a", "1")
	h.Disk("n1", DiskFull)
	if err := h.Checkpoint("n1"); err != nil || h.isDown(1) {
		t.Errorf("Checkpoint = %v; n1 is down: %v", err, h.isDown(1))
	}
	h.Disk("n1", DiskOK)
	if err := h.Checkpoint("n1"); err != nil {
		t.Error(err)
	}
	h.kill("n1")
	h.recover("n1")
	if got := h.value("a"); got != "1" {
		t.Errorf("a is %q", got)
	}
}

// A breakpoint pauses a step between two effects, when the node's state is ahead of its log. A
// checkpoint must wait for the step to finish; otherwise the log after it would repeat what it
// contains.
func TestCheckpointWaitsForPausedStep(t *testing.T) {
	for p := crashpoint.PrepareSend; p <= crashpoint.OnePhaseAnswered; p++ {
		for _, keys := range [][]string{{"a"}, {"a", "z"}} {
			t.Run(fmt.Sprint(p, keys), func(t *testing.T) {
				h := newHarness(t, Options{Trace: 100})
				h.Break("", p.String())
				x := h.begin(TxnOptions{Node: "n2"})
				for _, key := range keys {
					h.put(x, key, "1")
				}
				k := x.Submit(Op{Kind: OpCommit})
				h.Settle(k)
				at, paused := h.PausedAt()
				h.Checkpoint("")
				for _, line := range h.Trace(0) {
					if paused && line.Node == at.Node && line.Event == "checkpoint" {
						t.Fatalf("%s: %s, during an unfinished step", at.Node, line.Detail)
					}
				}
				h.BreakClear()
				h.Cluster.Run(time.Minute)
				if !k.Done() || k.Result().Err != nil {
					t.Fatalf("done: %v, %v", k.Done(), k.Result().Err)
				}
				h.checkClean()
				for _, n := range h.NodeNames() {
					h.kill(n)
				}
				for _, n := range h.NodeNames() {
					h.recover(n)
				}
				h.advance(time.Minute)
				h.checkClean()
				for _, key := range keys {
					if got := h.value(key); got != "1" {
						t.Errorf("%s is %q", key, got)
					}
				}
			})
		}
	}
}

// The coordinator of a one-phase commit logs no decision, so its node can be removed without being
// recovered (rule N4).
func TestOnePhaseOrphanDoesNotBlockRemoval(t *testing.T) {
	h := newHarness(t, Options{})
	name, _ := h.AddNode()
	h.put(h.begin(TxnOptions{Node: name}), "a", "1").Submit(Op{Kind: OpCommit})
	h.runUntil("n1 commits", func() bool { return h.records(1, wal.TypeCommitted) == 1 })
	h.kill(name)
	if _, err := h.RemoveNode(name); err != nil {
		t.Error(err)
	}
}

// FuzzRecoverDamagedLog flips bits in the log of a crashed node and truncates it. RECOVER must
// either start the node, or return CORRUPT and leave the node down and its disk unchanged, also on
// a second attempt (rule W2). The other nodes keep working. Every three bytes of damage select an
// offset and a bit.
func FuzzRecoverDamagedLog(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add(uint16(0), []byte{})
	f.Add(uint16(7), []byte{})
	f.Add(uint16(0), []byte{0, 40, 3})
	f.Add(uint16(3), []byte{0, 1, 0, 1, 2, 7, 0, 200, 5})
	f.Fuzz(recoverDamagedLog)
}

func recoverDamagedLog(t *testing.T, lost uint16, damage []byte) {
	h := newHarness(t, Options{Settings: Settings{NoCheckpoint: true}})
	for range 4 {
		h.store("a", "1", "m", "2", "z", "3")
		h.store("b", "4")
	}
	h.put(h.begin(TxnOptions{Node: "n3"}), "a", "5", "z", "6").Submit(Op{Kind: OpCommit})
	h.runUntil("in doubt", func() bool { return h.inDoubt(1) == 1 })
	h.kill("n1")
	disk := h.world.Nodes[1].Disk()
	log := disk.Open("log")
	if log == nil || log.Size() == 0 {
		t.Fatal("n1 has no log")
	}
	log.Truncate(log.Size() - int64(lost)%log.Size())
	for ; len(damage) >= 3 && log.Size() > log.Start(); damage = damage[3:] {
		at := int64(damage[0])<<8 | int64(damage[1])
		log.FlipBit(log.Start()+at%(log.Size()-log.Start()), int(damage[2]%8))
	}
	before := string(log.Bytes())
	for range 2 {
		switch err := h.Recover("n1"); {
		case err == nil:
			h.step()
		case !errors.Is(err, ErrCorrupt):
			if h.isDown(1) {
				t.Fatal(err)
			}
		case !h.isDown(1) || string(log.Bytes()) != before:
			t.Fatalf("%v, but the disk has changed or the node is %v", err, h.world.Nodes[1].State)
		}
	}
	if h.world.Nodes[2].State != node.Up {
		t.Fatal("n2 is not up")
	}
	h.store("n", "7")
}

// The following tests cover when checkpoints are taken, and what they keep.

// Automatic checkpoints (rule G3) also happen on a node that is only ever a participant, where
// every append is followed by a message.
func TestParticipantOnlyNodeCheckpoints(t *testing.T) {
	c := newHarness(t, Options{})
	value := strings.Repeat("v", 100<<10)
	for range 100 {
		c.put(c.begin(TxnOptions{Node: "n1"}), "kim", value, "zoe", value).Commit()
	}
	for _, n := range worldOf(c.Cluster).Nodes[2:] {
		if n.LastCheckpointTS() == 0 {
			t.Errorf("%v appended 10 MB without a checkpoint", n.ID)
		}
	}
}

// A checkpoint is due when the log is larger than the limit, by as little as one byte (rule G3).
func TestCheckpointAtSizeLimit(t *testing.T) {
	logSizeWithLimit := func(limit int64) int64 {
		h := newHarness(t, Options{})
		h.world.Tune(tooling.Tuning{MinCheckpointSize: limit})
		h.store("a", strings.Repeat("v", 1000))
		h.advance(time.Second)
		return h.world.Nodes[1].Log().Size()
	}
	size := logSizeWithLimit(1 << 20)
	if at, over := logSizeWithLimit(size), logSizeWithLimit(size-1); at != size || over != 0 {
		t.Errorf("of %d bytes, %d are left at the limit, and %d over it", size, at, over)
	}
}

func TestCheckpointAtHundredthRestart(t *testing.T) {
	h := newHarness(t, Options{})
	for restarts := 1; restarts <= 100; restarts++ {
		h.kill("n1")
		h.recover("n1")
		if got := h.world.Nodes[1].Log().Len(); got != restarts%100 {
			t.Fatalf("%d records after %d restarts", got, restarts)
		}
	}
}

// The sync, the rename and the truncation each take as long as a sync. They are events only if that
// time is not zero (rule W5).
func TestCheckpointTakesThreeSyncs(t *testing.T) {
	for _, sync := range []time.Duration{0, time.Nanosecond} {
		h := newHarness(t, Options{Settings: Settings{Sync: sync}})
		n := h.world.Nodes[1]
		n.Checkpoint()
		if n.Checkpointing() != (sync > 0) {
			t.Errorf("syncs of %v: in progress is %v", sync, n.Checkpointing())
		}
		h.runUntil("the checkpoint is complete", func() bool { return !n.Checkpointing() })
		if took := time.Duration(h.world.Sim.Now()); took != 3*sync {
			t.Errorf("syncs of %v: it took %v", sync, took)
		}
	}
}

// pendingCommit is a COMMIT of one key on each node.
type pendingCommit struct {
	keys   []string
	ticket *Ticket
}

// Nodes take a checkpoint while several commits are undecided. Some commits are then decided, and
// nodes restart from the checkpoint and the log after it (rules C15 and D2).
func TestCheckpointOfUndecidedCommits(t *testing.T) {
	clusters := map[string]Options{
		"replicated":            {Replicas: 3},
		"replicated percolator": {Replicas: 3, Settings: Settings{Protocol: Protocol(protocol.Percolator)}},
	}
	for _, id := range protocol.Selectable() {
		clusters[id.String()] = Options{Settings: Settings{Protocol: Protocol(id)}}
	}
	for name, o := range clusters {
		t.Run(name, func(t *testing.T) {
			numSeeds := testsize.Scale(40, 300, 1500)
			numReached := 0
			for seed := 1; seed <= numSeeds; seed++ {
				o.Seed = uint64(seed)
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					if restartFromCheckpoint(t, o) {
						numReached++
					}
				})
			}
			if numReached < numSeeds/4 {
				t.Errorf("only %d of %d runs end a commit between checkpoint and crash", numReached, numSeeds)
			}
		})
	}
}

// restartFromCheckpoint makes one run. It reports whether several commits were pending at the
// checkpoint, of which at least one ended before the crash.
func restartFromCheckpoint(t *testing.T, o Options) bool {
	random := rand.New(rand.NewPCG(o.Seed, 0))
	o.Settings.LatencyMin = time.Millisecond
	o.Settings.LatencyMax = 9 * time.Millisecond
	o.Settings.Sync = time.Duration(random.IntN(2)) * time.Millisecond
	h := newHarness(t, o)
	commits := h.submitCommits(random)

	h.advance(time.Duration(random.IntN(15)) * time.Millisecond)
	atCheckpoint := countPending(commits)
	noError(t, h.Checkpoint(""))
	atCrash := random.IntN(atCheckpoint + 1)
	h.runUntil("commits end", func() bool { return countPending(commits) <= atCrash })
	h.advance(time.Duration(random.IntN(4)) * time.Millisecond)

	crashed := [][]string{{"n1"}, {"n2"}, {"n1", "n3"}, {"n1", "n2", "n3"}}[random.IntN(4)]
	for _, name := range crashed {
		noError(t, h.Kill(name))
	}
	h.SetAuto(true)
	noError(t, h.Recover(crashed...))
	h.Advance(time.Minute)
	for _, c := range commits {
		h.checkOutcome(c, o.Settings.Protocol != NoProtocol)
	}
	if doubts := h.InDoubt(); len(doubts) > 0 {
		t.Errorf("D3: all nodes are up, and transactions stay in doubt: %+v", doubts)
	}
	return atCheckpoint > 1 && atCrash < atCheckpoint
}

// submitCommits begins transactions, most of them on n1, and submits their commits in another
// order. It leaves the cluster under AUTO OFF.
func (h *harness) submitCommits(random *rand.Rand) []pendingCommit {
	commits := make([]pendingCommit, 3+random.IntN(4))
	txns := make([]*Txn, len(commits))
	for i := range commits {
		txns[i] = h.begin(TxnOptions{Node: []string{"n1", "n1", "n1", "n2"}[random.IntN(4)]})
		commits[i].keys = []string{fmt.Sprint("a", i), fmt.Sprint("m", i), fmt.Sprint("z", i)}
		for _, key := range commits[i].keys {
			h.put(txns[i], key, "new")
		}
	}
	if random.IntN(2) == 0 {
		h.store("m1", "other") // the second transaction gets a no vote
	}
	h.SetAuto(false)
	for _, i := range random.Perm(len(commits)) {
		commits[i].ticket = txns[i].Submit(Op{Kind: OpCommit})
	}
	return commits
}

func countPending(commits []pendingCommit) (n int) {
	for _, c := range commits {
		if !c.ticket.Done() {
			n++
		}
	}
	return n
}

// checkOutcome compares the data with the result of a commit.
func (h *harness) checkOutcome(c pendingCommit, isAtomic bool) {
	numWritten := 0
	for _, key := range c.keys {
		if h.value(key) == "new" {
			numWritten++
		}
	}
	err := c.ticket.Result().Err
	isAborted := err != nil && !errors.Is(err, ErrOutcomeUnknown)
	isPartial := numWritten > 0 && numWritten < len(c.keys)
	switch {
	case !c.ticket.Done():
		h.Errorf("termination: the commit of %v has no result", c.keys)
	case err == nil && numWritten < len(c.keys):
		h.Errorf("durability: the commit of %v was acknowledged, and wrote %d keys", c.keys, numWritten)
	case isAtomic && isPartial:
		h.Errorf("atomicity: the commit of %v wrote %d keys: %v", c.keys, numWritten, err)
	case isAtomic && isAborted && numWritten > 0:
		h.Errorf("U1: the commit of %v took effect, and its client got: %v", c.keys, err)
	}
}

// A recovering node sends nothing before its START record is durable, not even for a participant that
// has logged nothing since. Otherwise two incarnations could have the same number.
func TestRecoveryIsSilentUntilStartIsDurable(t *testing.T) {
	h := newHarness(t, Options{Trace: 1000, Settings: Settings{Sync: time.Millisecond}})
	noError(t, h.put(h.begin(TxnOptions{}), "kim", "1", "zoe", "1").Prepare("p"))
	h.kill("n2")
	before := h.TraceTotal()
	h.recover("n2")
	events := h.Trace(int(h.TraceTotal() - before))
	firstOnN2 := func(kind TraceKind) int {
		return slices.IndexFunc(events, func(e TraceView) bool { return e.Node == "n2" && e.EventKind() == kind })
	}
	if synced, sent := firstOnN2(TraceSync), firstOnN2(TraceSend); synced < 0 || sent < synced {
		t.Errorf("n2 syncs in event %d, and inquires in event %d", synced, sent)
	}
}

// The participants of three-phase commit end a transaction without its coordinator. They may forget its
// outcome once the oracle has ended it, so the oracle must wait until no crash can leave one of them in
// doubt (rule H6).
func TestOrphanIsUnfinishedUntilItsOutcomeIsDurable(t *testing.T) {
	for _, isMoved := range []bool{false, true} {
		h := newHarness(t, Options{Settings: Settings{Protocol: ThreePhase, Sync: time.Millisecond}})
		if isMoved {
			noError(t, h.MoveReplica("zoe", "n3", "n1"))
		}
		h.crashAt(2, crashpoint.VotesIn)
		h.put(h.begin(TxnOptions{Node: "n2"}), "ann", "1", "zoe", "1").Submit(Op{Kind: OpCommit})
		h.runUntil("the crash", func() bool { return h.isDown(2) })
		h.runUntil("the end at the oracle", func() bool { return h.world.Shared.Oracle.UnfinishedCount() == 0 })
		for _, id := range []base.NodeID{1, 3} {
			log := h.world.Nodes[id].Log()
			if h.inDoubt(id) > 0 || log.SyncedLSN() < log.LastLSN() {
				t.Errorf("moved: %t; %v has %d in doubt, and has synced %d of %d records",
					isMoved, id, h.inDoubt(id), log.SyncedLSN(), log.LastLSN())
			}
		}
	}
}
