package txntrace

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// A wait event shows only that a request has joined the queue of a key. This file finds what became of that
// request, and which locks a transaction had at a given time.

// maxBlockers is the number of blockers of one request whose models are read.
const maxBlockers = 20

// WaitEnd is how a request has left the queue of a key.
type WaitEnd uint8

// The ends of a wait.
const (
	WaitPending   WaitEnd = iota
	WaitServed            // it waited, and then went on
	WaitAbandoned         // it waited, and its statement failed or was cancelled
	WaitRefused           // it failed instead of waiting, because of NOWAIT or wait-die
	WaitSkipped           // SKIP LOCKED passed over the key
)

// EndOfWait says what became of the request of a wait event, which may be another transaction's.
func (t *Txn) EndOfWait(wait *Event) WaitEnd {
	if wait.Txn != t.ID {
		return t.Related(wait.Txn).EndOfWait(wait)
	}
	statement := t.LastOfKind(wait.Seq, engine.TraceSubmit)
	numNotices := 0
	for _, e := range t.eventsAfter(wait.Seq) {
		isFromQueue := e.Type == EventDelivery && e.Peer == wait.Node
		switch {
		case isFromQueue && e.Msg.Is(view.MsgWaiting) && e.Key() == wait.Key():
			numNotices++
		case e.Type == EventDelivery && e.Msg.Is(view.MsgValue, view.MsgPairs, view.MsgGranted):
			return WaitServed
		case e.Type == EventSend && e.Msg.Is(view.MsgUnlock) && statement.skipsLocked():
			return WaitSkipped
		case e.EventKind() == engine.TraceDied:
			// A request that waits for a younger holder dies later, if an older one gets the lock (rule L16).
			if numNotices > 1 && !slices.Contains(Blockers(wait.TraceView), e.Payload.Other) {
				return WaitAbandoned
			}
			return WaitRefused
		case e.EventKind() != engine.TraceReply:
		case e.IsErrorFor(view.ReasonLocked):
			return WaitRefused
		case isSuccess(e.TraceView), e.ReplyType() == view.ReplyCommitted:
			return WaitServed
		default:
			return WaitAbandoned
		}
	}
	return WaitPending
}

// FormerWaiters returns the transactions of a deadlock's cycle whose waits had ended before the victim was aborted.
// The deadlock was a phantom if there are any: its probes had left those transactions by then.
func (t *Txn) FormerWaiters(deadlock *Event) []uint64 {
	return filter(view.Items(deadlock.Payload.Path), func(txn uint64) bool {
		other := t.Related(txn)
		wait := other.LastOfKind(deadlock.Seq, engine.TraceWait)
		if txn == t.ID || wait == nil {
			return false
		}
		hasReply := other.LastOfKind(deadlock.Seq, engine.TraceReply).isBetween(wait.Seq, deadlock.Seq)
		return hasReply || other.Coordinator.Abort.isBetween(0, deadlock.Seq)
	})
}

// skipsLocked reports whether an event, which may be nil, is a statement with SKIP LOCKED.
func (e *Event) skipsLocked() bool { return e != nil && hasLockOption(e.TraceView, "SKIP LOCKED") }

// NeverWaits reports whether a statement has NOWAIT or SKIP LOCKED. Its request is queued only while the participant
// asks whether the holder is still open (rule L8).
func NeverWaits(statement *engine.TraceView) bool {
	return hasLockOption(statement, "NOWAIT") || hasLockOption(statement, "SKIP LOCKED")
}

// hasLockOption reports whether the locking clause of a statement ends in an option. The trace has the clause of a
// GET or a LOCK as its value.
func hasLockOption(statement *engine.TraceView, option string) bool {
	clause := statement.Payload.LockClause
	if statement.Statement() == "GET" || statement.Statement() == "LOCK" {
		clause = statement.Value()
	}
	return strings.HasSuffix(clause, option)
}

// Blockers returns the transactions that were in the way of the request of a wait event: the holders of its key or,
// for a shared request that no holder excludes, the exclusive request ahead of it.
func Blockers(wait *engine.TraceView) []uint64 {
	if wait.Payload.Other != 0 {
		return []uint64{wait.Payload.Other}
	}
	return view.Items(wait.Payload.Holders)
}

