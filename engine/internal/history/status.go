package history

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// evidence is what the nodes know of a transaction whose client did not learn the outcome.
type evidence struct {
	committed      bool
	commitTS       base.TS
	aborted        bool
	active         bool        // its coordinator is up and undecided
	inDoubt        bool        // it is in doubt on a live node
	preparedLogged bool        // a live node's log has its PREPARED record
	canTerminate   bool        // its participants can decide without the coordinator
	presumesAbort  bool        // only the log of its coordinator can commit it (rule D3)
	heuristics     []heuristic // an operator's decisions (rule D7)
	inFlight       bool        // a request in flight may still commit it (rules C6, U1)
	nodeDown       bool        // some node is not up
	truncated      bool        // a checkpoint since its BEGIN may have dropped its records
	sendsParts     bool        // under protocol none, its coordinator is still committing its parts
	isResolving    bool        // its coordinator is still asking a participant for the outcome
	lacksPart      bool        // under protocol none, some part is not known to have committed
}

// heuristic is a heuristic decision on one range.
type heuristic struct {
	node    base.NodeID
	rangeID base.RangeID
	commit  bool
}

func (ev *evidence) addHeuristic(n base.NodeID, r base.RangeID, commit bool) {
	ev.heuristics = append(ev.heuristics, heuristic{n, r, commit})
}

// addHeuristicRecord adds rec, from the log of n, if it is a heuristic decision.
func (ev *evidence) addHeuristicRecord(n base.NodeID, rec wal.Record) {
	if wal.IsHeuristic(rec) {
		ev.addHeuristic(n, rec.RangeID(), rec.Type() == wal.TypeCommitted)
	}
}

