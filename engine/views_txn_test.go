package engine

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"conclave/engine/tooling"
	"conclave/engine/view"
)

// The following checks of TestViewsOfRandomRuns compare the views with what the clients saw.

// isLost reports whether a transaction's coordinator has crashed since its BEGIN.
func (r *viewRun) isLost(x *clientTxn) bool {
	return r.node(x.Node()).crashedAt > r.eventsOf[x.ID()][0].Seq
}

// isActive reports whether a transaction is idle, and nothing has aborted it.
func (r *viewRun) isActive(x *clientTxn) bool {
	return x.isIdle() && !r.isLost(x) && r.eventsLike(x.ID(), TraceWounded, "") == nil
}

func (r *viewRun) checkClients() {
	rows, prepared := r.TxnViews(), r.Prepared()
	rowOf := func(id uint64) TxnView { return lastOf(rows, func(v TxnView) bool { return v.Txn == id }) }
	for i, v := range rows {
		r.require("TXNS is in order of ID", i == 0 || rows[i-1].Txn < v.Txn, rows)
		r.expect("TXNS names the coordinator", v.Coordinator, r.txn(v.Txn).options.Node)
	}
	for _, d := range r.InDoubt() {
		r.expect("TXNS has each transaction in doubt", rowOf(d.Txn).StartTS, r.txn(d.Txn).StartTS())
	}
	byID := func(a, b PreparedView) int { return cmp.Compare(a.Txn, b.Txn) }
	r.require("PREPARED is in order of ID", slices.IsSortedFunc(prepared, byID), prepared)
	for _, x := range r.txns {
		if x.ticket != nil || x.answer == HistoryUnknown {
			continue
		}
		want := PreparedView{Name: x.preparedAs, Txn: x.ID(), Coordinator: x.options.Node}
		isPrepared := x.preparedAs != "" && x.answer == HistoryOpen
		got, found := r.PreparedByID(x.ID())
		r.expect("C10: a transaction is prepared until it is decided", found && got == want, isPrepared)
		r.expect("PREPARED lists those of live coordinators", slices.Contains(prepared, want), isPrepared && !r.node(x.Node()).isDown)
		if row := rowOf(x.ID()); row.Txn != 0 && x.answer == HistoryAborted {
			r.require("an aborted transaction is failed or in doubt", row.State == view.TxnFailed || row.State == view.TxnInDoubt, row)
		}
		if x.isIdle() {
			r.expect("TXNS has a transaction's own options", rowOf(x.ID()), r.idleRow(x))
		}
	}
	for _, node := range r.LiveNodes() {
		summary, _ := r.NodeSummary(node, SummaryLimits{})
		for _, role := range where(summary.Parts, func(v TxnRoleView) bool { return v.Coordinator }) {
			r.checkCoordinator(role)
		}
	}
}

func (r *viewRun) idleRow(x *clientTxn) TxnView {
	o := x.options
	v := TxnView{
		Txn: x.ID(), State: view.TxnFailed, Isolation: o.Isolation.String(), Mode: view.ModeOptimistic,
		Coordinator: o.Node, StartTS: x.StartTS(), ReadOnly: o.ReadOnly,
		Priority: map[Priority]string{PriorityLow: "low", PriorityHigh: "high"}[o.Priority],
	}
	if r.isActive(x) {
		v.State = view.TxnActive
	}
	if o.Locking {
		v.Mode = view.ModeLocking
	} else if o.Pessimistic {
		v.Mode = view.ModePessimistic
	}
	return v
}

func (r *viewRun) checkStats() {
	want := map[string]int64{
		"transactions": int64(len(r.txns)), "history-transactions": int64(len(r.txns)), "trace-events": int64(len(r.events)),
		"messages": r.numEvents[TraceSend], "records": r.numEvents[TraceAppend],
		"crashes": r.numEvents[TraceCrash], "recoveries": r.numEvents[TraceRecover],
		"commits": 0, "aborts": 0, "unknown-outcomes": 0,
	}
	if !r.hasFaults { // a crash discards the rest of a step, with its events
		want["timestamps"] = r.numEvents[TraceTimestamp]
	}
	for _, node := range r.NodeNames() {
		if r.Replicas() == 1 {
			summary, _ := r.NodeSummary(node, SummaryLimits{Keys: 1})
			want["keys"] += int64(summary.AllKeys)
		}
	}
	for _, x := range r.txns {
		switch x.answer {
		case HistoryCommitted:
			want["commits"]++
		case HistoryUnknown:
			want["unknown-outcomes"]++
		case HistoryAborted:
			want["aborts"]++
			want["aborts-"+r.causeOfAbort(x)]++
		}
	}
	for _, s := range r.Stats() {
		if n, has := want[s.Name]; has {
			r.expect("STATS counts "+s.Name, s.Value, n)
		}
	}
}

