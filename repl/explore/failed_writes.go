package explore

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// An error undoes only its own statement, and a script has no conditions, so it goes on to its COMMIT. Unless
// the report names the write that has failed, a reader blames the commit protocol for half a transfer. The
// sessions do not warn of that write, because the counterexample expects its error.

// failedWrite is a write that has failed in an explicit transaction.
type failedWrite struct {
	txn             uint64
	statement, code string
}

// trackFailedWrites updates rec.failedWrites with a result. A write no longer counts once its client has
// repeated it, or has gone back to a savepoint.
func (rec *recorder) trackFailedWrites(r *session.Result) {
	txn, isTxn := phrase.ParseTxn(r.Txn)
	if !isTxn || r.Status == session.Waiting || !rec.sessions.Tooling().HasOpenTxn(r.Session) {
		return
	}
	if r.Error == nil {
		_, isRollbackTo := r.Stmt.(lang.RollbackTo)
		rec.failedWrites = slices.DeleteFunc(rec.failedWrites, func(w failedWrite) bool {
			return w.txn == txn && (isRollbackTo || w.statement == r.Statement)
		})
	} else if lang.RowOf(r.Stmt).Does.Has(trait.Writes) {
		rec.failedWrites = append(rec.failedWrites, failedWrite{txn, r.Statement, r.Error.Code})
	}
}

// explainFailedWrites names the failed writes of the transactions that have committed, or returns "".
func (rec *recorder) explainFailedWrites() string {
	const maxWidth = 70
	var facts []string
	for _, w := range rec.failedWrites {
		if txntrace.Of(rec.sessions.Cluster(), w.txn).Ending.State == txntrace.Committed {
			facts = append(facts, fmt.Sprintf("%s committed without %s, which had failed with %s.",
				rec.sessions.Tooling().TxnNamer().Full(w.txn), phrase.Cut(w.statement, maxWidth), w.code))
		}
	}
	if facts == nil {
		return ""
	}
	return strings.Join(slices.Compact(facts), " ") + " An error undoes only its own statement, and the script went " +
		"on. A client should roll back after a failed write, and SET dialect postgres makes it so."
}
