package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/wal"
)

// maxRestarts is the number of START records in the WAL at which recovery takes a checkpoint (rule
// G3). Otherwise every restart would replay the records of all earlier ones.
const maxRestarts = 100

var errInvalidState = errors.New("node: invalid encoding of a node's state")

// durableState is the state of a node that a checkpoint stores and that recovery rebuilds.
type durableState struct {
	node         *Node
	incarnation  base.Incarnation
	participants []*participant.Participant // sorted by range
	replicas     []*replication.Replica
	decisions    []*wal.Commit // commit decisions without an END record
	prepared     preparedTxns
	basic        basicTxns
	restarts     int          // the number of START records replayed
	splits       []*wal.Split // the splits replayed, which the range directory may lack
	numReplayed  int          // the records after the checkpoint
	// report is nil unless the node has crashed.
	report *replayReport
}

// format initializes the disk of a new node with a checkpoint of its ranges and an empty WAL.
func (n *Node) format() error {
	n.log = wal.Create(n.walDisk())
	w := n.world
	n.incarnation = 1
	n.resetMemory()
	for _, d := range w.Shared.Directory.All() {
		if d.Node == n.ID && w.groups.lookup(d.ID) == nil {
			n.addParticipant(w.newParticipant(d, n.incarnation))
		}
	}
	c, err := n.writeCheckpoint()
	if err == nil {
		err = n.log.Complete(c)
	}
	if err == nil && n.files != nil {
		err = n.files.Flush()
	}
	if err != nil {
		return n.explain(err)
	}
	n.checkpointSize = n.world.minCheckpointSize()
	return nil
}

// start starts a node that has just been formatted.
func (n *Node) start() {
	n.world.Sim.SetUp(n.ID, n.incarnation)
	n.State = Up
}

// resetMemory clears the node's volatile state.
func (n *Node) resetMemory() {
	n.participants, n.unsynced, n.splits = nil, nil, nil
	n.pool = new(participant.Pool)
	n.coordinators = base.Table[host]{}
	n.self = host{node: n, Box: newOutbox}
}

// addParticipant installs the participant of an unreplicated range on the node.
func (n *Node) addParticipant(p *participant.Participant) *host {
	p.UsePool(n.pool)
	h := &host{node: n, machine: p, participant: p, Box: newOutbox}
	i, _ := slices.BinarySearchFunc(n.participants, p.ID, func(h *host, id base.RangeID) int {
		return cmp.Compare(h.participant.ID, id)
	})
	n.participants = slices.Insert(n.participants, i, h)
	n.world.routes.set(p.ID, h)
	return h
}

// Recover restarts a node that is down: it replays the WAL and inquires about all in-doubt
// transactions. Recovery is idempotent, so it can be repeated after a crash (rule D2). After an
// error the node is down. If the WAL is corrupt, its disk is unchanged (rule W2).
func (n *Node) Recover() error {
	w := n.world
	if w.closed {
		return ClosedError()
	}
	w.BeginInline()
	defer w.EndInline()
	found, err := n.openLog()
	if err == nil {
		err = n.replay(found)
	}
	if err == nil && w.saveErr != nil {
		err = w.save()
	}
	if err == nil {
		err = n.repairFiles()
	}
	n.damage.record(err)
	if err != nil {
		n.downReason = reasonRecoveryFailed
		n.downPoint = ""
		if n.damage.isRefused {
			n.downReason = reasonDamaged
		}
		return err
	}
	if n.lastCrash != nil {
		n.lastCrash.restart = n.describeRestart(found.Recovered, found.state)
	}
	n.install(found)
	w.runExternal(n.restart)
	n.checkpointIfRestartedOften(found.state)
	return n.diskError()
}

// recovery is what a node has read from its disk.
type recovery struct {
	*wal.Recovered
	log   *wal.Log
	state *durableState
}

// openLog reads and verifies the node's WAL. It changes neither the cluster nor any real file.
func (n *Node) openLog() (*recovery, error) {
	if n.files != nil {
		if err := n.files.Load(); err != nil {
			return nil, err
		}
	}
	log, found, err := wal.Open(n.walDisk())
	return &recovery{Recovered: found, log: log}, n.explain(err)
}

// replay fills in the state of r. It changes nothing else, so several nodes may replay at once.
func (n *Node) replay(r *recovery) (err error) {
	r.state, err = n.readState(r.Recovered)
	r.Checkpoint = nil // it is large
	return n.explain(err)
}

// repairFiles makes what openLog has read durable, and removes what it has discarded.
func (n *Node) repairFiles() error {
	if n.files == nil {
		return nil
	}
	return n.explain(n.files.Flush())
}

// explain adds the file and the offset to an error of real files. err may be nil.
func (n *Node) explain(err error) error {
	if err == nil || n.files == nil {
		return err
	}
	return n.files.Explain(err)
}

// install gives the node its recovered state, as a new incarnation. restart must follow.
func (n *Node) install(found *recovery) {
	for _, split := range found.state.splits {
		n.publishSplit(split)
	}
	n.splitTarget = 0
	n.resetMemory()
	n.log = found.log
	n.incarnation = found.state.incarnation + 1
	n.State = Recovering
	n.world.Counters.Recoveries++
	n.world.Sim.SetUp(n.ID, n.incarnation)
	n.Trace(effect.Recovered, base.Facts{})
	if o := n.world.Shared.Oracle; o.IsRemote() && o.Node == n.ID { // it has crashed with the node
		o.Restart()
	}
	n.reportTornTail(found.Torn)
	n.checkpointSize = max(n.world.minCheckpointSize(), n.log.CheckpointSize())
	n.restore(found.state)
}

