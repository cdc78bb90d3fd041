package fault

import (
	"fmt"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Disk makes a node's disk full, failing or healthy.
func Disk(s *scheduler.Scheduler, name string, mode sim.DiskMode) error {
	n, err := s.Node(name)
	switch {
	case err != nil:
		return err
	case mode > sim.DiskFail:
		return view.Errorf(view.ErrLimit, "a disk has no mode %d.", mode)
	}
	n.Disk().SetMode(mode)
	n.Trace(effect.DiskSet, base.Facts{Status: strings.ToLower(mode.String())})
	s.World.FaultsChanged()
	// Run the events that the change causes. nil means that no client operation is waited for.
	s.Settle(nil)
	return nil
}

// Corrupt flips a bit in a record of a node's WAL.
func Corrupt(s *scheduler.Scheduler, name string, lsn uint64) error {
	n, err := s.Node(name)
	if err != nil {
		return err
	}
	if n.HasFiles() {
		return view.Errorf(view.ErrUnsupported,
			"CORRUPT would damage the real log of %s. Try it on a cluster in memory.", name)
	}
	if err := scheduler.LogOf(n).Corrupt(base.LSN(lsn), wal.PayloadBit); err != nil {
		return view.Errorf(view.ErrLimit,
			"LSN %d is not in the WAL of %s. WAL %s lists its records.", lsn, name, name)
	}
	n.HandleFlippedBit()
	// Facts holds the details of a trace event. For this event, its Count field is the LSN.
	n.Trace(effect.Corrupted, base.Facts{Count: lsn})
	return nil
}

// Checkpoint takes a checkpoint of the named node, or of all running nodes if name is "".
func Checkpoint(s *scheduler.Scheduler, name string) error {
	s.World.BeginInline()
	defer s.World.EndInline()
	if name == "" {
		// Nodes is indexed by node ID, and IDs start at 1.
		var failed error
		for _, n := range s.World.Nodes[1:] {
			if n.State != node.Up {
				continue
			}
			n.Checkpoint()
			if n.HasDiskError() {
				failed = unavailableError(s, n, repair.Need{Nodes: s.World.Names(n.ID)})
			}
		}
		s.Settle(nil)
		return failed
	}
	n, err := s.Node(name)
	if err != nil {
		return err
	}
	if n.State != node.Up {
		return diagnose.DownError(s.World, n)
	}
	n.Checkpoint()
	s.Settle(nil)
	if n.State != node.Up {
		// A sync of the checkpoint failed, which crashes the node.
		return unavailableError(s, n, repair.Need{Nodes: s.World.Names(n.ID)})
	}
	return nil
}

// Resolve applies an operator's heuristic decision to a transaction that is in doubt on a node
// (rule D7 in protocol.md).
func Resolve(s *scheduler.Scheduler, txn uint64, commit bool, name string) error {
	n, err := s.Node(name)
	switch {
	case err != nil:
		return err
	case n.State == node.Down:
		return diagnose.DownError(s.World, n)
	case !n.Resolve(base.TxnID(txn), commit):
		return &view.Error{
			Kind: view.ErrNoSuchTxn, Txn: txn, Node: name,
			Message: fmt.Sprintf("%s is not in doubt on %s. LOCKS lists the in-doubt transactions.",
				base.TxnID(txn), name),
		}
	}
	// The decision may have hit a breakpoint, or ended an inquiry that a statement waits for.
	s.AfterChange()
	s.Settle(nil)
	return nil
}