// heuristicViews returns the distinct heuristic decisions.
func (ev *evidence) heuristicViews(w *node.World) (list []view.Heuristic) {
	for _, h := range ev.heuristics {
		v := view.Heuristic{Participant: w.Name(h.node), Commit: h.commit}
		if w.Shared.Directory.Replicas > 1 {
			v.Participant = h.rangeID.String()
		}
		if !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}

// Status returns the outcome of a transaction: the one reported to its client, or else what the
// logs, transaction tables and versions of the live nodes show. active must be true if the client
// can still commit it.
func (st *Store) Status(id base.TxnID, active bool) view.Status {
	v := view.Status{Txn: uint64(id), Phases: -1}
	var row outcomeRow
	if st.outcomes != nil {
		row = st.outcomes.read(st.Reserved.Serial(id))
	}
	ev := st.gatherEvidence(id, row.start, &v)
	ev.active = ev.active || active
	hasAllRecords := !ev.nodeDown && !ev.truncated && !ev.inFlight
	switch {
	case row.outcome == check.Committed:
		v.Outcome, v.CommitTS, v.Phases = view.OutcomeCommitted, uint64(row.commit), int(row.phases)
	case row.outcome == check.Aborted:
		v.Outcome = view.OutcomeAborted
	case ev.sendsParts:
		v.Outcome = view.OutcomeActive
	case ev.committed && ev.lacksPart:
		v.Outcome = view.OutcomeUnknown
	case ev.committed:
		v.Outcome, v.CommitTS = view.OutcomeCommitted, uint64(ev.commitTS)
	case ev.aborted:
		v.Outcome = view.OutcomeAborted
	case ev.active:
		v.Outcome = view.OutcomeActive
	case ev.inDoubt:
		v.Outcome = view.OutcomeInDoubt
	case ev.presumesAbort && hasAllRecords:
		v.Outcome = view.OutcomeAborted // its coordinator is up, and has no COMMIT record
	// A heuristic decision releases the keys, but says nothing about the real outcome.
	case ev.preparedLogged && ev.heuristics != nil:
		v.Outcome = view.OutcomeInDoubt
	case ev.preparedLogged:
		v.Outcome = view.OutcomeAborted // no longer in doubt, and no COMMITTED follows PREPARED
	case hasAllRecords:
		v.Outcome = view.OutcomeAborted // presumed abort: no node has a record of it
	default:
		v.Outcome = view.OutcomeUnknown
	}
	// A part that has committed stays, even if no log or running node shows it any longer.
	isReported := func(p part) bool { return p.isReported }
	if v.Outcome == view.OutcomeAborted && slices.ContainsFunc(st.parts[id], isReported) {
		v.Split = true
	}
	// Under protocol none, a part that has not replied may have committed, or may yet commit.
	isSettled := v.Outcome == view.OutcomeCommitted || v.Outcome == view.OutcomeAborted ||
		(v.Outcome == view.OutcomeUnknown && hasAllRecords && !ev.isResolving)
	isReportedPartial := slices.ContainsFunc(st.parts[id], isReported) &&
		slices.ContainsFunc(st.parts[id], func(p part) bool { return p.isRejected })
	if (v.Split && isSettled) || isReportedPartial {
		v.Outcome = view.OutcomePartial
		v.CommitTS = 0
		v.Phases = -1
		v.Split = true
	}
	return v
}

// isLarge reports whether a node has too much data to search it often.
func isLarge(n *node.Node) bool {
	keys := 0
	for r := range n.CommittedStates {
		keys += r.NumKeys()
	}
	return keys > 1000 || n.Disk().Bytes() > 64<<10
}

// Outcome returns Status(id, active).Outcome, for a caller that asks until the outcome is known.
// Status reads every log and every version, so on a large cluster Outcome first tries the nodes'
// transaction tables. If they know nothing, it reports OutcomeUnknown until all nodes are up. The
// nodes soon forget a transaction that has ended, so it then tries the outcome that was reported to
// the client.
func (st *Store) Outcome(id base.TxnID, active bool) string {
	ev := evidence{active: active}
	for _, n := range st.World.Members() {
		if n.State == node.Up {
			ev.addTxnTables(n, id)
		} else {
			ev.nodeDown = true
		}
	}
	switch {
	case !slices.ContainsFunc(st.World.Nodes[1:], isLarge), ev.sendsParts, st.parts[id] != nil:
	case ev.committed && ev.aborted: // it may be partial
	case ev.committed:
		return view.OutcomeCommitted
	case ev.aborted:
		return view.OutcomeAborted
	case ev.active:
		return view.OutcomeActive
	case ev.inDoubt:
		return view.OutcomeInDoubt
	case ev.nodeDown, ev.inFlight:
		return view.OutcomeUnknown
	}
	switch st.reportedOutcome(id) {
	case check.Committed:
		return view.OutcomeCommitted
	case check.Aborted:
		return view.OutcomeAborted
	}
	return st.Status(id, active).Outcome
}

// reportedOutcome returns the outcome that was reported to the client of a transaction, or
// check.Open if that is not recorded. It is check.Open too if the logs may show a partial commit:
// if each range commits alone, or under three-phase commit.
func (st *Store) reportedOutcome(id base.TxnID) check.Outcome {
	if st.outcomes == nil || st.parts[id] != nil {
		return check.Open
	}
	row := st.outcomes.read(st.Reserved.Serial(id))
	if row.phases == 3 {
		return check.Open
	}
	return row.outcome
}

// gatherEvidence collects evidence from all nodes. It also lists the transaction's log records in
// v, including those of crashed nodes.
func (st *Store) gatherEvidence(id base.TxnID, start base.TS, v *view.Status) evidence {
	var ev, allLogs evidence // from the live nodes; from all logs
	committedRanges := map[base.RangeID]bool{}
	for _, n := range st.World.Nodes[1:] {
		// The log of a removed node is final, so it counts like that of a live one.
		up := n.State == node.Up || n.Membership == node.Removed
		if !up {
			ev.nodeDown = true
		} else {
			ev.addTxnTables(n, id)
			// start is 0 if outcomes are not recorded.
			ev.truncated = ev.truncated || n.LastCheckpointTS() >= max(start, 1)
		}
		scheduler.LogOf(n).EntriesOf(id, func(e wal.Entry) {
			v.Records = append(v.Records, view.NodeRecord{
				Node: n.Name(), Record: wal.Inner(e.Record).Type().String(),
				ReadOnly: wal.IsReadOnlyCommit(e.Record),
			})
			if rec, ok := wal.Inner(e.Record).(*wal.Committed); ok {
				committedRanges[rec.Range] = true
			}
			if entry, ok := e.Record.(*wal.RaftEntry); ok {
				g := st.World.Group(entry.Range)
				ev.addRaftEntry(entry, g, up)
				if g.IsCommitted(entry) {
					ev.addHeuristicRecord(n.ID, entry.Record)
					allLogs.addRecord(entry.Record)
				} else {
					v.Uncommitted = append(v.Uncommitted, len(v.Records)-1)
				}
			} else {
				ev.addHeuristicRecord(n.ID, e.Record)
				allLogs.addRecord(e.Record)
				// The coordinator has not decided before its record is durable (rule C2).
				if up && (e.Synced || e.Record.Type() != wal.TypeCommit) {
					ev.addRecord(e.Record)
				}
			}
		})
	}
	for _, n := range st.World.Nodes[1:] {
		if n.State == node.Up {
			ev.addVersions(n, id)
		}
	}
	v.Heuristics = ev.heuristicViews(st.World)
	if ev.truncated || ev.nodeDown {
		allLogs.addDecisions(st.World.DecisionLog, id)
	}
	// Under three-phase commit, a partition can make some nodes commit and others abort.
	v.Split = allLogs.canTerminate && allLogs.committed && allLogs.aborted
	if parts := st.parts[id]; parts != nil {
		written := st.countCommitted(id, parts, committedRanges)
		ev.lacksPart = written < len(parts)
		if !ev.truncated {
			ev.committed = ev.committed && written > 0 // the commit of a read-only part proves nothing
			v.Split = v.Split || (ev.lacksPart && written > 0)
		}
	}
	for _, e := range st.World.Sim.Pending() {
		if m, ok := e.Msg.(*msg.OnePhase); ok && e.Kind == sim.Deliver && m.Txn == id {
			ev.inFlight = true
		}
	}
	return ev
}

// countCommitted returns how many parts of a transaction are known to have committed, by a
// COMMITTED record in one of the logged ranges or by a version.
func (st *Store) countCommitted(id base.TxnID, parts []part, logged map[base.RangeID]bool) (n int) {
	for _, p := range parts {
		if logged[p.rangeID] || st.hasVersion(id, p.key) {
			n++
		}
	}
	return n
}

// hasVersion reports whether key's range is being served, and has a version of key that id wrote.
func (st *Store) hasVersion(id base.TxnID, key string) (found bool) {
	if p := st.World.Serving(st.World.Shared.Directory.Locate(key).ID); p != nil {
		p.Versions(base.Span{Lo: key, Hi: key + "\x00"}, func(_ string, v base.Version) {
			found = found || v.Txn == id
		})
	}
	return found
}

// addRecord adds the evidence of a log record.
func (ev *evidence) addRecord(rec wal.Record) {
	switch rec := rec.(type) {
	case *wal.Commit:
		ev.committed, ev.commitTS = true, rec.CommitTS
	case *wal.AnchorCommit:
		ev.committed, ev.commitTS = true, rec.CommitTS
	case *wal.Committed:
		if !rec.Heuristic {
			ev.committed, ev.commitTS = true, rec.CommitTS
		}
	case *wal.End: // written only after all participants have acknowledged a commit
		ev.committed = true
	case *wal.Abort, *wal.AbortEnd:
		ev.aborted = true
	case *wal.Aborted:
		ev.aborted = ev.aborted || !rec.Heuristic
	case *wal.Prepared:
		ev.preparedLogged = true
		ev.canTerminate = rec.Protocol.Describe().CanTerminate
		ev.presumesAbort = !ev.canTerminate && !rec.Protocol.Describe().UsesAnchor
	}
}

// addDecisions adds the evidence of the history's decision log, which keeps the records that a
// checkpoint has dropped. log is nil if the history is off.
func (ev *evidence) addDecisions(log *trace.DecisionLog, id base.TxnID) {
	if log == nil {
		return
	}
	for i := log.First(); i < log.End(); i++ {
		if _, owner := log.PositionAt(i); owner == id {
			ev.addRecord(log.At(i).Record)
		}
	}
}

// addRaftEntry adds the evidence of a Raft entry, if the entry is committed. A PREPARED entry is
// inconclusive, because the replica may lag or may have left its group.
func (ev *evidence) addRaftEntry(e *wal.RaftEntry, g *replication.Group, up bool) {
	ev.inFlight = ev.inFlight || g.CanCommit(e)
	if !up || !g.IsCommitted(e) {
		return
	}
	switch rec := e.Record.(type) {
	case *wal.AnchorCommit, *wal.Committed, *wal.Aborted:
		ev.addRecord(rec)
	case *wal.Prepared:
		ev.inFlight = true
	}
}

// addTxnTables adds the evidence of a live node's coordinators and transaction tables.
func (ev *evidence) addTxnTables(n *node.Node, id base.TxnID) {
	for _, t := range n.Coordinators() {
		switch {
		case t.ID != id: // another transaction
		case t.AwaitsClient(): // after PREPARE name
			ev.inDoubt = true
		case t.IsAborting():
			ev.aborted = true
		case t.Phase == txn.Notifying:
			ev.committed, ev.commitTS = true, t.CommitTS()
		case t.Phase == txn.Resolving:
			ev.isResolving = true
		case t.Phase != txn.Ended:
			ev.active, ev.sendsParts = true, t.Phases() == 1 && t.NumParticipants() > 1
		}
	}
	for _, r := range n.Participants() {
		ev.inFlight = ev.inFlight || r.HasQueuedOnePhase(id)
	}
	for r := range n.CommittedStates {
		ts, committed, known := r.Outcome(id)
		isHeuristic, contradicted := r.Heuristic(id)
		switch {
		case r.HasInheritedHeuristic(id): // the real decision goes to the original range
		case isHeuristic:
			ev.addHeuristic(n.ID, r.ID, committed)
			ev.preparedLogged = true
			ev.committed = ev.committed || contradicted && !committed
			ev.aborted = ev.aborted || contradicted && committed
		case known && committed:
			ev.committed, ev.commitTS = true, ts
		case known:
			ev.aborted = true
		}
		if _, inDoubt := r.FindInDoubt(id); inDoubt {
			ev.inDoubt = true
		}
	}
}

// addVersions adds the evidence of a live node's versions, unless a commit is known already. The
// versions of a heuristic commit prove nothing.
func (ev *evidence) addVersions(n *node.Node, id base.TxnID) {
	for r := range n.CommittedStates {
		if isHeuristic, _ := r.Heuristic(id); !isHeuristic && !ev.committed {
			r.Versions(r.Span, func(_ string, v base.Version) {
				if v.Txn == id {
					ev.committed, ev.commitTS = true, v.TS
				}
			})
		}
	}
}
