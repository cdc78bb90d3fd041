package fuzz

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
)

// This scenario runs sagas among the usual clients and faults. The orchestrating clients are
// killed, and take over each other's sagas. Each step increments its own key and its compensation
// increments another, so the data shows how often each ran. All steps also write one shared key, so
// that they conflict. The sagas that sue begins have a deadline.

var sagaScenario = &scenario{
	name: "sagas", next: nextSagaStatement,
	events: []string{covStepReplyLost, covBackgroundCompensation, covSagaTakenOver,
		covSagaExpired},
	checkers: checkers{func() checker {
		c := &sagaChecker{current: map[string]string{}, abandoned: map[string]string{}}
		return checker{onResult: c.onResult, onHealed: finishSagas, onEnd: c.onEnd}
	}},
}

const (
	covStepReplyLost          = "a saga step committed but its reply was lost"
	covBackgroundCompensation = "a saga finished compensating in the background"
	covSagaTakenOver          = "a client found its saga taken over"
	covSagaExpired            = "a saga expired"
)

var orchestrators = []string{"sam", "sue"}

// undoneSuffix is appended to a step's key to form the key of its compensation.
const undoneSuffix = "-undone"

// nextSagaStatement returns a line that drives or kills an orchestrator, or "" to let the generator
// choose.
func nextSagaStatement(gen *generator) string {
	if !gen.chance(450) {
		return ""
	}
	name := gen.oneOf(orchestrators...)
	waits := slices.ContainsFunc(gen.sessions.Clients(), func(c session.ClientView) bool {
		return c.Name == name && len(c.Waits) > 0
	})
	switch {
	case gen.chance(40):
		return gen.oneOf("", "AFTER "+millis(gen.IntN(60))+" ") + "KILL " + name
	case waits && gen.chance(40):
		return name + ": ROLLBACK"
	case waits && gen.manual:
		return gen.step()
	case waits:
		return ""
	}
	gen.queue = append(gen.queue, name+": "+sagaStatement(gen, name))
	if gen.chance(120) {
		gen.queue = append(gen.queue, "RUN", "KILL CLEAR", "RECOVER ALL")
		return "KILL n1 AT " + gen.oneOf(noReplyPoints...) + gen.oneOf("", "", " 2")
	}
	return gen.next()
}

// noReplyPoints are the crash points at which a coordinator crash leaves the client without a
// reply.
var noReplyPoints = []string{"prepare.sent", "votes.in", "decision.logged", "decision.logged"}

func sagaStatement(gen *generator, name string) string {
	open := slices.DeleteFunc(gen.sessions.Sagas(), func(v session.SagaView) bool { return v.State.Over() })
	has := slices.ContainsFunc(open, func(v session.SagaView) bool {
		// Left means that the saga's client has disconnected.
		return v.Owner == name && v.State == saga.Open && !v.Left
	})
	switch {
	case !has && len(open) > 0 && gen.chance(300):
		return "SAGA " + open[gen.IntN(len(open))].Name
	case !has && gen.chance(800):
		if name == "sue" {
			return "SAGA " + gen.freshValue() + " TIMEOUT " + gen.oneOf("40ms", "300ms", "3s", "20s")
		}
		return "SAGA " + gen.freshValue()
	case gen.chance(250):
		return gen.oneOf("SAGA END", "SAGA CANCEL", "SAGA CANCEL")
	}
	key, fails := gen.letter()+"/"+gen.freshValue(), ""
	if gen.chance(120) {
		// No key ever has the value "never", so this CPUT makes the step fail.
		fails = " & CPUT " + key + " never so"
	}
	if gen.chance(60) {
		return fmt.Sprintf("DO INCR %s%s", key, fails)
	}
	return fmt.Sprintf("DO INCR %s & INCR steps%s UNDO INCR %s & INCR steps -1", key, fails,
		key+undoneSuffix)
}

// finishSagas lets waiting sagas run to completion.
func finishSagas(sim *simulation) {
	sim.commitOpen()
	sim.exec("ADVANCE 1m")
}

// sagaChecker records the result that clients received for each step, identified by its key.
type sagaChecker struct {
	keys         []string // every step that was submitted
	done, failed []string
	ended        []string          // the sagas whose SAGA END has succeeded
	current      map[string]string // the saga that each session last began or took over
	abandoned    map[string]string // owners of sagas that are compensating with no client waiting
}

func (c *sagaChecker) onResult(sim *simulation, r *session.Result) {
	for name, owner := range c.abandoned {
		if v := sagaNamed(sim, name); v.State.Over() {
			delete(c.abandoned, name)
			sim.covered.countIf(covBackgroundCompensation, v.State == saga.Undone && v.Owner == owner)
		}
	}
	switch st := r.Stmt.(type) {
	case lang.Saga:
		if r.Status == session.OK {
			c.current[r.Session] = st.Name
		}
	case lang.SagaEnd:
		if r.Status == session.OK {
			c.ended = append(c.ended, c.current[r.Session])
		}
	case lang.Do:
		if !slices.Contains(mirrorServices, r.Session) { // a service reports its reactions as DO
			c.recordStep(sim, r, st.Writes.Keys()[0])
		}
	}
	if isOverdue(r) && lang.RowOf(r.Stmt).Group == lang.GroupSaga {
		if v := sagaNamed(sim, c.current[r.Session]); !v.State.Over() {
			c.abandoned[v.Name] = r.Session
		}
	}
}

