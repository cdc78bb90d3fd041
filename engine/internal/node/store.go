package node

import (
	"cmp"
	"errors"
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// A cluster with a data folder has a Store. Each node then keeps its WAL in real files, and the
// state that belongs to no node is saved as Metadata whenever it changes.

// Store is a data folder (package datadir).
type Store interface {
	// Files returns the files of a node, which are buffered in the given simulated disk.
	Files(id base.NodeID, buffers *sim.Disk) Files
	// CreateFiles is Files for a node that is being added. It discards what an interrupted attempt
	// has left.
	CreateFiles(id base.NodeID, buffers *sim.Disk) (Files, error)
	// CloseFiles closes the files of a node for good.
	CloseFiles(id base.NodeID)
	// Save durably replaces the metadata. After an error all syncs fail until a Save succeeds.
	Save(*Metadata) error
	// CheckStamps returns an error unless the metadata and the opened logs belong together.
	CheckStamps() error
	// Linger reports whether a sync may be put off. After true, the end of that wait is signalled
	// like the end of a sync. It reports false when no sync has started for a few milliseconds.
	Linger() bool
	// PrepareJournal creates a journal if there have been many background syncs. It returns true if
	// the journal is new or has been reset, and so cannot be used before the next Save.
	PrepareJournal() (needsSave bool)
	// DropJournal lets the next Save remove the journal, unless a log lacks some of its entries. No
	// sync may be in flight.
	DropJournal()
	// Parallel calls fn with 0 to n-1, concurrently, and waits for the calls.
	Parallel(n int, fn func(i int))
}

// Files is the real disk of a node.
type Files interface {
	wal.Disk
	// Load reads the files into the buffers, for recovery.
	Load() error
	// Flush makes all changes to the buffers durable. Unlike Sync it leaves them marked as
	// unsynced, so the simulation does not notice.
	Flush() error
	// Journal adds the new records to the journal that the nodes share, and reports whether it could.
	// They then survive a crash of the node, and are durable once any later sync of any node is.
	Journal() bool
	// StartSync, called after BeginSync, runs the sync in the background. EndSync does not block
	// once IsIdle is true.
	StartSync()
	IsIdle() bool
	// Err waits until the files are idle, and returns their first I/O error since Load.
	Err() error
	Crash(random interface{ IntN(n int) int })
	// Explain converts an error of recovery or of Flush into one for the user.
	Explain(error) error
}

// Metadata is the durable state of a cluster outside its nodes.
type Metadata struct {
	// No timestamp or transaction ID above these has been used.
	LastTS    base.TS
	LastTxn   base.TxnID
	NextRange base.RangeID
	Ranges    []RangeMetadata // in key order

	// The number of nodes that have been added to the initial ones, and the nodes that have been
	// removed.
	AddedNodes   int
	RemovedNodes []base.NodeID

	Clock StoredClock
}

// StoredClock lets deadlines outlast a restart, although virtual time begins again in each run. Its
// times count from the start of the last run that has called RestartClock, or of the first run.
type StoredClock struct {
	Elapsed base.Time
	// Deadlines has the deadlines of the values that are older than that run, by commit timestamp.
	Deadlines map[uint64]int64
}

// StoredClock returns the stored clock at the start of this run.
func (w *World) StoredClock() StoredClock { return w.clock }

// RestartClock makes the stored clock count from the start of this run, and saves it.
func (w *World) RestartClock(deadlines map[uint64]int64) {
	w.clock = StoredClock{Deadlines: deadlines}
	w.metadataChanged()
}

// RangeMetadata is an entry of the range directory. If the range is a Raft group, it includes the
// group's first configuration; the later ones are in the replicas' logs.
type RangeMetadata struct {
	ranges.Descriptor
	Voters []base.NodeID
	Leader base.NodeID
	Term   uint64
}

// Directory returns the stored range directory.
func (m *Metadata) Directory() *ranges.Directory {
	ordered := make([]ranges.Descriptor, len(m.Ranges))
	for i, r := range m.Ranges {
		ordered[i] = r.Descriptor
	}
	return ranges.Restore(ordered, m.NextRange)
}

// storeState is the state of a World that has a Store.
type storeState struct {
	store   Store   // nil in memory
	bound   base.TS // Metadata.LastTS as it was last saved
	saveErr error   // of the last Save
	closed  bool
	clock   StoredClock // at the start of this run
	// firstDiskErr is the first I/O error that has taken a node down, for the user.
	firstDiskErr error
}

const (
	// timestampReserve is the step by which the saved bound on timestamps grows. A crash skips at
	// most about that many.
	timestampReserve = 100_000
	// timestampMargin is how far ahead of its use the bound is raised. If that fails, the steps
	// that run until the nodes are down stay below the old bound.
	timestampMargin = 10_000
)

// reserveTimestamps is called each time the oracle raises its high-water mark (rule O1 in
// protocol.md).
func (w *World) reserveTimestamps(mark base.TS) {
	if mark+timestampMargin/2 > w.bound {
		w.metadataChanged()
	}
}

// metadataChanged saves the metadata, if there is a Store, and reports whether that succeeded.
// Otherwise all nodes crash after the current step, because each may depend on the change.
func (w *World) metadataChanged() (ok bool) {
	if w.store == nil || w.save() == nil {
		return true
	}
	w.exec.deferTask(func() {
		for _, n := range w.Nodes[1:] {
			if n.State != Down {
				n.handleSyncFailure()
			}
		}
	})
	return false
}

// save saves the metadata of a running cluster. Each transaction takes a timestamp, so the bound on
// timestamps is one on transaction IDs too.
func (w *World) save() error {
	needed := w.Shared.Oracle.Last() + timestampMargin
	bound := (needed/timestampReserve + 1) * timestampReserve
	w.saveErr = w.store.Save(w.metadata(bound, base.TxnID(bound)))
	if w.saveErr == nil {
		w.bound = bound
	}
	return w.saveErr
}

func (w *World) metadata(lastTS base.TS, lastTxn base.TxnID) *Metadata {
	m := &Metadata{LastTS: lastTS, LastTxn: lastTxn, NextRange: w.Shared.Directory.NextID()}
	m.AddedNodes = w.addedNodes
	m.Clock = w.clock
	m.Clock.Elapsed += w.Sim.Now()
	for _, n := range w.Nodes[1:] {
		if n.Membership == Removed {
			m.RemovedNodes = append(m.RemovedNodes, n.ID)
		}
	}
	for _, d := range w.Shared.Directory.All() {
		r := RangeMetadata{Descriptor: d}
		if g := w.groups.lookup(d.ID); g != nil {
			r.Voters, r.Leader, r.Term = g.FirstConfig()
		}
		m.Ranges = append(m.Ranges, r)
	}
	return m
}

// Close syncs and stops all nodes, for good. With a Store, it saves the exact last
// timestamp and transaction ID, so that the next start skips none.
func (w *World) Close(lastTxn base.TxnID) (err error) {
	w.closed = true
	for _, n := range w.Nodes[1:] {
		// Reading a checkpoint is several times faster than replaying a log of that size.
		if w.store != nil && n.State == Up && n.log.Size() > w.minCheckpointSize() {
			n.maybeCheckpoint(true)
		}
		if n.State != Down {
			_ = n.log.Sync() // it also fails after DISK FAIL; diskError reports a real failure
			n.Crash("the cluster was closed")
		}
		err = cmp.Or(err, n.diskError())
	}
	w.TopologyChanged()
	if w.store == nil {
		return err
	}
	w.store.DropJournal()
	return cmp.Or(err, w.store.Save(w.metadata(w.Shared.Oracle.Last(), lastTxn)))
}

// IsClosed reports whether Close has been called.
func (w *World) IsClosed() bool { return w.closed }

const closedMessage = "the cluster is closed."

// ClosedError returns the error for an operation on a closed cluster.
func ClosedError() error { return view.Errorf(view.ErrUnavailable, closedMessage) }

// ExplainOutage corrects the message of an error that a node's absence can cause, and returns e.
// Close stops the nodes by crashing them, so in a closed cluster the message would blame a crash,
// and advise a RECOVER that cannot succeed.
func ExplainOutage(w *World, e *view.Error) *view.Error {
	switch {
	case !w.closed:
	case e.Kind == view.ErrOutcomeUnknown:
		e.Message = fmt.Sprintf("the cluster was closed during the commit of %v: it may have committed.",
			base.TxnID(e.Txn))
	case e.Kind == view.ErrUnavailable, e.Kind == view.ErrNodeDown:
		e.Message = closedMessage
	}
	return w.AddDiskError(e)
}

// AddDiskError extends the message of an error that a node's absence can cause. If an I/O error has
// taken a node down, it names that error. It returns e.
func (w *World) AddDiskError(e *view.Error) *view.Error {
	if w.store == nil || e.Kind != view.ErrUnavailable && e.Kind != view.ErrOutcomeUnknown {
		return e
	}
	for _, n := range w.Nodes[1:] {
		if n.HasDiskError() {
			e.Appendf(" The disk of %v has failed: %v.", n.Name(), n.diskErr)
			if e.Cause == nil {
				e.Cause = errors.Unwrap(n.diskErr) // the error number of a PathError
			}
			break
		}
	}
	return e
}

// FirstDiskError returns the first I/O error that has taken a node down, or nil.
func (w *World) FirstDiskError() error { return w.firstDiskErr }

// noteDiskError is called when n crashes with an I/O error.
func (n *Node) noteDiskError() {
	n.downReason += ": " + n.diskErr.Error()
	if w := n.world; w.firstDiskErr == nil {
		e := view.Errorf(view.ErrUnavailable, "the disk of %v has failed: %v.", n.Name(), n.diskErr)
		e.Node, e.Cause = n.Name(), errors.Unwrap(n.diskErr)
		w.firstDiskErr = e
	}
}

// HasFiles reports whether the node's disk is real.
func (n *Node) HasFiles() bool { return n.files != nil }

// HasDiskError reports whether the node is down after an I/O error.
func (n *Node) HasDiskError() bool { return n.State == Down && n.diskErr != nil }

// diskError returns the I/O error that has taken the node down, for the user, or nil.
func (n *Node) diskError() error {
	if n.State != Down {
		return nil
	}
	return n.explain(n.diskErr)
}

// walDisk returns the disk on which the node keeps its WAL.
func (n *Node) walDisk() wal.Disk {
	if n.files != nil {
		return n.files
	}
	return n.disk
}
