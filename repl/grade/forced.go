package grade

import (
	"fmt"
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session"
)

// forcedRefusals tracks the statements of a submission that fail only because it is a saved run
// which says that they did. Anyone can write such a line, so its error must satisfy no task.
type forcedRefusals struct {
	count    int
	warnings []string        // of the first ones
	isInTxn  map[string]bool // by transaction: it has had a forced refusal
	isLatest map[string]bool // by session: its latest result is due to a forced refusal
}

func newForcedRefusals() *forcedRefusals {
	return &forcedRefusals{isInTxn: map[string]bool{}, isLatest: map[string]bool{}}
}

// track takes the next result of the submission, and reports whether it is due to a forced refusal.
func (f *forcedRefusals) track(r *session.Result) (isForced bool) {
	f.forgetReplaced(r)
	if i := slices.IndexFunc(r.Warnings, warning.IsSavedRefusal); i >= 0 {
		f.isInTxn[r.Txn] = true
		f.count++
		if f.count <= maxErrors {
			f.warnings = append(f.warnings, clip(fmt.Sprintf("line %d: warning: %s", r.Line, r.Warnings[i].Message)))
		}
	} else if !f.isConsequence(r) {
		return false
	}
	f.isLatest[r.Session] = true
	return true
}

// isConsequence reports whether r is the error of a transaction that a forced refusal has failed, as
// in the postgres dialect, or of a SOURCE that has stopped at such an error.
func (f *forcedRefusals) isConsequence(r *session.Result) bool {
	if r.Error == nil {
		return false
	}
	if _, isSource := r.Stmt.(lang.Source); isSource {
		return f.count > 0
	}
	return r.Error.Code == errcode.TxnAborted && f.isInTxn[r.Txn]
}

// forgetReplaced notes that r may have replaced the latest result of its session.
func (f *forcedRefusals) forgetReplaced(r *session.Result) {
	if r.By == "" && !lang.RowOf(r.Stmt).Does.Has(trait.KeepsLastResult) {
		delete(f.isLatest, r.Session)
	}
}
