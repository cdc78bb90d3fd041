package session

import (
	"fmt"
	"strings"

	"conclave/internal/text/phrase"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
)

// A fix that begins with BACK is right only as the next line. A user who first looks at the data, and
// then copies the fix from the screen, would undo another statement and keep the mistake.

// undoingFix is the latest fix that begins with BACK.
type undoingFix struct {
	line      string // or "" if there is none
	session   string
	statement string // the mistaken statement, in canonical form
}

// track records the fix of a result.
func (f *undoingFix) track(r *Result) {
	for _, w := range r.Warnings {
		if strings.HasPrefix(w.Fix, warning.UndoPrefix) {
			*f = undoingFix{line: w.Fix, session: r.Session, statement: r.Statement}
		}
	}
}

// is reports whether stmts are those of the fix.
func (f *undoingFix) is(stmts []lang.Statement) bool {
	if f.line == "" || len(stmts) == 0 {
		return false
	}
	if _, undoes := stmts[0].Node.(lang.Back); !undoes {
		return false
	}
	own, _ := lang.ParseLine(f.line, 1)
	return lang.InOneLine(own) == lang.InOneLine(stmts)
}

// refuseStaleFix returns a sentence if a line at the prompt is a fix that would now undo another
// statement, and otherwise "". It refuses a fix only once.
func (s *Sessions) refuseStaleFix(stmts []lang.Statement) string {
	if s.config.Policy != Prompt || !s.lastFix.is(stmts) {
		return ""
	}
	fix := s.lastFix
	s.lastFix = undoingFix{}
	n := s.journal.CountUndoOf(fix.session, fix.statement)
	if n <= 1 {
		return ""
	}
	return fmt.Sprintf("not run: this fix is for %s. To undo that and all that followed it: BACK %d; %s",
		phrase.Clip(fix.statement), n, strings.TrimPrefix(fix.line, warning.UndoPrefix))
}
