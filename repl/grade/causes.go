package grade

import (
	"cmp"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// The trace has operations on keys. This file adds what it lacks, so that a mark does not depend on how an answer is
// written: the statement that has submitted an operation, the rows that SQL takes from a scan, and an abort of which no
// reply tells.

// runsOperations reports whether a statement submits operations under other keywords, as UPDATE and MSET do.
func runsOperations(row *lang.Row) bool {
	_, isLoad := row.Stmt.(lang.Load)
	isSaga := row.Group == lang.GroupSaga && row.Does.Has(trait.Ends)
	return isLoad || isSaga || (row.Does.Has(trait.Transactional) && !isOneOperation(row))
}

// causes finds the statement of each operation. The trace has the operations before the statement has a result, and a
// retry runs them in another transaction, so it goes by their session.
type causes struct {
	// unassigned has the events of each session since its last result. The session "" has those of the transactions
	// that a statement runs beside its own, as for a sequence.
	unassigned map[string][]*event
	// waiting has the statement that each session waits for.
	waiting map[string]*lang.Row
}

// add takes the event of an operation of a session.
func (c *causes) add(session string, e *event) {
	if row := c.waiting[session]; row != nil {
		e.setCause(row)
	} else {
		c.unassigned[session] = append(c.unassigned[session], e)
	}
}

// note takes a result, after the events that precede it.
func (c *causes) note(r *session.Result) {
	row := lang.RowOf(r.Stmt)
	for _, session := range []string{r.Session, ""} {
		for _, e := range c.unassigned[session] {
			e.setCause(row)
		}
		delete(c.unassigned, session)
	}
	if r.Status == result.Waiting {
		c.waiting[r.Session] = row
	} else if r.Resumed {
		delete(c.waiting, r.Session)
	}
}

func (e *event) setCause(row *lang.Row) {
	if runsOperations(row) && row.Word != e.cells[colStatement] {
		e.keyword = row.Word
	}
}

// addOperation adds an event of an operation of t.
func (l *eventLog) addOperation(seq uint64, t *loggedTxn, c cells) *event {
	e := l.add(seq, c)
	l.causes.add(t.session, e)
	return e
}

// rowRead is a row that SQL has selected from a scan, right after the trace event seq.
type rowRead struct {
	session.RowRead
	seq uint64
}

// noteRowRead is for session.Tooling.ObserveRowReads.
func (l *eventLog) noteRowRead(read session.RowRead) {
	if read.Cluster == l.cluster {
		l.rowReads = append(l.rowReads, rowRead{read, l.cluster.TraceTotal()})
	}
}

// addRowReads adds the rows that were selected up to the trace event seq, which must have been added.
func (l *eventLog) addRowReads(seq uint64) {
	for ; len(l.rowReads) > 0 && l.rowReads[0].seq <= seq; l.rowReads = l.rowReads[1:] {
		read := l.rowReads[0]
		name := phrase.Txn(read.Txn)
		if t := l.txns[name]; l.follows(t) {
			l.addOperation(read.seq, t, cells{colOp: t.readOp(read.Key), colTxn: name, colNode: t.node,
				colStatement: "SCAN", colKey: read.Key, colValue: read.Value})
		}
	}
}

// addUntoldAbort adds the abort of a transaction that has had no reply with its end. That is one whose coordinator has
// crashed, and the event then follows the crash.
func (l *eventLog) addUntoldAbort(t *loggedTxn, h *engine.HistoryTxn) {
	if t.hasCommitEvent || t.hasAbortEvent {
		return
	}
	crash := l.firstCrash(t)
	isAborted := h.Answer == engine.HistoryAborted
	switch h.Answer {
	case engine.HistoryUnknown:
		status, _ := l.cluster.Status(t.id)
		isAborted = status.Outcome == view.OutcomeAborted
	case engine.HistoryOpen: // only its coordinator's memory had it, unless it is prepared
		isAborted = crash != 0 && t.request.statement != "PREPARE"
	}
	if isAborted {
		t.hasAbortEvent = true
		l.add(cmp.Or(t.unknownSeq, crash, t.lastSeq), cells{colOp: "abort", colTxn: phrase.Txn(t.id), colNode: t.node})
	}
}

// firstCrash returns the seq of the first crash of t's coordinator since t began, or 0.
func (l *eventLog) firstCrash(t *loggedTxn) uint64 {
	for _, seq := range l.crashes[t.node] {
		if seq > t.beginSeq {
			return seq
		}
	}
	return 0
}
