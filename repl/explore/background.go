package explore

import (
	"fmt"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

// This file handles work that no session's statement starts directly. "AFTER 5ms stmt" runs stmt
// when a timer fires. The model checker ignores time, so stmt may run at any moment after the AFTER
// itself. It is modelled as a thread (a session's list of statements) of its own, which is disabled
// until the AFTER has been reached. The deadline of a saga is such a thread too.
// Sagas and services take their steps in response to events.

// gate is the position of the AFTER that enables a thread.
type gate struct {
	session  string
	position int // the number of that session's statements that precede the AFTER
}

// appendAfter appends the statement of an AFTER under a new session name. A statement that needs
// its original session is ignored.
func (p *Program) appendAfter(
	kept []lang.Statement, st lang.Statement, then lang.Stmt,
) []lang.Statement {
	row := lang.RowOf(then)
	isFault := row.Does.Has(trait.Faults) && !row.Does.Has(trait.OrdersEvents)
	if !row.Does.Has(trait.Transactional) && !isFault {
		p.ignored = append(p.ignored, st)
		return kept
	}
	name := p.addGate("after", gate{session: st.Session})
	return append(kept, lang.Statement{Pos: st.Pos, Session: name, Node: then})
}

// addDeadlines adds a thread for the deadline of each SAGA with a TIMEOUT.
func (p *Program) addDeadlines() {
	for _, st := range p.setup {
		p.addDeadline(st.Node, gate{})
	}
	for _, t := range p.threads {
		for i := range t.stmts {
			p.addDeadline(t.stmts[i].Node, gate{session: t.session, position: i + 1})
		}
	}
}

func (p *Program) addDeadline(st lang.Stmt, g gate) {
	start, isSaga := st.(lang.Saga)
	if !isSaga || !start.HasTimeout {
		return
	}
	name := p.addGate("deadline", g)
	expire := lang.Statement{Session: name, Node: lang.StepSaga{Name: start.Name}}
	t := p.thread(name)
	t.stmts = append(t.stmts, step{Statement: expire})
}

// addGate returns the name of a new session that g enables.
func (p *Program) addGate(prefix string, g gate) string {
	if p.gates == nil {
		p.gates = map[string]gate{}
	}
	name := fmt.Sprintf("%s-%d", prefix, len(p.gates)+1)
	p.gates[name] = g
	return name
}

// placeGate records the position of an AFTER within its session.
func (p *Program) placeGate(name string) {
	if g, is := p.gates[name]; is && p.threadIndex(g.session) >= 0 {
		for _, st := range p.thread(g.session).stmts {
			if st.Node != nil {
				g.position++
			}
		}
		p.gates[name] = g
	}
}

// isGated reports whether a thread is still waiting for its AFTER to be reached.
func (run *runner) isGated(i int) bool {
	g := run.program.gates[run.program.threads[i].session]
	if g.position == 0 {
		return false
	}
	t := &run.threads[run.program.threadIndex(g.session)]
	return t.next < g.position || t.next == g.position && t.busy
}

// onBackgroundResult applies a result's consequences for other sessions. It reports whether the
// result came from background work, which has no thread to update.
func (run *runner) onBackgroundResult(r *session.Result) bool {
	if kill, is := r.Stmt.(lang.KillClient); is {
		if i := run.program.threadIndex(kill.Session); i >= 0 {
			t := &run.threads[i]
			t.busy, t.open = false, false
			t.cancelPending()
		}
	}
	if r.By != "" && r.Error != nil && r.Error.Code == errcode.Invariant {
		run.invariantError = r.Error.Message
	}
	return r.By != ""
}