func (r *viewRun) causeOfAbort(x *clientTxn) string {
	if x.result.Err != nil {
		return errors.Unwrap(x.result.Err).Error()
	}
	switch {
	case r.eventsLike(x.ID(), TraceReply, view.ReplyRolledBack) != nil:
		return "rollback"
	case r.eventsLike(x.ID(), TraceWounded, "") != nil:
		return "deadlock"
	}
	return "unavailable"
}

func (r *viewRun) checkHistory() {
	h := r.History()
	for i, x := range r.txns {
		got := h.Txns[i]
		level := x.options.Isolation.String()
		if x.options.Locking && x.options.Isolation != Serializable {
			level = "repeatable-read"
		}
		r.expect("the history has each level and answer", []any{got.ID, got.Level.String(), got.Answer}, []any{x.ID(), level, x.answer})
		r.expect("the history has what a client read and wrote", accessesOf(got), x.accesses)
		r.checkLastResult(x)
	}
	if r.isDurable() && r.options.KeepVersions {
		var stored []HistoryItem
		for _, v := range r.VersionViews("") {
			stored = append(stored, HistoryItem{Key: v.Key, Value: v.Value, None: v.Deleted, Txn: v.Txn, TS: v.CommitTS})
		}
		r.expect("the history installs each version once", len(h.Installs), len(stored))
		for _, install := range h.Installs {
			r.require("the history installs the stored versions", slices.Contains(stored, install.Item), install)
		}
	}
	var cache CheckCache
	for _, level := range []Level{CheckOwn, CheckSerializable, CheckStrictSerializable} {
		want := CheckHistory(h, level)
		r.expect("Check agrees with the exported history", cache.Check(r.Cluster, level), want)
		search := r.Cluster.Tooling().PrepareCheck(level, new(sync.Mutex), nil)
		r.expect("PrepareCheck agrees with the exported history", search().Anomalies, want)
		r.require("each transaction gets its level", level != CheckOwn || want == nil || r.mayBreakAtomicity(), want)
	}
}

func accessesOf(t HistoryTxn) (accesses []keyAccess) {
	for _, op := range t.Ops {
		if op.Kind != HistoryScan {
			accesses = append(accesses, keyAccess{op.Kind != HistoryRead, op.Key, op.Value})
			continue
		}
		for _, key := range keysBetween(op.Range.Lo, op.Range.Hi) {
			item := lastOf(op.Found, func(item HistoryItem) bool { return item.Key == key })
			accesses = append(accesses, keyAccess{key: key, value: item.Value})
		}
	}
	return accesses
}

// checkLastResult checks the error or the votes with which a transaction has ended.
func (r *viewRun) checkLastResult(x *clientTxn) {
	err, _ := x.result.Err.(*Error)
	if err != nil && err.Kind == ErrConflict && err.Other != 0 {
		r.expect("CONFLICT names a key and its writer", len(r.txn(err.Other).writesBetween(err.Key, err.Key+"\x00")), 1)
	}
	for _, e := range r.eventsLike(x.ID(), TraceSend, view.MsgVote) {
		if p := e.Payload; p.Version != 0 {
			r.require("P2.3: a no vote has a version after the snapshot", x.StartTS() <= p.Snapshot && p.Snapshot < p.Version, p)
		}
	}
	if x.answer != HistoryCommitted || r.isLost(x) || x.result.Commit.Phases < 2 {
		return
	}
	var starts []string
	for _, p := range x.result.Commit.Participants {
		request := lastOf(r.eventsLike(x.ID(), TraceSend, view.MsgPrepare), func(e *TraceView) bool { return e.Range == p.Range })
		r.expect("a participant without writes is read-only", p.ReadOnly, request.Payload.NumWrites == 0 && p.Vote == view.VoteYes)
		r.require("a participant is on the node that was asked", p.Node == request.Peer || r.Replicas() > 1, p)
		starts = append(starts, r.rangeNamed(p.Range).From)
	}
	r.require("the participants are in key order", slices.IsSorted(starts), starts)
}

