package explore

import (
	"conclave/repl/lang"
	"conclave/repl/lang/play"
)

// expandPlays adds after each PLAY the statements of its steps, so that the search tries every
// interleaving of the schedule's transactions. PLAY itself stays, for its expectations to refer to.
// An explored statement cannot depend on an earlier result, so computed values are dropped.
func expandPlays(stmts []lang.Statement) (expanded []lang.Statement, dropsValues bool) {
	isOpen := map[string]bool{} // by session
	add := func(st lang.Statement) {
		switch st.Node.(type) {
		case lang.Begin:
			isOpen[st.Session] = true
		case lang.Commit, lang.Rollback, lang.Prepare:
			isOpen[st.Session] = false
		}
		expanded = append(expanded, st)
	}
	for _, st := range stmts {
		add(st)
		schedule, _ := st.Node.(play.Stmt)
		for i, step := range schedule.Steps {
			if step.IsComputed() {
				dropsValues = true
				step.Value = ""
			}
			if step.Kind == play.Assign {
				continue
			}
			// A position identifies a statement. Steps are more than one column apart.
			at := lang.Pos{Line: st.Pos.Line, Col: st.Pos.Col + 2*i + 1}
			if !isOpen[step.Session()] && step.Kind != play.Begin {
				add(lang.Statement{Pos: at, Session: step.Session(), Node: lang.Begin{}})
			}
			at.Col++
			add(lang.Statement{Pos: at, Session: step.Session(), Node: lang.StatementOfStep(step)})
		}
	}
	return expanded, dropsValues
}
