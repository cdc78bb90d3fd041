package session

import (
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
	sqlexec "conclave/sql/exec"
	sqlparse "conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// A saved run can record that a statement was refused as unknown or unsupported. A later version
// may have the feature, but the rest of the run depends on the state that the refusal left. That
// state is not the one before the statement: it may have used a transaction ID, locked a table,
// drawn from a sequence or failed its transaction.
//
// So the statement is first tried on a copy of the run. If it is still refused, it runs as usual.
// Otherwise its refusal is forced: a SQL statement fails once it is bound, which is where an unknown
// name is found, and any other statement fails at once. The journal keeps the decision for BACK
// and SAVE.

const forcedRefusal = "this statement was refused when the run was saved, so the replay refuses it."

// maxChangedTrials keeps the cost of a replay linear, because a trial with a changed result spoils
// the copy. After this many with one error code, its refusals are forced without a trial.
const maxChangedTrials = 16

// refusalTrials tries statements on a copy of the run.
type refusalTrials struct {
	copy       *Sessions      // nil if there is none
	numEntries int            // the length of the journal's prefix that copy has run
	lastID     uint64         // the ID of the last entry of that prefix
	numChanged map[string]int // by error code, the trials that did not give the saved refusal
}

// prepareSaved prepares the call for a statement of a saved run, and returns the statement to journal.
func (call *callState) prepareSaved(s *Sessions, st lang.Statement) lang.Statement {
	st, call.wouldWork = decideRefusal(s, st)
	call.isSaved = true
	call.refusal = lang.RefusalOf(st)
	return st
}

// decideRefusal sets the mode of st's refusal, if st has one. It reports whether st has succeeded
// in a trial.
func decideRefusal(s *Sessions, st lang.Statement) (_ lang.Statement, works bool) {
	refusal := lang.RefusalOf(st)
	if refusal.Code == "" || refusal.Mode != lang.RefusalUndecided {
		return st, false
	}
	refusal.Mode = lang.RefusalUnchanged
	st = lang.WithRefusal(st, &refusal)
	if !canForceRefusal(st.Node) || !canBeRefusedWith(st.Node, refusal.Code) {
		return st, false
	}
	if s.trials.numChanged[refusal.Code] < maxChangedTrials {
		r := s.trials.try(s, st)
		if mayStillBeRefused(r, refusal) {
			return st, false
		}
		if s.trials.numChanged == nil {
			s.trials.numChanged = map[string]int{}
		}
		s.trials.numChanged[refusal.Code]++
		works = r != nil && r.Status == OK
	}
	refusal.Mode = lang.RefusalForced
	return st, works
}

// mayStillBeRefused reports whether a statement is to run as usual, given the result of its trial, or
// nil. UNSUPPORTED can also arise after binding, or end a COMMIT, so it is not forced in doubt.
func mayStillBeRefused(trial *Result, saved lang.Refusal) bool {
	if trial == nil || (trial.Status == Waiting && saved.IsAfterWait) {
		return saved.Code == errcode.Unsupported
	}
	return hasErrorCode(trial, saved.Code)
}

// canForceRefusal reports whether SAVE writes st, and whether st can affect the rest of the run.
// Even EXPLAIN can, because its error fails a transaction of the postgres dialect.
func canForceRefusal(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Back:
		return false
	case lang.Import:
		// SAVE writes an IMPORT that has failed with the contents of its file.
		return st.HasData
	}
	const others = trait.Inspects | trait.Unsaved | trait.ReplacesCluster
	return lang.TreeOf(st) != nil || !lang.RowOf(st).Does.Has(others)
}

// canBeRefusedWith reports whether SAVE can have recorded the code of a refusal for st. SAVE writes
// only statements that were parsed, so SYNTAX is an error that was found later.
func canBeRefusedWith(st lang.Stmt, code string) bool {
	if code == errcode.Unsupported {
		return true
	}
	switch st.(type) {
	case lang.Kill, lang.KillLeader, lang.Break:
		return code == errcode.NoSuchPoint
	case lang.Import:
		return code != errcode.NoSuchPoint
	case lang.After:
		return code == errcode.Syntax
	}
	return lang.TreeOf(st) != nil && code != errcode.NoSuchPoint
}

