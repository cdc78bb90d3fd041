package compare

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// earlyAborts counts the transactions that were aborted before their COMMIT, such as the victim of a
// deadlock. The column aborted omits them, unless the script still sends that COMMIT.
type earlyAborts struct {
	// isOmitted says of the current cluster's transactions whether the table omits their abort.
	isOmitted map[uint64]bool
	// count is the number of such aborts on the clusters that have ended.
	count int
}

// onResult takes the final result of a client's statement, and the response that the table has of it.
func (a *earlyAborts) onResult(s *session.Sessions, res *session.Result, resp *response) {
	switch {
	case resp.txn == 0:
	case resp.column != "":
		a.isOmitted[resp.txn] = false
	case res.Error != nil && hasAborted(s, res):
		a.isOmitted[resp.txn] = true
	}
}

// hasAborted reports whether the error of res has aborted its transaction, and not only its statement.
func hasAborted(s *session.Sessions, res *session.Result) bool {
	_, isPrepare := res.Stmt.(lang.Prepare)
	if !isPrepare && !lang.RowOf(res.Stmt).Does.Has(trait.Transactional) {
		return false
	}
	switch res.Error.Code {
	case errcode.Conflict, errcode.Deadlock:
		return true
	case errcode.Unavailable:
		if isPrepare {
			return true
		}
	}
	return slices.ContainsFunc(s.Clients(), func(c session.ClientView) bool { return c.Txn == res.Txn && c.Failed })
}

// endCluster counts the aborts of the current cluster.
func (a *earlyAborts) endCluster(s *session.Sessions) {
	// A transaction that is wounded between two statements may never return an error.
	for _, e := range s.Cluster().Trace(0) {
		if _, isKnown := a.isOmitted[e.Txn]; !isKnown && e.EventKind() == engine.TraceWounded {
			a.isOmitted[e.Txn] = s.Owner(e.Txn) != "" // the column has the aborts of a LOAD
		}
	}
	for _, isOmitted := range a.isOmitted {
		if isOmitted {
			a.count++
		}
	}
	clear(a.isOmitted)
}

// describeEarlyAborts says how many aborts the table omits, or returns "".
func describeEarlyAborts(runs []*run) string {
	var parts []string
	for _, r := range runs {
		if r.earlyAborts.count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", r.earlyAborts.count, r.wholeScope()))
		}
	}
	if parts == nil {
		return ""
	}
	return "The column aborted omits transactions that were aborted before COMMIT: " + phrase.And(parts) + "."
}
