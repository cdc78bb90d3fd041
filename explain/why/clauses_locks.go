package why

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// This file words what has happened in the queue of a key.

// waitClause returns the clause of a request that met a lock.
func (w *writer) waitClause(e *txntrace.Event) *clause {
	txn := w.namer.Short(e.Txn)
	key := w.quote(e.Key())
	verb := "had to wait for"
	switch w.EndOfWait(e) {
	case txntrace.WaitRefused:
		verb = "needed"
	case txntrace.WaitSkipped:
		verb = "skipped"
	}
	if wounded := w.Wounded(e); len(wounded) > 0 {
		return sentence("%s needed %s on %s, and wounded the younger %s", txn, key, e.Node, w.namesOf(wounded))
	}
	if e.Payload.Other != 0 { // it could share the lock, but is behind a waiting writer
		return sentence("%s "+verb+" %s on %s, behind a waiting writer", txn, key, e.Node)
	}
	return sentence("%s "+verb+" %s on %s, which %s", txn, key, e.Node, w.describeHolders(e))
}

// describeHolders says who held the lock that a request met. Of a single holder, it adds whether the lock was
// shared, whether the holder was wounded, and whether the request was an upgrade.
func (w *writer) describeHolders(wait *txntrace.Event) string {
	holders := view.Items(wait.Payload.Holders)
	text := w.namesOf(holders) + " held"
	if len(holders) != 1 || w.Cluster == nil {
		return text
	}
	holder := w.Related(holders[0])
	if holder.LockAt(wait.Key(), wait.Seq) == view.LockShared {
		text += " with a shared lock"
	}
	end := w.EndOfWait(wait)
	hasWaited := end != txntrace.WaitRefused && end != txntrace.WaitSkipped
	if older := w.Wounder(holder.ID, wait.Key()); older != 0 && hasWaited {
		text += " until " + w.namer.Full(older) + " wounded it"
	}
	if w.Related(wait.Txn).WantsUpgrade(wait) {
		text += "; " + w.namer.Short(wait.Txn) + " wanted to upgrade its own lock to exclusive"
	}
	return text
}

// deadlockClause returns the clause of a victim. It follows the latest wait of the cycle, if the lineage has them all.
func (w *writer) deadlockClause(e *txntrace.Event) *clause {
	if former := w.FormerWaiters(e); len(former) > 0 {
		return sentence("%s stopped waiting while the probes were in flight, but %s was still the victim", w.namesOf(former), w.txnName())
	}
	if len(w.CausesOf(e)) < len(view.Items(e.Payload.Path)) {
		return sentence("that wait was part of the cycle, and %s was the victim", w.txnName())
	}
	return sentence("that closed the cycle, and %s was the victim", w.txnName())
}

// deathClause returns the clause of a victim of wait-die.
func (w *writer) deathClause(e *txntrace.Event) *clause {
	older := w.namer.Full(e.Payload.Other)
	if wait := w.LastOfKind(e.Seq, engine.TraceWait); wait != nil && w.EndOfWait(wait) != txntrace.WaitRefused {
		return sentence("%s then found the older %s in its way, so it died", w.txnName(), older)
	}
	return sentence("%s is younger than %s, so it died instead of waiting", w.txnName(), older)
}

// woundClause returns the clause of a victim of wound-wait.
func (w *writer) woundClause(e *txntrace.Event) *clause {
	older := w.namer.Full(e.Payload.Other)
	key := w.quote(e.Key())
	if w.WasWoundedInQueue(e) {
		return sentence("%s was ahead of the older %s in the queue for %s, so it was aborted", w.txnName(), older, key)
	}
	if w.LockAt(e.Key(), e.Seq) == view.LockShared {
		key += " with a shared lock"
	}
	return sentence("%s blocked the older %s at %s, so it was aborted and lost its locks", w.txnName(), older, key)
}

// describeWound says which transactions the latest request has aborted.
func (w *writer) describeWound() string {
	wait := w.Coordinator.Wait
	victims := w.namesOf(w.Wounded(wait))
	if wait.Payload.Other != 0 || w.EndOfWait(wait) != txntrace.WaitServed {
		return fmt.Sprintf("it wounded the younger %s at %s", victims, w.quote(wait.Key()))
	}
	return fmt.Sprintf("it took %s from the younger %s", w.quote(wait.Key()), victims)
}

// describeWait is describeContention for the transaction's latest request that met a lock.
func (w *writer) describeWait(wait *txntrace.Event) (string, *rule) {
	end := w.EndOfWait(wait)
	reply := w.NextReply(wait)
	switch {
	case len(w.Wounded(wait)) > 0:
		return ", because " + w.describeWound(), ruleWoundWait
	case end == txntrace.WaitSkipped:
		return "", ruleSkipLocked
	case end != txntrace.WaitServed, wait.Payload.Other != 0, reply == nil, reply.ReplyType() == view.ReplyError:
		return "", nil
	}
	holders := w.namesOf(w.HoldersDuring(wait))
	text := fmt.Sprintf(" once %s had released %s", holders, w.quote(wait.Key()))
	if !w.WasReleased(wait) {
		text = fmt.Sprintf(" once %s no longer blocked it at %s", holders, w.quote(wait.Key()))
	}
	if w.HasReadAgain() {
		return text + ", and " + w.txnName() + " then read it again", ruleReadAgain
	}
	return text, ruleLocking
}
