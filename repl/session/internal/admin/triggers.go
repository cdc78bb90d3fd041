package admin

import (
	"fmt"

	"conclave/engine"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// crashPoint is an armed KILL ... AT.
type crashPoint struct {
	at        stmt.Place
	statement string // "KILL n3 AT decision.logged"
	node      string
	// count is how often the node must reach the point, as the statement gives it.
	count int
	// missedBy is the commit that best explains why the point is still armed. It is zero if none does.
	missedBy MissedCommit
}

// Triggers is a snapshot of the armed crash points and of the breakpoint at which the cluster is
// stopped.
type Triggers struct {
	armed []engine.ArmedCrashPointView
	held  engine.BreakpointView
}

// Triggers returns the current triggers. held is false if the cluster is known not to be at a
// breakpoint.
func (a *Admin) Triggers(held bool) *Triggers {
	if a.cluster == nil || !held && len(a.crashPoints) == 0 {
		return &noTriggers // the common case
	}
	t := new(Triggers)
	if held {
		t.held, _ = a.cluster.PausedAt()
	}
	if len(a.crashPoints) > 0 {
		t.armed = a.cluster.ArmedCrashPoints()
	}
	return t
}

var noTriggers Triggers

// NoteTriggered adds notes on the leaders elected, the crash points hit and the breakpoint reached
// since before was taken.
func (a *Admin) NoteTriggered(call *stmt.Call, held bool, before *Triggers) {
	switch call.Result.Stmt.(type) {
	case lang.Source, lang.KillClear, play.Stmt:
		return // the file's statements have their own notes; cleared crash points were not hit
	}
	if a.replicated {
		a.noteLeaders(call)
	}
	now := a.Triggers(held)
	if now == before {
		return // no triggers, before or now
	}
	stillArmed := map[int]bool{}
	for _, fp := range now.armed {
		stillArmed[fp.Number] = true
	}
	for _, fp := range before.armed {
		if !stillArmed[fp.Number] {
			call.Note(fp.Node + " crashed at " + fp.Point)
		}
	}
	if now.held.Now && now.held != before.held {
		call.Note("stopped at breakpoint " + describeBreakpoint(&call.Result, now.held))
	}
}

// describeBreakpoint returns a phrase such as "decision.logged of T4 on n3", for a sentence of r.
func describeBreakpoint(r *result.Result, at engine.BreakpointView) string {
	if at.Txn == 0 {
		return at.Point + " on " + at.Node
	}
	return r.Mentions.Sprintf("%s of %s on %s", at.Point, txnname.IDOf(at.Txn), at.Node)
}

// Miss is a crash point that has not fired.
type Miss struct {
	Place   stmt.Place // of its KILL
	Message string
}

// Unreached returns the armed crash points that have not been hit.
func (a *Admin) Unreached() (list []Miss) {
	if len(a.crashPoints) == 0 {
		return nil
	}
	for _, fp := range a.cluster.ArmedCrashPoints() {
		p := a.crashPoints[fp.Number-1]
		message := fmt.Sprintf("%s never fired: %s has not reached %s", p.statement, fp.Node, fp.Point)
		if fp.Count > 1 {
			message += fmt.Sprintf(" (%d more needed)", fp.Count)
		}
		list = append(list, Miss{p.at, message + "."})
	}
	return list
}
