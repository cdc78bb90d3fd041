package inspect

import (
	"cmp"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// A transaction is in doubt on a participant that has voted yes and not yet learned the decision.
// For each one, this file builds a view.InDoubt. It includes the decision that the participant is
// missing (Verdict), read directly from the coordinator's memory or log.

// InDoubt returns the in-doubt transactions of the live nodes, by node and transaction. It reads
// each log at most once.
func InDoubt(sched *scheduler.Scheduler) []view.InDoubt {
	var views []view.InDoubt
	logs := logCache{inDoubt: map[base.TxnID]bool{}, byNode: map[*node.Node]map[base.TxnID]loggedTxn{}}
	logs.isCommitUnforced = sched.World.Shared.Settings.UnforcingRule() == safety.ForcedDecision
	for _, n := range sched.World.Nodes[1:] {
		for _, id := range n.InDoubtIDs() {
			logs.inDoubt[id] = true
		}
	}
	for _, n := range sched.World.Nodes[1:] {
		since := preparedSince(sched, n)
		for _, r := range n.Participants() {
			waiters := waitersByHolder(r)
			for _, d := range r.InDoubt() {
				v := inDoubtView(sched, n, &d, logs)
				v.Since, v.Waiters = since[d.Txn], waiters[d.Txn]
				views = append(views, v)
			}
		}
	}
	return views
}

func inDoubtView(
	sched *scheduler.Scheduler, n *node.Node, d *participant.InDoubtTxn, logs logCache,
) view.InDoubt {
	coordinator := sched.World.Nodes[d.Coordinator]
	atCoordinator := logs.load(coordinator)[d.Txn]
	isCutOff := sched.World.Sim.Partitioned(n.ID, coordinator.ID)
	v := view.InDoubt{
		Txn: uint64(d.Txn), Node: n.Name(), Coordinator: coordinator.Name(), Stage: d.Stage,
		Reachable:  coordinator.State == node.Up && !isCutOff,
		LSN:        logs.load(n)[d.Txn].prepared,
		Verdict:    atCoordinator.decision(),
		VerdictLSN: cmp.Or(atCoordinator.commit, atCoordinator.abort),
		Terminates: d.CanTerminate, Precommit: uint64(d.Precommit), WasDown: d.WasDown,
	}
	// three-phase commit does not presume abort (rule H6 in protocol.md)
	if d.CanTerminate && v.Verdict == view.DecisionAbort {
		v.Verdict = view.DecisionUnknown
	}
	// With replication, the decision is stored in one of the transaction's ranges, its anchor. No
	// record there means abort, unless the coordinator is still working on the transaction.
	if d.Anchor != 0 {
		v.Anchor = d.Anchor.String()
		decision := anchorDecision(sched, d.Anchor, d.Txn)
		if decision == view.DecisionCommit || v.Verdict != view.DecisionUndecided {
			v.Verdict = decision
		}
	}
	peers := make([]base.RangeID, len(d.Others))
	for i, peer := range d.Others {
		peers[i] = peer.Range
	}
	v.Others = nodesOf(sched, peers)
	return v
}

func waitersByHolder(r *participant.Participant) map[base.TxnID][]uint64 {
	waiters := map[base.TxnID][]uint64{}
	for _, w := range r.QueuedRequests() {
		for _, h := range w.Holders {
			waiters[h.Txn] = append(waiters[h.Txn], uint64(w.Txn))
		}
	}
	return waiters
}

// preparedSince returns the time at which n wrote PREPARED for each of its in-doubt transactions,
// or -1 if the trace does not go back that far.
func preparedSince(sched *scheduler.Scheduler, n *node.Node) map[base.TxnID]int64 {
	since := map[base.TxnID]int64{}
	for _, id := range n.InDoubtIDs() {
		since[id] = -1
	}
	missing := len(since)
	if missing == 0 || sched.World.Recorder == nil {
		return since
	}
	wanted := func(h trace.Header) bool {
		return h.What == effect.Appended && h.Node == n.ID && since[h.Txn] < 0
	}
	sched.World.Recorder.Backward(wanted, func(e *effect.Event) bool {
		if _, ok := wal.Inner(e.Record).(*wal.Prepared); ok {
			since[e.Txn] = int64(e.Time)
			missing--
		}
		return missing > 0
	})
	return since
}

// logCache caches what each node's log says about the transactions that are in doubt on any node.
type logCache struct {
	inDoubt map[base.TxnID]bool
	byNode  map[*node.Node]map[base.TxnID]loggedTxn
	// isCommitUnforced is true without the rule forced-decision. A crash then loses a COMMIT
	// record that its coordinator took for durable.
	isCommitUnforced bool
}

// loggedTxn is what one node knows of one transaction.
type loggedTxn struct {
	prepared, commit, abort uint64 // LSNs of these records; 0 for none
	open                    bool   // the node is still coordinating it, and has not aborted it
	isCommitted             bool   // it has COMMIT, even if only in its checkpoint
}

// decision returns what the coordinator will reply to an inquiry, according to its memory if it is
// up and to its log if it is down. No record means abort (presumed abort).
func (t loggedTxn) decision() string {
	switch {
	case t.commit != 0, t.isCommitted:
		return view.DecisionCommit
	case t.open:
		return view.DecisionUndecided
	}
	return view.DecisionAbort
}

func (c logCache) load(n *node.Node) map[base.TxnID]loggedTxn {
	if known := c.byNode[n]; known != nil {
		return known
	}
	all := map[base.TxnID]loggedTxn{}
	for _, t := range n.Coordinators() {
		all[t.ID] = loggedTxn{open: t.Phase != txn.Ended && !t.IsAborting()}
	}
	log := scheduler.LogOf(n)
	_, isLastIntact := log.Record(log.LastLSN())
	losesTail := log.Len() > 0 && !isLastIntact // recovery drops it (rule W2)
	for _, id := range n.PreparedOrphans(losesTail) {
		all[id] = loggedTxn{open: true}
	}
	for _, id := range n.CommittedTxns(losesTail || c.isCommitUnforced) {
		all[id] = loggedTxn{isCommitted: true}
	}
	log.Entries(1, func(e wal.Entry) bool {
		if e.Record == nil || !c.inDoubt[e.Record.TxnID()] { // nil if torn or corrupt
			return true
		}
		id := e.Record.TxnID()
		logged := all[id]
		isDurable := e.Synced || n.State == node.Down
		switch {
		case wal.Inner(e.Record).Type() == wal.TypePrepared:
			logged.prepared = cmp.Or(logged.prepared, uint64(e.LSN))
		case e.Record.Type() == wal.TypePreparedTxn: // recovery restores it (rule C10)
			logged.open = true
		case e.Record.Type() == wal.TypeAborted && e.Record.RangeID() == 0: // ROLLBACK PREPARED
			logged.open = false
		case e.Record.Type() == wal.TypeCommit && isDurable:
			logged.commit = cmp.Or(logged.commit, uint64(e.LSN))
		case e.Record.Type() == wal.TypeAbort && isDurable:
			logged.abort = cmp.Or(logged.abort, uint64(e.LSN))
		}
		all[id] = logged
		return true
	})
	c.byNode[n] = all
	return all
}
