package session

import (
	"slices"

	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// whySubject is what a bare WHY explains: the latest statement of a transaction, in any session. An autocommit
// read that neither waits nor fails usually just looks at the result of that statement, so it is kept apart.
type whySubject struct {
	session  string
	txn      uint64
	isPlayed bool   // the statement was a step of PLAY
	read     uint64 // the transaction of the latest such read since, or 0
}

// track notes a result of a session. A statement that was waiting counts again only if it fails, as the victim of
// a deadlock does.
func (w *whySubject) track(c *client, r *Result) {
	if r.Resumed && r.Status == OK {
		if w.session == c.Name {
			w.txn = c.LastTxn // an autocommit statement may have been retried
		}
		return
	}
	isPlayed := isPlayedStep(r)
	isSameSession := w.session == c.Name && w.read == 0 && w.isPlayed == isPlayed
	switch {
	case isBackground(r):
	case r.HasAuto && r.Auto.CommitTS == 0 && !isPlayed:
		w.read = c.LastTxn
	case isSameSession: // the common case, which needs no look at the statement
		w.txn = c.LastTxn
	case isSubjectOfWhy(r):
		*w = whySubject{session: c.Name, txn: c.LastTxn, isPlayed: isPlayed}
	}
}

// isSubjectOfWhy reports whether a result is of a statement that waits, or that belongs to a transaction or a saga.
func isSubjectOfWhy(r *Result) bool {
	if isReadOnly(r.Stmt) { // BACK does not replay it
		return false
	}
	row := lang.RowOf(r.Stmt)
	_, isRollback := r.Stmt.(lang.Rollback)
	isOfTxn := (isRollback || row.Does.Has(lang.Begins|lang.Transactional|lang.Ends)) && r.Txn != ""
	return isOfTxn || r.Status == Waiting || row.Group == lang.GroupSaga
}

// explain explains the subject after a PLAY or a read. It reports false if the subject's session is to be
// explained instead.
func (w *whySubject) explain(s *Sessions, r *Result) bool {
	if w.read == 0 && !w.isPlayed {
		return false
	}
	txn := w.txn
	if w.isPlayed {
		txn = mostInteresting(s, s.play.ids, txn)
	}
	if w.read == 0 {
		return explainTxn(s, r, txn) == nil
	}
	read := txntrace.Of(s.cluster, w.read)
	if txn == 0 || !passesOver(read, txntrace.Of(s.cluster, txn)) || explainTxn(s, r, txn) != nil {
		return explainTxn(s, r, w.read) == nil
	}
	if saga := s.jobs.WhyEndedBy(txn); saga != "" {
		r.Subject = ""
		setExplanation(r, diagnosis.Explanation{Text: saga})
	}
	isPartialCommit := txntrace.Of(s.cluster, txn).Ending.State == txntrace.Split // that explains the data, and no snapshot does
	if a := why.From(read, s.txnName); a.Read != "" && !isPartialCommit {
		result.Surround(r, "", "\nAfterwards a read ("+txnname.Namer(s.txnName).Full(w.read)+") "+a.Read+".")
	}
	return true
}

// passesOver reports whether an earlier transaction needs an explanation more than a read does. If neither is of
// interest, the earlier one does only if the read has seen its work.
func passesOver(read, earlier *txntrace.Txn) bool {
	interest, result := read.Interest(), read.ReadResult()
	if interest != txntrace.Uneventful || earlier.Interest() != txntrace.Uneventful {
		return earlier.Interest() > interest
	}
	if result == nil || result.IsScan() {
		return true
	}
	// A write that ROLLBACK TO has undone explains the read too.
	isWriteOfKey := func(e *txntrace.Event) bool { return e.Key() == result.Statement.Key() && earlier.IsWrite(e) }
	return slices.ContainsFunc(earlier.Events, isWriteOfKey)
}

// mostInteresting returns the transaction of a schedule that most needs an explanation, such as its victim. Among
// equals it prefers the transaction of the last step, and then the one that began last.
func mostInteresting(s *Sessions, txns []uint64, last uint64) uint64 {
	const maxCompared = 20
	best, highest := last, txntrace.Of(s.cluster, last).Interest()
	for _, txn := range slices.Backward(txns[max(len(txns)-maxCompared, 0):]) {
		if interest := txntrace.Of(s.cluster, txn).Interest(); interest > highest {
			best = txn
			highest = interest
		}
	}
	return best
}
