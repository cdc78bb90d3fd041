package explore

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// This file finds the limits of a search without a violation: the parts of the script about which its
// verdict says less than it seems to.

// verdictLimits returns the limits of the search. A violation has only those of its settings and
// invariants, because its counterexample proves it.
func (s *search) verdictLimits() []verdict.Limit {
	if s.violation != "" {
		return s.setLimits
	}
	limits := slices.Concat(s.setLimits, s.program.setupLimits(), s.timeoutLimits())
	for i := range s.program.threads {
		limits = append(limits, s.failureLimits(i)...)
	}
	limits = append(limits, s.unfinished.limits()...)
	for _, limit := range s.terminalLimits {
		limits = append(limits, verdict.InTerminalState{Limit: limit})
	}
	return limits
}

// checkLimits returns the limits of the check of a terminal state. It returns none while a node that the
// search has crashed is down, because the search also checks the states after its recovery.
func (run *runner) checkLimits() []verdict.Limit {
	live := run.cluster.LiveNodes()
	if slices.ContainsFunc(run.crashed, func(node string) bool { return !slices.Contains(live, node) }) {
		return nil
	}
	limits := verdict.LimitsOf(run.cluster)
	for _, check := range run.program.checks {
		search := run.cluster.Tooling().Search(session.LevelOf(check))
		limits = append(limits, verdict.LimitsOfSearch(search)...)
	}
	return limits
}

// setupLimits returns a limit if the setup has an explicit transaction. Autocommit statements only
// provide the initial data.
func (p *Program) setupLimits() []verdict.Limit {
	var txns []verdict.SetupTransaction
	const none = -1
	begin := none
	for i, st := range p.setup {
		boundary := lang.BoundaryOf(st.Node)
		if boundary.Ends && begin != none {
			txn := verdict.SetupTransaction{
				End: lang.Keyword(st.Node), FirstLine: p.setup[begin].Pos.Line, LastLine: st.Pos.Line,
			}
			if p.isTyped() {
				txn.Text = quoteAll(p.setup[begin : i+1])
			}
			txns = append(txns, txn)
			begin = none
		}
		if boundary.Begins {
			begin = i
		}
	}
	if len(txns) == 0 {
		return nil
	}
	txns[0].NumMore = len(txns) - 1
	return []verdict.Limit{txns[0]}
}

// droppedInvariants lists the invariants that the setup has dropped, and has not declared again.
type droppedInvariants []verdict.DroppedInvariant

// update takes a statement of the setup, and the names of the invariants before and after it.
func (d *droppedInvariants) update(by verdict.Statement, before, after []string) {
	*d = slices.DeleteFunc(*d, func(l verdict.DroppedInvariant) bool { return slices.Contains(after, l.Name) })
	for _, name := range before {
		if !slices.Contains(after, name) {
			*d = append(*d, verdict.DroppedInvariant{Name: name, By: by})
		}
	}
}

// failureLimits returns a limit for each statement of a thread that never succeeds, unless the script
// expects its error, or the error follows from an earlier one.
func (s *search) failureLimits(thread int) (limits []verdict.Limit) {
	t := s.program.threads[thread]
	hasEarlierFailure := false
	for i := range t.stmts {
		st := &t.stmts[i]
		errs, mayNotComplete := s.onlyErrors(thread, i)
		if len(errs) == 0 {
			continue
		}
		// A fault can make any statement fail, so an error that needs none is the one to report.
		causes := slices.DeleteFunc(slices.Clone(errs), func(e verdict.StatementError) bool { return errcode.IsTransient(e.Code) })
		if len(causes) == 0 {
			causes = errs
		}
		isExpected := slices.ContainsFunc(causes, func(e verdict.StatementError) bool {
			return s.program.expectations.allowsError(st.Pos, e.Code)
		})
		isConsequence := hasEarlierFailure && slices.ContainsFunc(causes, func(e verdict.StatementError) bool {
			return e.Code == errcode.TxnAborted
		})
		// A failure takes fewer transitions than a success, so a search that ends early finds it first.
		isPartial := s.full || s.stopped || s.schedule.isBounded
		maySucceedLater := isPartial && !isInStatement(causes[0].Code)
		hasEarlierFailure = true
		if isExpected || isConsequence || maySucceedLater {
			continue
		}
		limits = append(limits, verdict.AlwaysFails{
			Statement: verdict.Statement{Session: t.session, Text: st.Canonical(), Line: s.program.lineOf(st.Statement)},
			Error:     causes[0], HasOtherErrors: len(errs) > 1, MayNotComplete: mayNotComplete,
			IsSearchPartial: isPartial, IsMistake: isInStatement(causes[0].Code),
		})
	}
	return limits
}

// isInStatement reports whether the errors with this code concern the text of a statement or the names in it.
func isInStatement(code string) bool {
	switch code {
	case errcode.Syntax, errcode.Unsupported, errcode.Type, errcode.NoSuchTable, errcode.NoSuchColumn,
		errcode.NoSuchNode, errcode.NoSuchPoint:
		return true
	}
	return false
}

// onlyErrors returns the possible errors of a statement, or nil if it can succeed.
func (s *search) onlyErrors(thread, index int) (errs []verdict.StatementError, mayNotComplete bool) {
	for _, text := range s.answers[thread][index] {
		if err, isError := s.errors[answer{thread, index, text}]; isError {
			errs = append(errs, err)
		} else if lacksResult(text) {
			mayNotComplete = true
		} else {
			return nil, false
		}
	}
	return errs, mayNotComplete
}
