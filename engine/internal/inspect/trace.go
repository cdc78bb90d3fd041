package inspect

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Trace returns those of the last n trace events that are kept, or all that are kept if n <= 0.
func Trace(sched *scheduler.Scheduler, n int) []view.Trace {
	if sched.World.Recorder == nil {
		return nil
	}
	if n <= 0 {
		n = sched.World.Recorder.Len()
	} else {
		n = sched.World.Recorder.NumKept(uint64(n))
	}
	views := make([]view.Trace, n)
	sched.World.Recorder.Backward(nil, func(e *effect.Event) bool {
		n--
		views[n] = traceView(e)
		return n > 0
	})
	return views
}

// TraceTotal returns the number of events ever traced, including dropped ones.
func TraceTotal(sched *scheduler.Scheduler) uint64 {
	return sched.TraceLen()
}

func traceView(e *effect.Event) view.Trace {
	f := e.Details()
	v := view.Trace{
		Time: int64(e.Time), Event: e.Name(), Txn: uint64(e.Txn), Detail: e.Text(&f),
		Message: e.ID, LSN: uint64(e.LSN), RawKind: e.What, RawFacts: f,
		Node: optionalName(e.Names, e.Node), Raft: raftDetail(e.Msg, e.Record, e.Names),
		Payload: payloadOf(e), Names: e.Names, Settings: e.Settings,
		Seq: e.Seq, Repeats: e.Repeats, RepeatedUntil: int64(e.RepeatedUntil),
	}
	if entry, is := e.Record.(*wal.RaftEntry); is && e.IsAbridged { // f.Value has its keys
		v.Raft = f.Value
		if entry.Record.Type() == wal.TypePrepared {
			v.Raft = "prepare " + f.Value
		}
	}
	if r := e.Range(); r != 0 {
		v.Range = r.String()
	}
	switch {
	case e.Msg != nil:
		v.RawWord, v.Peer = e.Msg.Kind(), e.Peer.Name(e.Names)
	case e.Record != nil:
		v.RawWord = wal.Inner(e.Record).Type().String()
		v.Forced = wal.IsForced(e.Record)
		if e.Settings.HasReplicas == e.Settings.Without.GuardsRaftLog() { // the rule applies
			v.Forced = wal.IsForcedWithout(e.Settings.Without, e.Record)
		}
	case e.What == effect.Answered:
		v.RawWord = f.Status
	case e.What == effect.Submitted:
		v.RawWord = f.Request
	}
	return v
}

// LimitTrace sets the number of events that the trace keeps. It does nothing if tracing is off.
func LimitTrace(sched *scheduler.Scheduler, events int) {
	if sched.World.Recorder != nil {
		sched.World.Recorder.Resize(max(events, 0))
	}
}

// TraceOf returns the events of one transaction, and the other events that its diagram needs. With
// omitsEarlierWork, it leaves out the syncs and the other transactions from before its first event.
func TraceOf(sched *scheduler.Scheduler, txn uint64, omitsEarlierWork bool) []view.Trace {
	recorder := sched.World.Recorder
	if recorder == nil {
		return nil
	}
	var firstSeq uint64 // of the transaction's events
	for seq, h := range recorder.Headers {
		if h.Txn == base.TxnID(txn) {
			firstSeq = seq
		}
	}
	var selected []uint64 // a view is large, so a growing slice of views would be slow
	for seq, h := range recorder.Headers {
		isEarlierWork := seq < firstSeq && (h.Txn != 0 || h.What == effect.Synced)
		if omitsEarlierWork && isEarlierWork {
			continue
		}
		if h.Txn == base.TxnID(txn) || mayAffectOthers(recorder, seq, h) {
			selected = append(selected, seq)
		}
	}
	if selected == nil {
		return nil
	}
	slices.Reverse(selected)
	return traceViews(recorder, selected)
}

// TraceOfKinds returns the latest events of the kinds in two lists. It stops once it has n of the
// kinds in counted, unless n is 0. isWhole reports whether the trace still has every event.
func TraceOfKinds(
	sched *scheduler.Scheduler, n int, counted, others []effect.What,
) (events []view.Trace, isWhole bool) {
	recorder := sched.World.Recorder
	if recorder == nil {
		return nil, false
	}
	var selected []uint64
	numCounted := 0
	for seq, h := range recorder.Headers {
		if n > 0 && numCounted == n {
			break
		}
		if slices.Contains(counted, h.What) {
			selected = append(selected, seq)
			numCounted++
		} else if slices.Contains(others, h.What) {
			selected = append(selected, seq)
		}
	}
	slices.Reverse(selected)
	return traceViews(recorder, selected), uint64(recorder.Len()) == recorder.Total()
}

// FindClientEvent returns the newest statement or reply among the last n events that matches, or
// nil. It decodes no other kind of event.
func FindClientEvent(
	sched *scheduler.Scheduler, n int, matches func(*view.Trace) bool,
) *view.Trace {
	recorder := sched.World.Recorder
	if recorder == nil {
		return nil
	}
	var v view.Trace
	for seq, h := range recorder.Headers {
		if sched.TraceLen()-seq >= uint64(n) {
			break
		}
		if h.What == effect.Submitted || h.What == effect.Answered {
			e := recorder.Event(seq)
			v = traceView(&e)
			if matches(&v) {
				return &v
			}
		}
	}
	return nil
}

// traceViews returns the events with the given sequence numbers.
func traceViews(recorder *trace.Recorder, seqs []uint64) []view.Trace {
	views := make([]view.Trace, len(seqs))
	for i, seq := range seqs {
		e := recorder.Event(seq)
		views[i] = traceView(&e)
	}
	return views
}

// mayAffectOthers reports whether an event may matter to transactions other than its own: a crash,
// a sync, a deadlock, a new leader's no-op, or the end of a transaction that may have blocked
// others, or an inquiry about it.
func mayAffectOthers(recorder *trace.Recorder, seq uint64, h trace.Header) bool {
	switch {
	case h.What.Moves():
		switch trace.MessageKind(recorder, seq) {
		case view.MsgAbort, view.MsgRelease, view.MsgProbe, view.MsgDeadlockProbe, view.MsgVictim,
			view.MsgInquire, view.MsgAskPeer, view.MsgOutcome:
			return true
		}
		return false
	case h.What == effect.Appended:
		switch wal.Inner(recorder.Event(seq).Record).Type() {
		case wal.TypeCommitted, wal.TypeAborted, wal.TypeStart, wal.TypeAnchorCommit, wal.TypeNoOp:
			return true
		}
		return false
	}
	return h.Txn == 0 || h.What == effect.Deadlocked || h.What == effect.RolledForward ||
		h.What == effect.RolledBack
}