// The following checks of TestViewsOfRandomRuns cover the progress and the outcomes of commits.

// preparedParts returns the PREPARED record of each participant that is in doubt, with the node that
// serves its range.
func (r *viewRun) preparedParts() (parts []TraceView) {
	for _, n := range worldOf(r.Cluster).Members() {
		for _, p := range n.Participants() {
			for _, rec := range p.PreparedRecords() {
				records := r.eventsLike(uint64(rec.Txn), TraceAppend, view.RecordPrepared)
				part := *lastOf(records, func(e *TraceView) bool { return e.Range == p.ID.String() })
				part.Node = n.ID.String()
				parts = append(parts, part)
			}
		}
	}
	return parts
}

// participantsOf returns the ranges that the PREPARE before a PREPARED record has listed.
func (r *viewRun) participantsOf(p TraceView) []string {
	isRequest := func(e *TraceView) bool { return e.Range == p.Range && e.Seq < p.Seq }
	return view.Items(lastOf(r.eventsLike(p.Txn, TraceDeliver, view.MsgPrepare), isRequest).Payload.Ranges)
}

func (r *viewRun) checkInDoubt() {
	doubts, parts, waits := r.InDoubt(), r.preparedParts(), r.Waits()
	r.expect("each prepared participant is in doubt", len(doubts), len(parts))
	percolatorLocks := r.PercolatorLocks()
	for i, p := range parts {
		x, span, ranges := r.txn(p.Txn), r.rangeNamed(p.Range), r.participantsOf(p)
		r.expect("PREPARED has the client's writes in its range", view.Items(p.Payload.Writes), x.writesBetween(span.From, span.To))
		r.expect("an undecided range has no outcome", r.Cluster.Tooling().Progress(p.Txn)[p.Node][p.Range], tooling.Prepared)
		got := doubts[i]
		want := got
		want.Txn = p.Txn
		want.Node, want.Coordinator = p.Node, x.options.Node
		want.Reachable = r.Reaches(p.Node, x.options.Node)
		want.Others = r.nodesOf(where(ranges, func(name string) bool { return name != p.Range }))
		want.Terminates = Protocol(p.Payload.Protocol) == ThreePhase
		want.WasDown = want.Terminates && r.node(p.Node).crashedAt > p.Seq
		want.Waiters = nil
		for _, w := range waits {
			isBlocked := slices.ContainsFunc(w.Holders, func(h HolderView) bool { return h.Txn == p.Txn })
			if isBlocked && isBetween(w.Key, span.From, span.To) {
				want.Waiters = append(want.Waiters, w.Txn)
			}
		}
		if r.Replicas() == 1 {
			want.Since = lastOf(r.eventsLike(p.Txn, TraceAppend, p.RecordType()), func(e *TraceView) bool { return e.Node == p.Node }).Time
		}
		r.expect("a transaction in doubt", got, want)
		r.checkVerdict(got)
		if Protocol(p.Payload.Protocol) == Percolator {
			r.checkPercolatorLock(percolatorLocks[0], p, ranges[0])
			percolatorLocks = percolatorLocks[1:]
		}
	}
	r.require("only Percolator has its locks", len(percolatorLocks) == 0, percolatorLocks)
}

func (r *viewRun) checkVerdict(v InDoubtView) {
	if v.LSN != 0 {
		e := r.node(v.Node).log[v.LSN-1]
		r.expect("LSN is that of PREPARED", []any{e.Txn, e.RecordType()}, []any{v.Txn, view.RecordPrepared})
	}
	if progress, _ := r.CommitProgress(v.Txn); progress.Phase == view.PhaseVoting {
		r.expect("nothing is decided during the vote", v.Verdict, view.DecisionUndecided)
	}
	n := r.node(v.Coordinator)
	commit := n.record(v.Txn, view.RecordCommit)
	if v.Anchor != "" || (n.isDown && commit.LSN > n.syncedLSN) {
		return
	}
	isCommitted := commit.LSN != 0 && commit.LSN <= n.syncedLSN
	r.expect("C2: the verdict is commit once COMMIT is durable", v.Verdict == view.DecisionCommit, isCommitted)
	if isCommitted && r.numEvents[TraceCheckpoint] == 0 {
		r.expect("VerdictLSN is that of COMMIT", v.VerdictLSN, commit.LSN)
	}
	if x := r.txn(v.Txn); x.preparedAs != "" && x.op.Kind == OpPrepare {
		r.expect("C10: a prepared transaction stays undecided", v.Verdict, view.DecisionUndecided)
	}
}