// WantsUpgrade reports whether the request of a wait event is for the exclusive lock on a key that its
// transaction has locked in shared mode. Such a holder can also wait for a shared table lock (rule L18).
func (t *Txn) WantsUpgrade(wait *Event) bool {
	request := t.Last(wait.Seq, func(e *Event) bool {
		isRequest := e.Type == EventDelivery && e.Msg.Is(view.MsgLock, view.MsgPrepare, view.MsgOnePhase)
		return isRequest && e.Node == wait.Node
	})
	isShared := request != nil && request.Msg.Is(view.MsgLock) && request.Value() == view.LockShared
	return !isShared && t.LockAt(wait.Key(), wait.Seq) == view.LockShared
}

// LockAt returns how the transaction held a key just before a sequence number: view.LockShared, LockExclusive,
// LockIntent or LockReadIntent, or "" if it did not. It ignores the end of a prepared transaction.
func (t *Txn) LockAt(key string, before uint64) (mode string) {
	var grant *Event
	requested := view.LockShared // the lock on a row's table has no request of its own
	for _, e := range t.Events {
		if e.Seq >= before {
			break
		}
		switch {
		case e.Type == EventRecord && e.Record.writes(key):
			return view.LockIntent
		case e.Type == EventRecord && mode == "" && e.Record.reads(key):
			return view.LockReadIntent
		case e.Key() != key:
		case e.Type == EventDelivery && e.Msg.Is(view.MsgLock) && e.Value() == view.LockShared:
			requested = view.LockShared
		case e.Type == EventDelivery && e.Msg.Is(view.MsgLock):
			requested = view.LockExclusive
		case e.EventKind() == engine.TraceGrant:
			grant = e
			mode = requested
		// UNLOCK downgrades the lock, unless the event of its release follows.
		case e.Type == EventDelivery && e.Msg.Is(view.MsgUnlock) && mode != "":
			mode = view.LockShared
		case e.EventKind() == engine.TraceUnlock:
			mode = ""
		}
	}
	if grant != nil && t.hasLostGrant(grant, before) {
		return ""
	}
	return mode
}

// hasLostGrant reports whether a crash or a new leader has ended a lock before a sequence number.
func (t *Txn) hasLostGrant(grant *Event, before uint64) bool {
	request := t.Last(grant.Seq, func(e *Event) bool { return e.Msg.Is(view.MsgLock) })
	endsLock := func(leader *Event) bool {
		return request != nil && leader.Payload.Group == request.Msg.To.Range && leader.isBetween(grant.Seq, before)
	}
	return t.HasCrashedBetween(grant.Node, grant.Seq, before) || slices.ContainsFunc(t.newLeaders, endsLock)
}

func (r *Record) writes(key string) bool {
	return slices.ContainsFunc(view.Items(r.Payload.Writes), func(w view.Write) bool { return w.Key == key })
}

func (r *Record) reads(key string) bool {
	return slices.ContainsFunc(view.Items(r.Payload.Reads), func(s view.KeySpan) bool { return isInSpan(key, s.From, s.To) })
}

// isInSpan reports whether a key is in [from, to). An empty to is no bound.
func isInSpan(key, from, to string) bool { return from <= key && (to == "" || key < to) }

// HasRead reports whether the transaction has asked to read a key, or to scan a span that has it.
func (t *Txn) HasRead(key string) bool { return t.lastReadOf(key, Now) != nil }

// lastReadOf returns the latest first transmission of a read of a key before a sequence number, or nil.
func (t *Txn) lastReadOf(key string, before uint64) *Event {
	return t.Last(before, func(e *Event) bool {
		isRead := e.Type == EventSend && e.Msg.Is(view.MsgRead, view.MsgScan)
		return isRead && e.Msg.Previous == nil && e.Payload.ReadsKey(key)
	})
}

// HasReadAgain reports whether a statement under read committed has read a key, waited for it, and read it again.
func (t *Txn) HasReadAgain() bool {
	wait := t.Coordinator.Wait
	if wait == nil || !t.IsReadCommitted() || t.NextReply(wait) == nil {
		return false
	}
	isReadAfterWait := t.lastReadOf(wait.Key(), t.NextReply(wait).Seq).isBetween(wait.Seq, Now)
	return t.EndOfWait(wait) == WaitServed && t.lastReadOf(wait.Key(), wait.Seq) != nil && isReadAfterWait
}

