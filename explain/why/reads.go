package why

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/verdict"
	"conclave/util/text/phrase"
)

// This file words what a transaction has read, and which writes it has not seen.

// summaryOfRead returns a first sentence about a read. state is what precedes the predicate, such as "is open, and ".
func (w *writer) summaryOfRead(state string) string {
	w.read = w.describeResult(w.ReadResult())
	return w.fullName + " " + state + w.read + "."
}

// describeResult names the write that a read has missed, and a step then gives the version that it saw. If it has
// missed none, describeResult gives that version.
func (w *writer) describeResult(r *txntrace.ReadResult) string {
	if unseen := find(w.lineage, txntrace.EventUnseenVersion); unseen != nil {
		p := &unseen.Payload
		w.isInSummary[unseen] = true
		if node := w.FasterClock(unseen); node != "" { // a step has the timestamps
			return fmt.Sprintf("did not see the write of %s that %s had committed before %s began, because the clock of %s "+
				"was behind that of %s", w.quote(p.Key), w.writerName(p.Other), w.txnName(), w.Coordinator.Node, node)
		}
		if w.HasReadBeforeCommit(unseen) {
			return fmt.Sprintf("did not see the write of %s by %s, because that write was committed only after the read",
				w.quote(p.Key), w.writerName(p.Other))
		}
		return fmt.Sprintf("did not see the write of %s by %s, because that write was committed %s, after %s's snapshot %s",
			w.quote(p.Key), w.writerName(p.Other), timestamp.Format(p.Version), w.txnName(), timestamp.Format(p.Snapshot))
	}
	if v := r.Change; v.CommitTS != 0 {
		change := "change between two reads (a " + verdict.NonRepeatableRead + ")"
		if r.IsScan() && w.IsPhantom(v.Key, v.CommitTS-1, v.CommitTS) {
			verb := "appear"
			if v.Deleted {
				verb = "disappear"
			}
			change = verb + " between two scans (a " + verdict.Phantom + ")"
		}
		w.isInSummary[r.Event] = true
		when := "in between"
		if r.IsChangeOlder {
			when = "between their snapshots"
		}
		return fmt.Sprintf("saw %s %s, because %s committed it %s %s",
			w.quote(v.Key), change, w.writerName(v.Txn), timestamp.Format(v.CommitTS), when)
	}
	if write := r.Uncommitted; write != nil {
		state := "not committed"
		if r.IsAborted {
			state = "aborted"
		}
		return fmt.Sprintf("did not see the write of %s by %s, because %s had %s", w.quote(write.Key()),
			w.namer.Full(write.Txn), w.namer.Short(write.Txn), state)
	}
	w.isInSummary[r.Event] = true
	return w.describeRead(r)
}

// describeRead returns a predicate that says which version a read saw, and why.
func (w *writer) describeRead(r *txntrace.ReadResult) string {
	key := w.quote(r.Statement.Key())
	if r.Request == nil {
		return "read its own write of " + key
	}
	when := "at " + w.txnName() + "'s snapshot " + timestamp.Format(r.Request.Sent.Payload.Snapshot)
	if !w.KeepsSnapshot() && !r.MayBeBehind {
		when = "when the statement ran"
	}
	version := timestamp.Format(r.Version.CommitTS)
	switch {
	case r.IsScan() && r.IsLeaseRead: // the trace lacks the versions that a scan returns
		return fmt.Sprintf("found %s in a scan of the versions that the leaseholder had %s",
			phrase.Count(r.Payload.NumPairs, "key"), when)
	case r.Missed.CommitTS != 0:
		return w.describeStaleRead(r)
	case r.IsScan():
		return describeScan(r, when)
	case r.Version.CommitTS == 0:
		return fmt.Sprintf("found no value of %s, because none existed %s", key, when)
	case txntrace.IsInitial(w.Cluster, r.Version.Txn):
		return fmt.Sprintf("read the initial value of %s, because that was the newest %s", key, when)
	case r.Version.Deleted:
		return fmt.Sprintf("found no value of %s, because %s had deleted it %s, and that was the newest version %s",
			key, w.writerName(r.Version.Txn), version, when)
	}
	return fmt.Sprintf("read the version %s of %s, which %s wrote, because that was the newest %s",
		version, key, w.writerName(r.Version.Txn), when)
}

// describeStaleRead returns the predicate of a GET that has missed a version of its snapshot.
func (w *writer) describeStaleRead(r *txntrace.ReadResult) string {
	result := "found no value"
	if r.Version.CommitTS != 0 {
		result = "read the version " + timestamp.Format(r.Version.CommitTS)
	}
	return fmt.Sprintf("%s of %s, because %s did not have the newer version %s, which %s wrote", result,
		w.quote(r.Statement.Key()), r.Request.Reply.From.Node, timestamp.Format(r.Missed.CommitTS), w.writerName(r.Missed.Txn))
}

