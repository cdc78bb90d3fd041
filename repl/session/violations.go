package session

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/phrase"
)

// Some violations reach no session: those of a scheduled statement, a service or a compensation, and that
// of a commit whose client is gone or got another error. The statement during which one happens returns it:
//
//	AFTER 1s PUT bob 0
//	ADVANCE 2s => ERROR INVARIANT
//
// A statement that waits, or has an error of its own, leaves the violation to the next statement. If none
// follows, the violation is unfinished work; see script_unfinished.go.
//
// A scheduled statement with a mistake, such as KILL n9, is always unfinished work. No statement returns its
// error, because a COMMIT that has succeeded would then seem to have failed.

// violations has the violations that no statement has returned yet.
type violations struct {
	// pending has the first violation of each error code, oldest first.
	pending []violation
	// hasInvariant is true once INVARIANT has run on this cluster. Until then, no commit needs a check.
	hasInvariant bool
	// playedIn is the session of the latest result, if a dashboard has played its statement event by event.
	playedIn string
}

// violation is an error, with the statement during which it was found.
type violation struct {
	err *Error
	// place is zero until a statement has ended.
	place Place
	// isMistake means that a scheduled statement could not run.
	isMistake bool
}

func (v *violations) add(err *Error) {
	if v.indexOf(err.Code) < 0 {
		v.pending = append(v.pending, violation{err: err})
	}
}

func (v *violations) indexOf(code string) int {
	return slices.IndexFunc(v.pending, func(p violation) bool { return p.err.Code == code })
}

// addBackground adds the error of work that no session waits for.
func (v *violations) addBackground(work string, err *Error) {
	v.add(errs.New(err.Code, "%s ran in the background: %s", work, err.Message))
}

// observe adds the error of r, a final result of session c, if it is a violation that c will not receive.
func (v *violations) observe(c *client, r *Result) {
	if r.Error == nil || (!isBackground(r) && c.successor == nil) {
		return
	}
	switch {
	case isCheck(r.Stmt) || r.Error.Code == errcode.Invariant:
		v.addBackground(phrase.Clip(r.Statement), r.Error)
	// ERROR alone matches every error except those that show a mistake in the script.
	case r.By == result.ByAfter && !r.Fits(lang.ExpectError("")):
		v.addBackground(phrase.Clip(r.Statement), r.Error)
		v.pending[v.indexOf(r.Error.Code)].isMistake = true
	}
}

// collectViolations adds the violations of compensations and of unacknowledged commits.
func (s *Sessions) collectViolations() {
	if !s.violations.hasInvariant || s.cluster == nil {
		return
	}
	if saga, err := s.jobs.TakeViolation(); err != nil {
		s.violations.addBackground("the compensation of saga "+lang.Quote(saga), errs.From(err))
	}
	if err := s.cluster.Tooling().TakeUnreportedViolation(); err != nil {
		s.violations.add(errs.New(errcode.Invariant, "%s No client was told of that commit.", errs.From(err).Message))
	}
}

// returnViolation makes a pending violation the error of r, if r can take one. r is a result that session c
// is about to receive. The statement's effects stay, and so does its transaction.
func (s *Sessions) returnViolation(c *client, r *Result) {
	s.collectViolations()
	v := &s.violations
	v.playedIn = ""
	if r.Resumed && !s.hasWaited(c, r) {
		v.playedIn = c.Name
	}
	// On a server, time passes by itself, and a violation has nothing to do with the next client's statement.
	isServer := s.config.reviewSet != nil
	if len(v.pending) == 0 || isServer || s.config.Tooling.LeavesViolations {
		return
	}
	for i := range v.pending {
		if v.pending[i].place == (Place{}) {
			v.pending[i].place = Place{File: r.File, Line: r.Line}
		}
	}
	isReplayed := (isCheck(r.Stmt) || !isReadOnly(r.Stmt)) && !journal.IsExternal(r.Stmt)
	first := slices.IndexFunc(v.pending, func(p violation) bool { return !p.isMistake })
	if first < 0 || !isReplayed || s.hasWaited(c, r) {
		return
	}
	if r.Status == OK {
		r.Status = Failed
		r.Error = v.pending[first].err
		if isCheck(r.Stmt) { // it has not passed
			r.Anomalies = nil
			r.Told = nil
		}
	}
	if r.Error != nil {
		if i := v.indexOf(r.Error.Code); i >= 0 && !v.pending[i].isMistake {
			v.pending = slices.Delete(v.pending, i, i+1)
		}
	}
}

// returnViolationAfterStep adds a violation to the result of the statement that a dashboard is playing. That
// result arrives before the background work has run, whereas a statement that runs at once includes the work.
func (s *Sessions) returnViolationAfterStep() {
	s.collectViolations()
	c := s.clients.find(s.violations.playedIn)
	if len(s.violations.pending) == 0 || c == nil || c.last == nil || c.last.Status != OK {
		return
	}
	amended := *c.last
	amended.Resumed = false
	s.returnViolation(c, &amended)
	s.trackResult(c, &amended, c.lastEntry)
}

// PendingViolation returns the first violation that no statement has returned yet, or nil.
func (t Tooling) PendingViolation() *Error {
	s := t.sessions
	s.collectViolations()
	if len(s.violations.pending) == 0 {
		return nil
	}
	return s.violations.pending[0].err
}

func isCheck(st lang.Stmt) bool {
	_, is := st.(lang.Check)
	return is
}
