package explore

import (
	"conclave/engine/safety"
	"conclave/repl/lang"
)

// This file has what differs for a script that leaves out a rule with SET without.

// missingRule returns the rule that the setup leaves out, or safety.Nothing.
func (p *Program) missingRule() (rule safety.Rule) {
	for _, st := range p.setup {
		if omitted, isSet := ruleOf(st.Node); isSet {
			rule = omitted
		}
	}
	return rule
}

// ruleOf returns the rule that a SET without leaves out. It returns false for any other statement.
func ruleOf(st lang.Stmt) (rule safety.Rule, isSet bool) {
	set, _ := st.(lang.Set)
	if set.Name != "without" {
		return safety.Nothing, false
	}
	rule, _ = safety.Lookup(set.Word)
	return rule, true
}

// withoutIdleOmissions returns a setup without each SET without that has no effect: it changes nothing, or another
// replaces it before anything but a SET has run. SAVE starts with such a statement if a run changes the setting.
func withoutIdleOmissions(setup []lang.Statement) (kept []lang.Statement) {
	current := safety.Nothing
	for i, st := range setup {
		if rule, isSet := ruleOf(st.Node); isSet {
			if rule == current || startsWithOmission(setup[i+1:]) {
				continue
			}
			current = rule
		}
		kept = append(kept, st)
	}
	return kept
}

// startsWithOmission reports whether the leading SETs of stmts include a SET without.
func startsWithOmission(stmts []lang.Statement) bool {
	for _, st := range stmts {
		if set, isSet := st.Node.(lang.Set); !isSet || set.Name == "without" {
			return isSet
		}
	}
	return false
}

// withMissingRule returns the description of a violation, which may be "", with the name of the missing rule.
func (p *Program) withMissingRule(violation string) string {
	rule := p.missingRule()
	if violation == "" || rule == safety.Nothing {
		return violation
	}
	return violation + " (without the rule " + rule.String() + ")"
}

// writeUnneededRule qualifies a search that has found no violation although a rule is left out.
func (r *Report) writeUnneededRule(line func(string, ...any)) {
	rule := r.program.missingRule()
	switch {
	case rule == safety.Nothing:
	case rule == safety.OneVote || rule == safety.ForcedVote:
		line("This search does not reorder Raft's messages, so it cannot find the two candidates in one term that need the "+
			"rule %s; this is no proof of safety. HELP %[1]s has such a run.", rule)
	default:
		line("This search did not need the rule %s; that is no proof of safety. HELP %[1]s has a run that needs it.", rule)
	}
}
