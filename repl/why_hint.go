package repl

import (
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// maxCommitsChecked is the number of COMMITs after a fault whose account is computed. It keeps a long
// script from paying for the hint.
const maxCommitsChecked = 20

// whyHint decides when the prompt names WHY: after the first COMMIT that a fault has affected, unless the
// user knows WHY already.
type whyHint struct {
	isDone     bool
	checksLeft int
}

// affectedTxn is called with every result. It returns the name of the transaction if the hint is due, and
// otherwise "".
func (h *whyHint) affectedTxn(res *session.Result, sess *session.Sessions) string {
	switch res.Stmt.(type) {
	case lang.Why:
		h.isDone = true
	case lang.Kill, lang.KillLeader, lang.Partition, lang.Drop, lang.Dup, lang.Delay, lang.Disk, lang.Vote:
		h.checksLeft = maxCommitsChecked
	case lang.Commit:
		isTyped := res.File == "-" && res.By == ""
		txn, hasTxn := phrase.ParseTxn(res.Txn)
		isChecking := !h.isDone && h.checksLeft != 0
		if !isChecking || !isTyped || !hasTxn {
			return ""
		}
		if res.Status == session.Waiting || sess.Cluster() == nil {
			return ""
		}
		h.checksLeft--
		if len(why.Of(sess.Cluster(), txn, nil).Faults) > 0 {
			h.isDone = true
			return sess.Tooling().TxnNamer().Argument(txn)
		}
	}
	return ""
}