// ruleOfStaleRead returns the rule by which a GET has missed a version of its snapshot.
func (w *writer) ruleOfStaleRead(r *txntrace.ReadResult) *rule {
	switch {
	case w.Related(r.Missed.Txn).HasHeuristic():
		return ruleHeuristic
	case r.IsLeaseRead:
		return ruleLease
	case w.Omits(w.Settings.Without):
		return w.ruleOfHarm(w.Settings.Without)
	}
	return ruleLateCommit
}

func describeScan(r *txntrace.ReadResult, when string) string {
	n, read := r.Payload.NumPairs, "a scan"
	if r.Statement.Payload.NumKeys > 0 {
		read = "a batched read"
	}
	switch {
	case r.HasOwnWrites:
		return fmt.Sprintf("found %s in %s, which shows its own writes and otherwise the versions that were newest %s",
			phrase.Count(n, "key"), read, when)
	case n == 0:
		return "found no key in " + read + ", because none existed " + when
	}
	return fmt.Sprintf("found %s in %s, %s the version that was newest %s", phrase.Count(n, "key"), read,
		phrase.Form(n, "in", "each in"), when)
}

// readClause returns the step of an EventRead or an EventUnseenVersion, or nil if the summary has it.
func (w *writer) readClause(e *txntrace.Event) *clause {
	p := &e.Payload
	switch {
	case w.isInSummary[e]:
		return nil
	case e.Type == txntrace.EventRead:
		return sentence("%s %s", w.txnName(), w.describeRead(w.ReadResult())).as(essential)
	case w.HasReadBeforeCommit(e): // the lineage has the event at that commit
		return sentence("%s committed %s %s, which %s had read earlier", w.writerName(p.Other), w.quote(p.Key),
			timestamp.Format(p.Version), w.txnName()).as(essential)
	}
	return sentence("%s read at its snapshot %s, so it did not see the newer version %s of %s, which %s wrote",
		w.txnName(), timestamp.Format(p.Snapshot), timestamp.Format(p.Version), w.quote(p.Key), w.writerName(p.Other)).
		showing([]*txntrace.Message{e.Msg}).as(essential)
}

// uncertaintyClause returns the clause of an uncertain read. The interval belongs to the snapshot, and so to the
// statement if each has its own.
func (w *writer) uncertaintyClause(e *txntrace.Event) *clause {
	owner := w.txnName()
	subject := "It"
	if !w.KeepsSnapshot() {
		owner = "the statement"
		subject = "The statement"
	}
	consequence := "had already read at its snapshot, so it could not take a later one"
	if e.Status() == view.UncertainRestart {
		consequence = "had read nothing yet, so it took a later snapshot and read again"
	}
	return sentence("%s found a version of %s in its uncertainty interval, which a node with a faster clock "+
		"may have committed before %s began. %s %s", w.txnName(), w.quote(e.Key()), owner, subject, consequence)
}

// ruleOfReads returns the rule of a transaction that is open, has written nothing, or has a ReadResult.
func (w *writer) ruleOfReads() *rule {
	result := w.ReadResult()
	unseen := find(w.lineage, txntrace.EventUnseenVersion)
	switch {
	case result != nil && result.Missed.CommitTS != 0:
		return w.ruleOfStaleRead(result)
	case w.LastOfKind(txntrace.Now, engine.TraceUncertainRead) != nil:
		return ruleUncertainty
	case unseen != nil && w.FasterClock(unseen) != "":
		return ruleClockSkew
	case unseen != nil:
		return ruleSnapshot
	case w.HasReadAgain() && len(w.Wounded(w.Coordinator.Wait)) == 0:
		return ruleReadAgain
	case result == nil:
		_, ruleOfContention := w.describeContention()
		return ruleOfContention
	case result.Request == nil && w.has(func(e *txntrace.Event) bool { return e.Statement() == "ROLLBACK TO" }):
		return ruleSavepoint
	case result.Request == nil, result.Uncommitted != nil:
		return ruleNoDirtyRead
	case result.IsScan() && result.IsLeaseRead:
		return ruleLease
	case w.has(isElection):
		return ruleQuorum
	case w.IsReadCommitted():
		return ruleReadCommitted
	case result.IsChangeOlder:
		return ruleClockSkew
	case w.Mode == view.ModeLocking && w.LockLosses(txntrace.Now) != nil:
		return ruleLostLock
	case w.Mode == view.ModeLocking && result.Change.CommitTS != 0:
		return ruleUnlockedGap
	case w.Mode == view.ModeLocking:
		return ruleLocking
	}
	return ruleSnapshot
}
