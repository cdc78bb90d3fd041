package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/outbox"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// State is the run state of a node.
type State uint8

// The states of a node. A recovering node is replaying its WAL and answers no requests (rule R4).
const (
	Down State = iota
	Recovering
	Up
)

// String returns the state's name.
func (s State) String() string {
	return [...]string{view.NodeDown, view.NodeRecovering, view.NodeUp}[s]
}

// Node is one simulated machine, with participants, Raft replicas, coordinators and a WAL. Only its
// disk survives a crash.
type Node struct {
	ID          base.NodeID
	incarnation base.Incarnation
	State       State
	Membership  Membership
	world       *World
	disk        *sim.Disk // with real files, it holds their buffers
	files       Files     // nil unless the cluster has a data folder

	// Volatile state, lost in a crash.
	log            *wal.Log
	participants   []*host // of unreplicated ranges, sorted by range
	replicas       []*host // of Raft groups, sorted by range
	routing        *router // nil until the node needs it
	pool           *participant.Pool
	coordinators   base.Table[host]
	self           host             // for the node's own records and unknown transactions
	unsynced       []unsyncedRecord // in LSN order
	sync           wal.Sync         // the sync in flight, if syncing is set
	syncing        bool
	syncSeq        uint64           // the event that completes it, for Sim.Promote
	foregroundSync bool             // a statement waits for an unsynced record
	splits         []pendingSplit   // splits to publish in the directory once they are durable
	checkpoint     checkpointState  // the checkpoint in progress
	checkpointSize int64            // the WAL size at which the next checkpoint is due
	scratch        []unsyncedRecord // a buffer for takeDurable
	// Bookkeeping of the simulation, which a crash does not affect.
	splitTarget      base.NodeID // the other node of a split that the directory does not list yet
	orphans          []orphan
	damage           logDamage
	lastCrash        *crashReport // nil if the node has never crashed
	downReason       string       // "killed", "at decision.logged", ...
	downPoint        string       // the crash point that downReason names, or ""
	diskErr          error        // the I/O error of its files at the last crash, or nil
	tornTail         string       // describes what the last recovery truncated
	lastCheckpointTS base.TS      // see LastCheckpointTS
	crashCountdown   int          // effects left until an injected crash; 0 if none is set
}

// stateMachine is the interface common to participants, Raft replicas and coordinators.
type stateMachine interface {
	Receive(m msg.Message, out *effect.List)
	HandleRefused(m msg.Message, out *effect.List)
	HandleTimer(kind uint8, arg uint64, out *effect.List)
	Resend(out *effect.List)
}

// host connects one state machine to its node, and holds its outbox. It implements effect.Sink for
// the fast path.
type host struct {
	node        *Node
	machine     stateMachine             // one of the three below
	participant *participant.Participant // with replica: the serving participant, or nil
	replica     *replication.Replica
	coordinator *Txn
	outbox.Box[effect.Effect]
	gone bool // it was discarded, or its node crashed
}

// pendingSplit is a SPLIT record that is not durable yet, with its LSN.
type pendingSplit struct {
	lsn base.LSN
	rec *wal.Split
}

// Incarnation returns the number of times that the node has started.
func (n *Node) Incarnation() base.Incarnation { return n.incarnation }

// Log returns the node's WAL, or nil if the node is down.
func (n *Node) Log() *wal.Log { return n.log }

// Disk returns the node's disk.
func (n *Node) Disk() *sim.Disk { return n.disk }

// DownReason returns the cause of the node's last crash, such as "killed" or "at decision.logged",
// or of a failed recovery since then.
func (n *Node) DownReason() string { return n.downReason }

// DownPoint returns the crash point that DownReason names, or "".
func (n *Node) DownPoint() string { return n.downPoint }

// DiskFull reports whether the disk accepts only decision records (rule W3).
func (n *Node) DiskFull() bool { return n.disk.Mode() == sim.DiskFull }

// Resolve applies an operator's heuristic decision to a transaction (rule D7), and reports whether
// the transaction was in doubt on this node.
func (n *Node) Resolve(id base.TxnID, commit bool) (found bool) {
	n.world.runExternal(func() {
		for _, h := range slices.Backward(n.participants) {
			h.runStep(func(l *effect.List) { found = h.participant.Resolve(id, commit, l) || found })
		}
		for _, h := range n.replicas {
			if h.participant != nil && h.participant.IsInDoubt(id) {
				found = true
				h.deferParticipantStep(func(r *participant.Participant, l *effect.List) {
					r.Resolve(id, commit, l)
				})
			}
		}
	})
	return found
}

// Participants returns the participants that serve on the node, unreplicated ones first. A node
// that is down has none.
func (n *Node) Participants() []*participant.Participant {
	list := make([]*participant.Participant, len(n.participants))
	for i, h := range n.participants {
		list[i] = h.participant
	}
	for _, h := range n.replicas {
		if n.world.routes.lookup(h.replica.Raft.Range) == h {
			list = append(list, h.participant)
		}
	}
	return list
}

// Crash kills the node now. It loses its memory and a random suffix of its unsynced bytes (rule
// D1). DownReason returns reason afterwards.
func (n *Node) Crash(reason string) {
	w := n.world
	n.downReason = reason
	n.downPoint = ""
	n.Trace(effect.Crashed, base.Facts{})
	w.Counters.Crashes++
	n.reportCrash()
	n.stop()
	n.wakeDrain()
}

// stop takes the node down, and discards its volatile state.
func (n *Node) stop() {
	w := n.world
	w.Sim.SetDown(n.ID)
	n.State = Down
	// A torn record would make the disk look at fault, and not the missing rule (Z2).
	if w.Shared.Settings.UnforcingRule() != safety.Nothing && n.files == nil {
		n.disk.Crash(loseAll{})
	} else if w.ChooseTail != nil {
		n.truncateTail()
	}
	if n.files == nil {
		n.disk.Crash(w.diskRandom)
	} else {
		n.dropPendingSync()
		n.files.Crash(w.diskRandom)
		n.diskErr = n.files.Err()
		if n.diskErr != nil {
			n.noteDiskError()
		}
	}
	n.verifyLog()
	if w.DecisionLog != nil && n.log.SyncedLSN() < n.log.LastLSN() {
		w.DecisionLog.DropLost(n.ID, n.disk, n.log.SyncedLSN())
	}
	for _, h := range n.participants {
		h.gone = true
		w.routes.set(h.participant.ID, nil)
	}
	n.dropReplicas()
	lost := n.coordinatorHosts()
	for _, h := range lost {
		h.gone = true
		n.addOrphan(h.coordinator)
	}
	n.log, n.participants, n.unsynced, n.splits = nil, nil, nil, nil
	n.coordinators, n.routing = base.Table[host]{}, nil
	n.syncing, n.foregroundSync, n.checkpoint = false, false, checkpointState{}
	w.clientReady = true
	for _, h := range lost {
		h.coordinator.HandleCrash(&w.Shared)
		w.Client.HandleCoordinatorCrash(h.coordinator)
	}
}

// InDoubtIDs returns the transactions that are in doubt on the node, once for each of its ranges.
func (n *Node) InDoubtIDs() (ids []base.TxnID) {
	for _, r := range n.Participants() {
		for _, d := range r.InDoubt() {
			ids = append(ids, d.Txn)
		}
	}
	return ids
}
