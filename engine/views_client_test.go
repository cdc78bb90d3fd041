package engine

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"conclave/engine/view"
)

// This file has the checks of TestViewsOfRandomRuns against what the clients saw.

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
			stored = append(stored, HistoryItem{Key: v.Key, Value: v.Value, None: v.Deleted, Version: HistoryVersion{Txn: v.Txn, TS: v.CommitTS}})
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
		r.expect("PrepareCheck agrees with the exported history", hooks{}.PrepareCheck(r.Cluster, level, new(sync.Mutex))(), want)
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