func hasErrorCode(r *Result, code string) bool { return r.Error != nil && r.Error.Code == code }

// try returns the result that st would have as the next statement of s, or nil if the run cannot
// be copied.
func (t *refusalTrials) try(s *Sessions, st lang.Statement) *Result {
	if !t.catchUp(s) {
		return nil
	}
	trial := t.copy
	defer s.interrupt.forwardTo(&trial.interrupt)()
	ignore := func(*Result) {}
	trial.replaying = false
	trial.lastEntryID = s.lastEntryID
	trial.journal = journal.Journal{}
	c, _ := trial.clients.resolve(st.Session)
	trial.run(st, Place{File: "-"}, ignore)
	if c.last == nil {
		t.copy = nil
		return nil
	}
	t.numEntries++
	t.lastID = trial.lastEntryID
	if !hasErrorCode(c.last, lang.RefusalOf(st).Code) {
		t.copy = nil
	}
	if c.last.Status == Waiting { // it may only wait for STEP
		trial.steer(lang.Run{}, ignore)
	}
	return c.last
}

// catchUp brings the copy to the state of s, and reports whether that was possible.
func (t *refusalTrials) catchUp(s *Sessions) bool {
	log := s.journal.Prefix(s.journal.Len())
	if s.external != nil || s.enlisted.hasEnlisted || log.Dropped {
		return false
	}
	isPrefix := t.copy != nil && t.numEntries <= log.Len() && log.ID(t.numEntries-1) == t.lastID
	if !isPrefix {
		fresh, err := newSessions(s.scratchConfig())
		if err != nil || fresh.startFrom(&s.origin.Base) != nil {
			return false
		}
		t.copy = fresh
		t.numEntries = log.IndexAfter(s.origin.entryID)
	}
	defer s.interrupt.forwardTo(&t.copy.interrupt)()
	t.copy.journal = log
	t.copy.replaying = true
	for ; t.numEntries < log.Len(); t.numEntries++ {
		if s.cancelled() {
			t.copy = nil
			return false
		}
		t.copy.replayEntry(t.numEntries, false)
	}
	return true
}

// isPlanned reports whether the SQL executor binds st, and so is the one to force its refusal.
func isPlanned(st lang.Stmt) bool {
	tree := lang.TreeOf(st)
	if tree == nil {
		return false
	}
	switch tree.Kind {
	case sqlparse.Prepare, sqlparse.Execute, sqlparse.Declare:
		return true
	}
	job := sqlexec.Job{Statement: tree}
	return !sqlparse.IsUtility(tree.Kind) && !job.Splits()
}

// refusalError returns the error of a statement whose refusal is forced, or nil.
func (call *callState) refusalError() *Error {
	if call.refusal.Mode != lang.RefusalForced {
		return nil
	}
	return errs.New(call.refusal.Code, forcedRefusal)
}

// warnOfRefusal adds a warning if r has failed only because its saved run did. hasWorked means that
// the statement has succeeded in a trial.
func warnOfRefusal(r *Result, hasWorked bool) {
	if r.Error != nil && (hasWorked || r.Error.Message == forcedRefusal) {
		stmt.Warn(r, warning.SavedRefusal(hasWorked))
	}
}

// SavedRefusal implements builtin.Replayer.
func (q *query) SavedRefusal() (err *sqlerr.Error, isForced bool) {
	code := q.refusal.Code
	if code == "" {
		return nil, false
	}
	err = &sqlerr.Error{Code: code, State: sqlerr.FeatureNotSupported, What: forcedRefusal}
	return err, q.refusal.Mode == lang.RefusalForced
}

// refusalComment returns the end of the saved line of r: a comment if r is a refusal that its error
// code does not identify as one, or else "".
func refusalComment(r *Result) string {
	if !hasErrorCode(r, errcode.Type) {
		return ""
	}
	switch r.Error.State {
	case sqlerr.FeatureNotSupported, sqlerr.UndefinedFunction:
		return " " + lang.RefusalComment
	}
	return ""
}
