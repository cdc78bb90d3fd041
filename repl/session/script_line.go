package session

import (
	"cmp"
	"slices"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/phrase"
)

// A typed or piped line is one unit: `BEGIN; PUT bob 90; PUT zoe 110; COMMIT` is a transfer, and
// half of it would be wrong. So none of a line runs unless all of it parses, and the statements
// after a failed one are skipped.

// lineState is what the current statement needs to know of its line.
type lineState struct {
	isFollowed bool             // a later statement of the line changes state
	rejected   []lang.Statement // the whole line, while its syntax errors are reported
}

// Line runs the statements of one line. run must execute the first statement that it is given, and
// report whether to continue. An error that an EXPECT on the line refers to does not stop the line.
// Line returns a sentence on what was skipped, or "".
func (s *Sessions) Line(stmts []lang.Statement, run func([]lang.Statement) bool) string {
	if len(stmts) > 0 && s.haltsBefore(stmts[0]) { // because of an earlier line
		run(stmts)
		s.script.leaveOut(stmts[1:])
		return ""
	}
	if len(stmts) > 0 && s.paste.stopsBefore(s, &stmts[0]) {
		return s.paste.leaveOut(stmts)
	}
	if refusal := s.refuseStaleFix(stmts); refusal != "" {
		return refusal
	}
	stmts = s.clients.checkTxnIDs(stmts)
	if s.reportSyntaxErrors(stmts, run) {
		if len(stmts) == 1 {
			return ""
		}
		return "nothing on this line was run"
	}
	for i := range stmts {
		if s.paste.stopsBefore(s, &stmts[i]) {
			return s.paste.leaveOut(stmts[i:])
		}
		isLeftOut := s.haltsBefore(stmts[i])
		more, rest := run(stmts[i:]), stmts[i+1:]
		if isLeftOut {
			s.script.leaveOut(rest)
			return "skipped: " + phrase.Clip(lang.InOneLine(stmts[i:]))
		}
		if s.script.failedIn != "" {
			s.paste.trackFailed(&s.clients, stmts[i:i+1])
		}
		if skipped := s.skipAfterFailure(s.script.failedIn, rest); skipped != "" {
			return skipped
		}
		if !more {
			break
		}
	}
	return ""
}

// checkTxnIDs returns a line in which a wrong transaction ID is a syntax error, up to the first statement
// that may change which ID is right.
func (cs *clientSet) checkTxnIDs(stmts []lang.Statement) []lang.Statement {
	for i := range stmts {
		st := &stmts[i]
		if st.Txn != 0 {
			if checked := cs.find(cmp.Or(st.Session, cs.current.Name)).checkTxnID(*st); checked.Txn == 0 {
				return slices.Concat(stmts[:i], []lang.Statement{checked}, stmts[i+1:])
			}
		}
		if !lang.RowOf(st.Node).Does.Has(trait.Transactional | trait.Expects) {
			break
		}
	}
	return stmts
}

// reportSyntaxErrors runs only the statements of a line that did not parse, to report their errors. It
// reports whether there were any.
func (s *Sessions) reportSyntaxErrors(stmts []lang.Statement, run func([]lang.Statement) bool) bool {
	first := 0
	for first < len(stmts) && !s.clients.isUnexpectedSyntaxError(stmts[first:]) {
		first++
	}
	if first == len(stmts) {
		return false
	}
	s.line.rejected = stmts
	for i := first; i < len(stmts); i++ {
		if s.clients.isUnexpectedSyntaxError(stmts[i:]) && !run(stmts[i:i+1]) {
			break
		}
	}
	s.line.rejected = nil
	s.addSkippedWrites(stmts)
	s.paste.trackFailed(&s.clients, stmts)
	s.closeSkippedErrors(stmts[first+1:])
	s.script.leaveOut(stmts[:first])
	s.script.leaveOut(stmts[first+1:])
	return true
}

// isUnexpectedSyntaxError reports whether stmts[0] failed to parse and no later EXPECT names that
// error.
func (cs *clientSet) isUnexpectedSyntaxError(stmts []lang.Statement) bool {
	bad, is := stmts[0].Node.(lang.Invalid)
	if !is {
		return false
	}
	expect := cs.nextExpect(cmp.Or(stmts[0].Session, cs.current.Name), stmts[1:])
	return expect == nil || !expect.Names(bad.Err.Code)
}

// nextExpect returns the EXPECT in rest that compares the last result of session, or nil.
func (cs *clientSet) nextExpect(session string, rest []lang.Statement) *lang.Expect {
	return lang.NextExpect(session, cs.current.Name, rest)
}

// skipAfterFailure skips the rest of a line if its last statement has failed, in the session failedIn,
// and rest does not expect that. It returns a sentence on what it has skipped, or "". A resumed statement
// that fails belongs to another line, and does not count.
func (s *Sessions) skipAfterFailure(failedIn string, rest []lang.Statement) string {
	isUnexpected := failedIn != "" && s.clients.nextExpect(failedIn, rest) == nil
	stops := s.script.halted || s.script.expectFailed || isUnexpected
	if len(rest) == 0 || !stops {
		return ""
	}
	if rest[0].IsSaved && s.toleratesDifferences() && !s.script.halted {
		return ""
	}
	s.addSkippedWrites(rest)
	s.paste.trackFailed(&s.clients, rest)
	s.closeSkippedErrors(rest)
	s.script.leaveOut(rest)
	return "skipped: " + phrase.Clip(lang.InOneLine(rest))
}

// SkipAfterFailure applies the rule of Line after a statement that has run event by event. Its result
// arrives as a resumed one, so the caller says in which session it has failed, if it has.
func (t Tooling) SkipAfterFailure(failedIn string, rest []lang.Statement) string {
	return t.sessions.skipAfterFailure(failedIn, rest)
}

// closeSkippedErrors closes the open errors that the skipped statements would have closed if
// they had run.
func (s *Sessions) closeSkippedErrors(rest []lang.Statement) {
	for _, st := range rest {
		if c := s.clients.find(cmp.Or(st.Session, s.clients.current.Name)); c != nil &&
			!journal.KeepsLastResult(st.Node) && s.tracksFailures() {
			s.closeErrors(c)
		}
	}
}
