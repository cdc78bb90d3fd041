package session

import (
	"conclave/engine/safety"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
)

// ruleOmittedBy returns the rule that st leaves out, at once or through AFTER, or safety.Nothing.
func ruleOmittedBy(st lang.Stmt) safety.Rule {
	if set, _ := lang.Unscheduled(st).(lang.Set); set.Name == "without" {
		rule, _ := safety.Lookup(set.Word)
		return rule
	}
	return safety.Nothing
}

// checkOmission returns an error if st leaves out a rule where the data is real: on a server, beside
// external participants, or in a data folder. An external store lacks the setting altogether.
func (s *Sessions) checkOmission(st lang.Stmt) *Error {
	rule := ruleOmittedBy(st)
	switch {
	case rule == safety.Nothing:
		return nil
	case s.config.reviewSet != nil:
		return errs.New(CodeUnsupported, "a server needs every rule: without %s, the data of its clients "+
			"could be wrong.", rule).Advise("It works at conclave's own prompt, and in scripts.")
	case s.enlisted.coordinator != nil:
		return errs.New(CodeUnsupported, "ENLIST needs every rule: without %s, a real participant could be "+
			"told a wrong outcome.", rule).Advise("It works in a run that has no --participant.")
	case s.dir != nil:
		return errs.New(CodeUnsupported, "a data folder needs every rule: without %s, its data could be wrong.",
			rule).Advise("It works without --data.")
	}
	return nil
}

// isRefusedForRealData reports whether st fails here, although a simulated cluster in memory would run it.
func (s *Sessions) isRefusedForRealData(st lang.Stmt) bool {
	return s.checkOmission(st) != nil || (s.dir != nil && s.dir.refusal(st) != nil)
}
