package explore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session"
)

// The steps of PLAY become statements of their sessions. If a session computes values, its statements also keep
// their steps, and run as in PLAY:
//
//	T1: read(x); x := x + 1; write(x)      BEGIN; GET x, and then the assignment; PUT x 11
//
// An assignment is no transition, because no other session can observe it. The local variables decide what
// later writes store, so they are part of the state.

// expandPlays adds after each PLAY the statements of its steps, so that the search tries every
// interleaving of the schedule's transactions. PLAY itself stays, for its expectations to refer to.
// played has the steps of the sessions that compute values, by the positions of their statements.
func expandPlays(stmts []lang.Statement) (expanded []lang.Statement, played map[lang.Pos]play.Step) {
	played = map[lang.Pos]play.Step{}
	isOpen, computes := map[string]bool{}, map[string]bool{} // by session
	current := mainSession
	add := func(st lang.Statement) {
		if use, is := st.Node.(lang.Use); is {
			current = use.Session
		}
		name := cmp.Or(st.Session, current)
		isOpen[name] = lang.BoundaryOf(st.Node).IsOpenAfter(isOpen[name])
		expanded = append(expanded, st)
	}
	for _, st := range stmts {
		add(st)
		at := st.Pos
		addStep := func(step play.Step) {
			// A position identifies a statement. Steps are more than one column apart.
			at.Col++
			played[at] = step
			computes[step.Session()] = computes[step.Session()] || step.IsComputed()
			var node lang.Stmt = lang.Say{}
			if step.Kind != play.Assign {
				node = lang.StatementOfStep(step)
			}
			add(lang.Statement{Pos: at, Session: step.Session(), Node: node})
		}
		schedule, _ := st.Node.(play.Stmt)
		for _, step := range schedule.Steps {
			if !isOpen[step.Session()] && step.Kind != play.Begin {
				addStep(play.Step{Kind: play.Begin, Txn: step.Txn})
			}
			addStep(step)
		}
	}
	maps.DeleteFunc(played, func(_ lang.Pos, step play.Step) bool { return !computes[step.Session()] })
	return expanded, played
}

// addAssignment adds an assignment after the thread's last statement, which is at least a BEGIN.
func (t *thread) addAssignment(assignment play.Step) {
	last := len(t.stmts) - 1
	for t.stmts[last].Node == nil { // a USE
		last--
	}
	t.stmts[last].assignments = append(t.stmts[last].assignments, assignment)
}

// Canonical returns the text by which the report names the statement. A write whose value can differ between
// runs has the text of its step.
func (st *step) Canonical() string {
	if st.played.Kind == play.Write {
		return st.played.String()
	}
	return st.Statement.Canonical()
}

// nextStatement returns the statement that session i runs next, and its index in the thread. problem says why
// the value of a write cannot be computed.
func (run *runner) nextStatement(i int) (st lang.Statement, index int, problem string) {
	t := run.program.threads[i]
	index = run.threads[i].next
	next := &t.stmts[index]
	switch {
	case run.threads[i].mustRollBack:
		index = t.endOfTxn(index)
		rollback := lang.Rollback{Chain: t.stmts[index].boundary.Chains()}
		return lang.Statement{Pos: next.Pos, Session: t.session, Node: rollback}, index, ""
	case next.played.Kind == play.Write:
		put, problem := run.sessions.Tooling().ComputeWrite(next.played)
		return lang.Statement{Pos: next.Pos, Session: t.session, Node: put}, index, problem
	}
	return next.Statement, index, ""
}

// endOfTxn returns the index of the next statement that ends a transaction, or else of the last statement.
func (t *thread) endOfTxn(from int) int {
	for i := from; i < len(t.stmts); i++ {
		if t.stmts[i].boundary.Ends {
			return i
		}
	}
	return len(t.stmts) - 1
}

// finishStep updates the local variables of session i with the result of a statement.
//
// PLAY skips the steps after a failed one. An error such as UNAVAILABLE leaves its transaction running, which would
// then commit a write that lacks its operand. So a ROLLBACK takes the place of the remaining steps.
func (run *runner) finishStep(i int, st *step, r *session.Result) {
	t := &run.threads[i]
	if r.Error != nil {
		_, hasRolledBack := r.Stmt.(lang.Rollback)
		hasLaterSteps := st.played.Kind != 0 && !st.played.Ends() && !hasRolledBack
		t.mustRollBack = hasLaterSteps && !run.cluster.Explorer().HasFailed(run.txnOf(i))
		return
	}
	if t.problem != "" && !slices.Contains(run.problems, t.problem) {
		run.problems = append(run.problems, t.problem)
	}
	run.sessions.Tooling().TrackVariables(r)
	if st.played.Kind == play.Read {
		run.sessions.Tooling().Variables(r.Session)[st.played.Variable()] = play.Variable{Value: r.Value.S}
	}
	for _, assignment := range st.assignments {
		run.sessions.Tooling().Variables(r.Session).Assign(assignment)
	}
}

// appendVariables appends the part of the state that only a session which computes values has.
func (run *runner) appendVariables(b []byte, i int) []byte {
	variables := run.sessions.Tooling().Variables(run.program.threads[i].session)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		v := variables[name]
		b = fmt.Appendf(b, "%q%q%t%v", name, v.Value, v.IsAssigned, v.Problem)
	}
	return strconv.AppendBool(b, run.threads[i].mustRollBack)
}