func (r *viewRun) checkPercolatorLock(got PercolatorLockView, p TraceView, primary string) {
	want := got
	want.Txn = p.Txn
	want.Node, want.PrimaryNode = p.Node, r.rangeNamed(primary).Node
	want.IsPrimary = p.Range == primary
	if writes := view.Items(p.Payload.Writes); writes != nil {
		want.Key = writes[0].Key
	}
	prewrite := lastOf(r.eventsOf[p.Txn], func(e *TraceView) bool { return e.EventKind() == TracePrewrite && e.Key() == got.Key })
	if r.options.Settings.Sync == 0 { // otherwise the event can be later than the lock
		want.TTL = max(0, time.Duration(prewrite.Time-r.Now())+r.options.Settings.Effective().LockTTL)
	}
	switch {
	case r.node(want.PrimaryNode).isDown:
		want.Decision = view.DecisionUnknown
	case want.IsPrimary:
		want.Decision = view.DecisionUndecided
		want.PrimaryKey = want.Key
	case r.txn(p.Txn).answer == HistoryCommitted:
		want.Decision = view.DecisionCommit
	}
	r.expect("a Percolator lock", got, want)
}

func (r *viewRun) checkSummary(name string) {
	limits := SummaryLimits{Keys: 1 + r.IntN(6), Versions: 1 + r.IntN(2)}
	got, _ := r.NodeSummary(name, limits)
	r.expect("a summary has the node's ranges", got.Ranges, where(r.RangeViews(), func(v RangeView) bool { return v.Node == name }))
	if n := r.node(name); n.isDown {
		point := ""
		if got.Fell != "killed" {
			point = r.events[n.crashedAt-2].Event
		}
		r.expect("a summary has the point of the latest crash", got.CrashPoint, point)
	}
	var prepared, waiting []TxnRoleView
	for _, d := range where(r.InDoubt(), func(d InDoubtView) bool { return d.Node == name }) {
		prepared = append(prepared, TxnRoleView{
			Txn: d.Txn, Phase: view.PhasePrepared, Home: d.Coordinator, Since: d.Since, Stage: d.Stage, CommitTS: d.Precommit,
		})
	}
	for _, w := range where(r.Waits(), func(w WaitView) bool { return w.Node == name }) {
		role := TxnRoleView{Txn: w.Txn, Phase: view.PhaseWaiting, Home: r.txn(w.Txn).Node(), Since: -1, Key: w.Key, Request: w.Request}
		for _, h := range w.Holders {
			role.Holders = append(role.Holders, h.Txn)
		}
		waiting = append(waiting, role)
	}
	inPhase := func(phase string) []TxnRoleView {
		return where(got.Parts, func(v TxnRoleView) bool { return v.Phase == phase })
	}
	r.expect("a summary has the transactions in doubt", inPhase(view.PhasePrepared), prepared)
	r.expect("a summary has the queued requests", inPhase(view.PhaseWaiting), waiting)
	if r.Replicas() > 1 {
		r.checkReplicaSummary(name)
		return
	}
	r.checkSummaryKeys(got, limits)
	numLocks, wantLocks := map[uint64]int{}, map[uint64]int{}
	for _, role := range inPhase(view.PhaseHoldingLocks) {
		numLocks[role.Txn] += role.All
	}
	for l := range r.node(name).locks {
		wantLocks[l.txn]++
	}
	if r.isSynced() {
		r.expect("a summary counts the locks of each holder", numLocks, wantLocks)
	}
}