// HoldersDuring returns the transactions for whose locks a served request has waited: those that it met, and those
// that got the key before it did and gave it up again.
func (t *Txn) HoldersDuring(wait *Event) []uint64 {
	holders := view.Items(wait.Payload.Holders)
	served := findFirst(t.eventsAfter(wait.Seq), func(e *Event) bool {
		return e.Node == wait.Node && (e.EventKind() == engine.TraceGrant || e.Type == EventRecord)
	})
	isRead := wait.WaitingRequest() == view.MsgRead || wait.WaitingRequest() == view.MsgScan
	if served == nil || isRead || t.Cluster == nil {
		return holders
	}
	for i := range t.Trace {
		grant := &Event{TraceView: &t.Trace[i]}
		isInWait := grant.EventKind() == engine.TraceGrant && grant.Key() == wait.Key() && grant.isBetween(wait.Seq, served.Seq)
		if !isInWait || slices.Contains(holders, grant.Txn) {
			continue
		}
		if len(holders) > maxBlockers || t.Related(grant.Txn).hasReleased(wait, served.Seq) {
			holders = append(holders, grant.Txn)
		}
	}
	return holders
}

// WasReleased reports whether each holder that a request has met released the key before that request's statement
// ended. A wait can also end because a lock expires, is downgraded, or is lost with its leader.
func (t *Txn) WasReleased(wait *Event) bool {
	holders := view.Items(wait.Payload.Holders)
	reply := t.NextReply(wait)
	if reply == nil || len(holders) > maxBlockers {
		return false
	}
	return !slices.ContainsFunc(holders, func(holder uint64) bool { return !t.Related(holder).hasReleased(wait, reply.Seq) })
}

func (t *Txn) hasReleased(wait *Event, before uint64) bool {
	if expiry := t.LastOfKind(before, engine.TraceLeaseExpired); expiry.isBetween(wait.Seq, before) {
		return false
	}
	release := t.Last(before, func(e *Event) bool {
		isUnlock := e.EventKind() == engine.TraceUnlock && e.Key() == wait.Key() && e.Seq > wait.Seq
		isOutcome := (e.Type == EventRecord && e.Record.IsOutcome()) || (e.isArrival() && e.Msg.CarriesOutcome())
		return e.Node == wait.Node && (isUnlock || isOutcome)
	})
	return release != nil
}

// HasUnlockedAt reports whether a ROLLBACK TO has released or downgraded a lock, as it does in the postgres dialect.
func (t *Txn) HasUnlockedAt(rollback *Event) bool {
	next := findFirst(t.eventsAfter(rollback.Seq), func(e *Event) bool {
		return e.EventKind() == engine.TraceSubmit || (e.Type == EventSend && e.Msg.Is(view.MsgUnlock))
	})
	return next != nil && next.Type == EventSend
}

// HasUnlockedEarly reports whether any ROLLBACK TO has released or downgraded a lock.
func (t *Txn) HasUnlockedEarly() bool {
	return slices.ContainsFunc(t.Events, func(e *Event) bool { return e.Statement() == "ROLLBACK TO" && t.HasUnlockedAt(e) })
}

// Wounded returns the blockers that a request has aborted under wound-wait, instead of waiting.
func (t *Txn) Wounded(wait *Event) []uint64 {
	blockers := Blockers(wait.TraceView)
	if len(blockers) > maxBlockers {
		return nil
	}
	return filter(blockers, func(blocker uint64) bool { return t.Wounder(blocker, wait.Key()) == wait.Txn })
}

// Wounder returns the transaction that has wounded another at a key, or 0.
func (t *Txn) Wounder(victim uint64, key string) uint64 {
	if wound := t.Related(victim).LastOfKind(Now, engine.TraceWounded); wound != nil && wound.Key() == key {
		return wound.Payload.Other
	}
	return 0
}

// WasWoundedInQueue reports whether the transaction was wounded because its request, and no lock of it, was in the
// way: a shared request does not overtake an exclusive one (rule L7).
func (t *Txn) WasWoundedInQueue(wound *Event) bool {
	isWaitAtKey := func(e *Event) bool { return e.EventKind() == engine.TraceWait && e.Key() == wound.Key() }
	if wait := t.Last(wound.Seq, isWaitAtKey); wait == nil || t.EndOfWait(wait) == WaitServed {
		return false
	}
	mode := t.LockAt(wound.Key(), wound.Seq)
	olderWait := t.Related(wound.Payload.Other).Last(wound.Seq, isWaitAtKey)
	isBehindUpgrade := mode == view.LockShared && olderWait != nil && olderWait.Payload.Other != 0
	return mode == "" || isBehindUpgrade
}
