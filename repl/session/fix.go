package session

import (
	"cmp"
	"slices"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/util/text/phrase"
)

// This file turns a fix into the line that a result shows. Such a line is right only if it is entered
// next: a user who first reads a key, and then copies BACK; PUT cat 7 from the screen, would undo that read
// and keep the mistake. So the prompt remembers what it has offered, and refuses a fix that has become stale.

// offeredFix is a fix that can become stale.
type offeredFix struct {
	warning.Fix
	line string
	// lastTxn and wasInTxn describe the session of the fix when it was offered.
	lastTxn  uint64
	wasInTxn bool
}

// offer returns the line of a fix, which may be nil, for a mistake of session c.
func (s *Sessions) offer(c *client, fix *warning.Fix) string {
	const maxKept = 100
	if fix == nil {
		return ""
	}
	o := offeredFix{Fix: *fix, lastTxn: c.LastTxn, wasInTxn: c.Txn != nil}
	o.Session = cmp.Or(fix.Session, c.Name)
	o.line = lang.Ended(o.Line(s.clients.currentFor(c).Name))
	// BACK alone is never refused, because it is also how the user undoes a later statement.
	canBeStale := len(fix.Statements) > 0 && (fix.Undoes || fix.IsForTxn)
	if s.config.Policy == Prompt && canBeStale {
		offered := s.offeredTo(c)
		*offered = append((*offered)[max(len(*offered)-maxKept, 0):], o)
	}
	return o.line
}

// canGoBack reports whether BACK is available.
func (s *Sessions) canGoBack() bool { return s.external == nil && s.Tooling().CanReturn() }

// offerFixOfWarnings formats the fix of one of the warnings in r, because only one line can be entered
// next. It prefers a fix that undoes r's statement, whose index in the journal is entry. It returns
// the Advice of that fix.
func (s *Sessions) offerFixOfWarnings(c *client, r *Result, entry int) (advice string) {
	endsLine := !s.line.isFollowed && r.By == "" && !s.replaying
	canReturn := s.script.depth == 0 && s.canGoBack()
	var chosen *warning.Warning
	var fix warning.Fix
	for i, w := range r.Warnings {
		r.Warnings[i] = w.WithFix(nil)
		candidate := warning.FixOf(w)
		if candidate == nil || !endsLine || fix.Undoes {
			continue
		}
		if !candidate.Undoes || (canReturn && s.journal.IsNextToUndo(entry)) {
			chosen = &r.Warnings[i]
			fix = *candidate
		}
	}
	if chosen == nil {
		return ""
	}
	fix.Entry = s.journal.ID(entry)
	chosen.Fix = s.offer(c, &fix)
	if r.Error != nil {
		r.Error.Fix = ""
	}
	return fix.Advice
}

// withFixAdvice returns a copy of r in which the warning that has a fix ends with the advice.
func withFixAdvice(r *Result, advice string) *Result {
	shown := *r
	shown.Warnings = slices.Clone(r.Warnings)
	for i, w := range shown.Warnings {
		if w.Fix != "" {
			shown.Warnings[i].Message += " " + advice
		}
	}
	return &shown
}

// refuseStaleFix returns a sentence if a line at the prompt is a fix that would now act on other work than
// its mistake, and otherwise "". It refuses a fix only once.
func (s *Sessions) refuseStaleFix(stmts []lang.Statement) string {
	offered := s.offeredTo(s.clients.current)
	if s.config.Policy != Prompt || len(*offered) == 0 {
		return ""
	}
	line := lang.Ended(lang.InOneLine(stmts))
	refusal := ""
	for _, o := range *offered {
		if o.line != line {
			continue
		}
		entry := s.journal.IndexAfter(o.Entry) - 1
		c := s.clients.find(o.Session)
		hasSameTxn := c != nil && c.LastTxn == o.lastTxn && (c.Txn != nil) == o.wasInTxn
		switch {
		case o.IsForTxn && !hasSameTxn:
			refusal = "not run: this fix was for an earlier transaction of " + phrase.Session(o.Session)
		case o.IsForTxn && lang.Ended(o.Line(s.clients.current.Name)) != line:
			refusal = "not run: USE has changed the session, and this fix was for " + phrase.Session(o.Session)
		case !o.Undoes || s.journal.IsNextToUndo(entry):
			return ""
		case entry < 0:
			refusal = cmp.Or(refusal, "not run: this fix was for a statement that has been undone")
		default:
			mistake := s.journal.Entry(entry)
			refusal = "not run: this fix is for " + phrase.Clip(mistake.Text()) + ", but would now undo a later statement"
		}
	}
	*offered = slices.DeleteFunc(*offered, func(o offeredFix) bool { return o.line == line })
	return refusal
}

// endsTxn reports whether st ends a transaction. No fix moves such a statement into another session.
func endsTxn(st lang.Stmt) bool {
	_, isRollback := st.(lang.Rollback)
	return isRollback || lang.RowOf(st).Does.Has(trait.Ends)
}

// accepts reports whether the state of the session allows st, so that a fix may run it next.
func (c *client) accepts(st lang.Stmt) bool {
	if _, isRollback := st.(lang.Rollback); isRollback {
		return c.Txn != nil || c.waiting() != nil
	}
	does := lang.RowOf(st).Does
	// COMMIT PREPARED and the statements of a saga end transactions of their own.
	endsOpenTxn := does.Has(trait.Ends) && lang.RowOf(st).Group == lang.GroupData && !isDecision(st)
	options := &c.conn.Txn.Options
	switch {
	case !usesTxn(st) || c.canRecover(st):
		return true
	case c.waiting() != nil || c.conn.HasFailed():
		return false
	case c.Txn == nil:
		return !endsOpenTxn
	case does.Has(trait.Writes):
		return !options.ReadOnly && options.AsOf == 0
	}
	return endsOpenTxn || does.Has(trait.Transactional)
}