func (r *viewRun) checkCoordinator(role TxnRoleView) {
	x := r.txn(role.Txn)
	progress, _ := r.CommitProgress(role.Txn)
	r.expect("CommitProgress agrees with the summary",
		[]any{progress.Node, progress.Phase, progress.Missing}, []any{x.options.Node, role.Phase, role.Missing})
	if role.Phase == view.PhaseActive && x.isIdle() {
		writes := x.writesBetween("", "")
		r.expect("a coordinator lists the first buffered writes", role.Unsent, firstN(writes, 4))
		r.expect("a coordinator counts the other writes", role.MoreUnsent, max(0, len(writes)-4))
		r.expect("a coordinator has the latest snapshot", role.Snapshot, x.Snapshot())
	}
	reply := map[string]string{view.PhaseVoting: view.MsgVote, view.PhaseNotifying: view.MsgAck}[role.Phase]
	requests := r.eventsLike(role.Txn, TraceSend, view.MsgPrepare)
	if reply == "" || requests == nil || r.mayBreakAtomicity() {
		return
	}
	ranges := view.Items(requests[len(requests)-1].Payload.Ranges)
	if r.eventsLike(role.Txn, TraceDeliver, view.MsgWrongRange) != nil { // X1: they have changed
		return
	}
	slices.SortFunc(ranges, func(a, b string) int { return cmp.Compare(r.rangeNamed(a).From, r.rangeNamed(b).From) })
	missing := where(ranges, func(name string) bool {
		hasDecided := reply == view.MsgAck && name == progress.Anchor
		return !hasDecided && !slices.ContainsFunc(r.eventsLike(role.Txn, TraceDeliver, reply), func(e *TraceView) bool {
			return e.Range == name && e.Node == progress.Node && e.Seq > r.node(e.Node).crashedAt
		})
	})
	r.expect("a coordinator counts each "+reply, []int{role.Yes, role.All}, []int{len(ranges) - len(missing), len(ranges)})
	r.expect("a coordinator names who owes a "+reply, [][]string{progress.Ranges, role.Missing}, [][]string{missing, r.nodesOf(missing)})
}

func (r *viewRun) checkStatus(x *clientTxn) {
	got, _ := r.Status(x.ID())
	var want StatusView
	for _, node := range r.NodeNames() {
		if lastOf(r.node(node).log, func(e *TraceView) bool { return e.Txn == x.ID() }) == nil {
			continue
		}
		records, _ := r.Records(node, 0)
		for _, v := range where(records, func(v RecordView) bool { return v.Txn == x.ID() }) {
			if v.Uncommitted {
				want.Uncommitted = append(want.Uncommitted, len(want.Records))
			}
			want.Records = append(want.Records, NodeRecord{Node: node, Record: v.Type})
			h := view.Heuristic{Participant: node, Commit: v.Type == view.RecordCommitted}
			if r.Replicas() > 1 {
				h.Participant = v.Range
			}
			if v.Heuristic && !v.Uncommitted {
				r.expect("STATUS has each heuristic decision once", len(where(got.Heuristics, func(o view.Heuristic) bool { return o == h })), 1)
			}
		}
	}
	r.expect("STATUS lists the records of all logs", got.Records, want.Records)
	r.expect("STATUS marks uncommitted entries", got.Uncommitted, want.Uncommitted)
	for _, h := range got.Heuristics {
		isRecord := func(e *TraceView) bool {
			return e.Payload.IsHeuristic && (e.Node == h.Participant || e.Range == h.Participant)
		}
		r.require("STATUS names only those who have logged a heuristic decision", slices.ContainsFunc(r.eventsOf[x.ID()], isRecord), got)
	}
	if r.options.Settings.Protocol != ThreePhase || !r.hasFaults {
		r.checkOutcome(x, got)
	}
}

func (r *viewRun) checkOutcome(x *clientTxn, got StatusView) {
	reported := map[HistoryOutcome]string{HistoryCommitted: view.OutcomeCommitted, HistoryAborted: view.OutcomeAborted}[x.answer]
	isDecided := got.Outcome == view.OutcomeCommitted || got.Outcome == view.OutcomeAborted
	switch {
	case reported != "" && r.options.KeepOutcomes:
		r.expect("STATUS repeats what the client was told", []any{got.Outcome, got.CommitTS}, []any{reported, x.result.Commit.CommitTS})
	case x.writesBetween("", "") == nil: // it may have left no record
	case r.isActive(x):
		r.expect("STATUS of an open transaction", got.Outcome, view.OutcomeActive)
	case x.isIdle():
		r.expect("a lost or wounded transaction is not active", got.Outcome != view.OutcomeActive, true)
	case x.preparedAs != "" && x.op.Kind == OpPrepare && r.isUp(x.Node()):
		r.expect("STATUS of a prepared transaction", got.Outcome, view.OutcomeInDoubt)
	case isDecided:
		r.expect("STATUS never contradicts the client or itself", got.Outcome, cmp.Or(reported, r.outcomes[x.ID()], got.Outcome))
		r.outcomes[x.ID()] = got.Outcome
	case reported != "" && r.isDurable() && r.numEvents[TraceCheckpoint] == 0:
		r.require("with all logs, STATUS has an answer", got.Outcome != view.OutcomeUnknown || r.Replicas() > 1, got)
	}
}