func (n *Node) checkpointIfRestartedOften(state *durableState) {
	if state.restarts+1 >= maxRestarts {
		n.maybeCheckpoint(true)
	}
}

// reportTornTail reports that recovery has truncated a torn record, if it has (rule W2).
func (n *Node) reportTornTail(torn *wal.TornTail) {
	n.tornTail = ""
	if torn != nil {
		n.tornTail = fmt.Sprintf("a torn record, LSN %d, was truncated from its WAL: %d bytes",
			torn.LSN, torn.Bytes)
		n.Trace(effect.TornTail, base.Facts{Count: uint64(torn.LSN), Text: n.tornTail})
	}
}

// TakeTornTail returns, once, a description of what the last recovery truncated, or "".
func (n *Node) TakeTornTail() string {
	torn := n.tornTail
	n.tornTail = ""
	return torn
}

// restart appends a START record and inquires about all in-doubt transactions. All output of the
// node is held until START is durable (see holdUntilStarted). The frames are pushed in reverse
// order of execution.
func (n *Node) restart() {
	w := n.world
	w.exec.push(callFrame, n).fn = func() { n.State = Up }
	asked := w.newList(n)
	asked.Point(crashpoint.RecoverAsked, 0)
	n.pushEffects(&n.self, asked)
	n.resend()
	w.exec.push(callFrame, n).fn = func() {
		for _, h := range n.participants {
			n.holdUntilStarted(h)
		}
		for _, h := range n.coordinatorHosts() {
			n.holdUntilStarted(h)
		}
	}
	replayed := w.newList(n)
	replayed.AppendDecision(&wal.Start{Incarnation: n.incarnation})
	replayed.Point(crashpoint.RecoverReplayed, 0)
	n.pushEffects(&n.self, replayed)
}

// readState rebuilds the node's state from its checkpoint and the later records (rule D2).
func (n *Node) readState(found *wal.Recovered) (*durableState, error) {
	state := &durableState{node: n}
	if found.Checkpoint != nil {
		d := codec.NewDecoder(found.Checkpoint)
		state.decode(d)
		if err := d.Done(); err != nil {
			return nil, &wal.FormatError{File: wal.CheckpointFile, LSN: found.CheckpointLSN, Err: err}
		}
	}
	if n.lastCrash != nil {
		state.noteCheckpoint(found.CheckpointLSN)
	}
	return state, found.Each(func(_ base.LSN, rec wal.Record) error { return state.apply(rec) })
}

// apply replays one WAL record.
func (s *durableState) apply(rec wal.Record) error {
	s.noteRecord(rec)
	if s.prepared.apply(rec) || s.basic.apply(rec) {
		return nil
	}
	switch rec := rec.(type) {
	case *wal.Start:
		s.incarnation = rec.Incarnation
		s.restarts++
	case *wal.Commit:
		s.decisions = append(s.decisions, rec)
	case *wal.End:
		s.decisions = slices.DeleteFunc(s.decisions, func(c *wal.Commit) bool { return c.Txn == rec.Txn })
	case *wal.RaftEntry, *wal.Term, *wal.Snapshot:
		return s.replayRaft(rec)
	case *wal.AdoptRange:
		p := participant.New(rec.Range, rec.Epoch, rec.Span, s.node.ID, s.incarnation+1)
		if err := p.AdoptTxnTable(rec.Table); err != nil {
			return err
		}
		s.addParticipant(p)
	default:
		p := s.participant(rec.RangeID())
		if p == nil {
			return errInvalidState
		}
		if split, ok := rec.(*wal.Split); ok {
			if right := p.Split(split); split.To == s.node.ID {
				s.addParticipant(right)
			}
			s.splits = append(s.splits, split)
			return nil
		}
		p.Replay(rec)
	}
	return nil
}

// search returns the position of the first participant whose ID is at least id, and whether its ID
// is id.
func (s *durableState) search(id base.RangeID) (int, bool) {
	byID := func(r *participant.Participant, id base.RangeID) int { return cmp.Compare(r.ID, id) }
	return slices.BinarySearchFunc(s.participants, id, byID)
}

func (s *durableState) participant(id base.RangeID) *participant.Participant {
	if i, found := s.search(id); found {
		return s.participants[i]
	}
	return nil
}

func (s *durableState) addParticipant(p *participant.Participant) {
	// Insert after any participant with the same ID.
	i, _ := s.search(p.ID + 1)
	s.participants = slices.Insert(s.participants, i, p)
}

// restore installs the recovered state on the node: the participants with their in-doubt intents,
// the Raft replicas, and a coordinator for each decision without an END record (rule D6), each
// prepared transaction and each PREPARING without a decision (rule C15). It reports the other
// transactions to the oracle as finished (rule G2).
func (n *Node) restore(state *durableState) {
	for _, p := range state.participants {
		p.SetIncarnation(n.incarnation)
		n.addParticipant(p)
	}
	for _, rec := range state.decisions {
		t := &Txn{}
		t.Recover(rec, n.ID)
		n.addCoordinator(t, rec.Txn)
	}
	n.restoreReplicas(state)
	for _, rec := range state.prepared {
		t := &Txn{}
		t.RecoverPrepared(rec, n.ID)
		n.addCoordinator(t, rec.Txn)
	}
	for _, rec := range state.basic {
		if mutant.Active(mutant.RecoveryIgnoresPreparing) && rec.Type() == wal.TypePreparing {
			continue
		}
		t := &Txn{}
		t.RecoverBasic(rec, n.ID)
		n.addCoordinator(t, rec.TxnID())
	}
	n.endOrphans()
	n.wakeDrain()
}
