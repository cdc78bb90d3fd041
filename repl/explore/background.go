package explore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

// This file handles work that no session's statement starts directly. "AFTER 5ms stmt" runs stmt
// when a timer fires. The model checker ignores time, so stmt may run at any moment after the AFTER
// itself. It is modelled as a thread (a session's list of statements) of its own, which is disabled
// until the AFTER has been reached, and again after an AFTER CLEAR of the same session. That of another session
// may come before the AFTER, so it disables nothing. The deadline of a saga is such a thread too.
// Sagas and services take their steps in response to events.

// gate is the position of the AFTER that enables a thread.
type gate struct {
	session  string
	position int // the number of that session's statements that precede the AFTER
	// target is the session in which the script runs the statement. It is "" for the deadline of a saga.
	target string
	// timeLeft is the delay of the AFTER, less the time that the statements read so far let pass.
	timeLeft time.Duration
	// isCancelled means that an AFTER CLEAR cancels the statement in every order.
	isCancelled bool
}

// appendAfter appends the statement of an AFTER under a new session name. It returns an error for a statement that
// needs its original session, or that only the setup may have.
func (p *Program) appendAfter(kept []lang.Statement, st lang.Statement, after lang.After) ([]lang.Statement, error) {
	then := lang.Statement{Pos: st.Pos, Session: st.Session, Node: lang.Unscheduled(after)}
	does := lang.RowOf(then.Node).Does
	switch {
	case does.Has(trait.Inspects):
		return kept, nil
	case does.Has(trait.OrdersEvents) && !isAfterClear(then.Node):
		return kept, p.ignore(kept, then)
	case !canRunInOwnSession(then.Node):
		return nil, p.errorAt(st, "AFTER cannot be explored with %s: write that statement without AFTER",
			lang.CanonicalFor(then.Node, st.Names()))
	}
	g := gate{session: st.Session, target: cmp.Or(after.Session, st.Session), timeLeft: after.Delay.D}
	then.Session = p.addGate("after", g)
	return append(kept, then), nil
}

// canRunInOwnSession reports whether st does the same in a new session as in an idle one.
func canRunInOwnSession(st lang.Stmt) bool {
	switch st.(type) {
	case lang.Split, lang.Move, lang.Lead, lang.CommitPrepared, lang.RollbackPrepared:
		return true
	}
	return lang.RowOf(st).Does.Has(trait.Transactional | trait.Faults)
}

// appendAfterClear appends an AFTER CLEAR, unless its session has scheduled nothing. A statement that was scheduled
// directly before it, and is not yet due, runs in no order.
func (p *Program) appendAfterClear(kept []lang.Statement, clear lang.Statement) []lang.Statement {
	hasScheduled, isDirectlyBefore := false, true
	for _, st := range slices.Backward(kept) {
		g, isGated := p.gates[st.Session]
		isDirectlyBefore = isDirectlyBefore && isGated
		if isGated && g.session == clear.Session {
			hasScheduled = true
			g.isCancelled = g.isCancelled || (isDirectlyBefore && g.timeLeft > 0)
			g.timeLeft = 0
			p.gates[st.Session] = g
		}
	}
	if !hasScheduled {
		return kept
	}
	return append(kept, clear)
}

func isAfterClear(st lang.Stmt) bool {
	_, is := st.(lang.AfterClear)
	return is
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

// isGated reports whether a thread is still waiting for its AFTER to be reached, or has been cancelled.
func (run *runner) isGated(i int) bool {
	g, hasGate := run.program.gates[run.program.threads[i].session]
	if !hasGate {
		return false
	}
	owner := run.program.threadIndex(g.session)
	if owner < 0 {
		return false
	}
	t := &run.threads[owner]
	if g.isCancelled || t.next < g.position || (t.next == g.position && t.busy) {
		return true
	}
	since := run.program.threads[owner].stmts[g.position:t.next]
	return g.target != "" && slices.ContainsFunc(since, func(st step) bool { return isAfterClear(st.Node) })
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