// recordStep classifies the result of a DO statement whose step increments key.
func (c *sagaChecker) recordStep(sim *simulation, r *session.Result, key string) {
	c.keys = append(c.keys, key)
	if r.Error == nil {
		if r.Status == session.OK {
			c.done = append(c.done, key)
			sim.covered.countIf(covStepReplyLost, len(r.Told) > 1) // a second sentence reports that
		}
		return
	}
	v := sagaNamed(sim, c.current[r.Session])
	sim.covered.countIf(covSagaTakenOver, r.Error.Code == errcode.Conflict && v.Owner != r.Session)
	// A step that had no result at the deadline may have committed. The expiry then compensates it.
	hasExpired := r.Error.Code == errcode.NoTxn && v.Timeout > 0
	ambiguous := r.Error.Code == errcode.OutcomeUnknown || r.Error.Code == errcode.Invariant ||
		((isOverdue(r) || hasExpired) && !stepRuledOut(&v, key))
	if !ambiguous {
		c.failed = append(c.failed, key)
	}
}

// isOverdue reports whether r has one of the error codes with which a statement stops waiting for a
// saga's compensations. The statement's own step may still have committed in that case (rule J3 in
// docs/reference/sagas.md).
func isOverdue(r *session.Result) bool {
	return r.Error != nil && (r.Error.Code == errcode.Unavailable || r.Error.Code == errcode.Locked)
}

// stepRuledOut reports whether the saga's record shows that the step with this label did not
// commit: the record lacks the step, and the saga is either fully compensated or cannot be
// compensated because a step has no UNDO (J4).
func stepRuledOut(v *session.SagaView, label string) bool {
	if slices.ContainsFunc(v.Steps, func(s saga.Step) bool { return s.Label == label }) {
		return false
	}
	return v.State == saga.Undone || hasPivot(v)
}

// hasPivot reports whether a step of the saga has no compensation.
func hasPivot(v *session.SagaView) bool {
	return slices.ContainsFunc(v.Steps, func(s saga.Step) bool { return s.Undo == "" })
}

// sagaNamed returns the current view of a saga, or the zero view if there is none.
func sagaNamed(sim *simulation, name string) session.SagaView {
	for _, v := range sim.sessions.Sagas() {
		if v.Name == name {
			return v
		}
	}
	return session.SagaView{}
}

func (c *sagaChecker) onEnd(sim *simulation) {
	if sim.ledger.heuristicUsed {
		return
	}
	for _, key := range c.keys {
		sim.expectValue("step twice", key, "NIL", "1")
		sim.expectValue("compensation twice", key+undoneSuffix, "NIL", "1")
	}
	for _, key := range c.done {
		sim.expectValue("step lost", key, "1")
	}
	for _, key := range c.failed {
		sim.expectValue("failed step", key, "NIL")
	}
	for _, v := range sim.sessions.Sagas() {
		if v.State == saga.Undoing || v.State == saga.Stuck || v.Running != "" {
			sim.fail("saga", "after healing, saga %s is %s %s", v.Name, v.State, v.Running)
		}
		c.checkDeadline(sim, &v)
		for i, step := range v.Steps {
			// The first Standing steps have not been compensated.
			sim.expectValue("step lost", step.Label, "1")
			if i < v.Standing {
				sim.expectValue("compensation", step.Label+undoneSuffix, "NIL")
			} else {
				sim.expectValue("compensation", step.Label+undoneSuffix, "1")
			}
		}
	}
}

// checkDeadline checks rule J8 after healing.
func (c *sagaChecker) checkDeadline(sim *simulation, v *session.SagaView) {
	sim.covered.countIf(covSagaExpired, v.Expired)
	isPastDeadline := v.Timeout > 0 && int64(v.Deadline) < sim.Cluster().Now()
	switch {
	case v.Expired && (hasPivot(v) || slices.Contains(c.ended, v.Name)):
		sim.fail("saga", "saga %s has expired after SAGA END or a step without UNDO", v.Name)
	case isPastDeadline && v.State == saga.Open && !hasPivot(v):
		sim.fail("saga", "after healing, saga %s is open past its deadline", v.Name)
	}
}

// latestValue returns the value of a key in the notation of EXPECT.
func (sim *simulation) latestValue(key string) string {
	all := sim.Cluster().VersionViews(key)
	if len(all) == 0 || all[len(all)-1].Deleted {
		return "NIL"
	}
	return all[len(all)-1].Value
}

// expectValue checks that a key has one of the given values. If not, it appends a failing statement
// to the run, so that the script reproduces the violation.
func (sim *simulation) expectValue(kind, key string, values ...string) {
	if got := sim.latestValue(key); !slices.Contains(values, got) && !sim.failed() {
		sim.exec("main: GET " + key + " => " + strings.Join(values, " | "))
		sim.fail(kind, "%s is %s, not %s", key, got, strings.Join(values, " or "))
	}
}
