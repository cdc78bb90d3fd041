package session

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/sql/conn"
)

// SandboxOptions adjusts the clean-up of Tooling.Sandbox. It is no part of the supported API.
type SandboxOptions struct {
	// KeepsInvariants means that the invariants that were declared in the sandbox stay in force.
	KeepsInvariants bool
}

// Sandbox calls run, which executes statements whose effects are to be examined afterwards, such as
// a student's homework. It works only on the simulated cluster.
//
// During run, errors are not failures, and QUIT lasts only until run returns. Statements that would
// discard the cluster or its history, or change its rules, invariants or staged logs, are refused, even in a
// sourced file or scheduled by AFTER. Access to files is up to Config.ReadFile and Config.WriteFile.
//
// Afterwards, timers and armed faults are cleared, open transactions are rolled back, the settings,
// the sessions' SQL parameters, the invariants and AUTO are restored, and a new session is the current
// one. Crashed nodes stay down, partitions stay, and so do prepared transactions, sagas and services.
// Sandbox returns the results of the waiting statements and services that this clean-up lets finish.
func (t Tooling) Sandbox(options SandboxOptions, run func()) (late []Result) {
	s := t.sessions
	before, auto, policy := s.settings, s.cluster.Auto(), s.SetPolicy(Prompt)
	parameters := map[string]conn.Parameters{}
	for _, c := range s.clients.all {
		parameters[c.Name] = c.conn.Parameters()
	}
	s.script.setup = s.asSetup()
	hasFormat4Table := s.catalog.HasFormat4Table
	s.script.sandboxed = true
	run()
	s.catalog.HasFormat4Table = hasFormat4Table
	s.script.sandboxed = false
	s.quit = false
	s.play = playState{}
	if !options.KeepsInvariants {
		s.restoreInvariants(s.script.setup.invariants)
	}

	execute := func(stmts ...lang.Stmt) {
		for _, st := range stmts {
			s.Stream(lang.Statement{Node: st}, Place{File: "-"}, func(r *Result) {
				if r.Resumed || isBackground(r) {
					late = append(late, *r)
				}
			})
		}
	}
	execute(lang.Use{Session: s.clients.unusedName("grader")}, lang.AfterClear{}, lang.BreakClear{},
		lang.KillClear{})
	s.cluster.ClearLinkFaults()
	s.cancelWaiting()
	for _, node := range s.cluster.NodeNames() {
		_ = s.cluster.Tooling().SetNoVote(node, false) // the node exists
		if summary, _ := s.cluster.NodeSummary(node, engine.SummaryLimits{}); summary.Disk != "" {
			_ = s.cluster.Disk(node, engine.DiskOK) // the node exists
		}
	}
	for _, c := range s.clients.all {
		s.rollbackAtEnd(c)
		c.conn.RestoreParameters(parameters[c.Name])
	}
	execute(lang.Auto{On: true}, lang.Run{})
	for _, st := range settings.Diff(s.settings, before) {
		execute(st.Node)
	}
	execute(lang.Auto{On: auto})

	for _, c := range s.clients.all {
		c.openErrors = nil
	}
	s.clients.current.last = nil
	s.SetPolicy(policy)
	return late
}

// restoreInvariants removes the invariants that the sandbox has added to those of the set-up.
func (s *Sessions) restoreInvariants(setup []lang.Invariant) {
	for _, st := range s.invariants {
		if indexOfInvariant(setup, st.Name) < 0 {
			s.cluster.Tooling().RemoveInvariant(st.Name)
		}
	}
	s.invariants = setup
}

// cancelWaiting cancels the blocked statements, and then rolls back the transactions of the clients
// that have disconnected. In the other order, the released locks would let the statements run.
func (s *Sessions) cancelWaiting() {
	s.runningEntry = -1
	for _, w := range s.clients.cancelOrder(blockers(s.cluster)) {
		if s.waiting[w.ticket] == w {
			s.cancelAtEnd(w.client, w)
		}
	}
	s.expireLeases(engine.Never)
	s.setAlarm()
}

// unusedName returns name, with a number appended if a session already has it.
func (cs *clientSet) unusedName(name string) string {
	unused := name
	for n := 2; cs.find(unused) != nil; n++ {
		unused = fmt.Sprint(name, n)
	}
	return unused
}

// IsRefusedInSandbox reports whether Tooling.Sandbox refuses a statement. It is no part of the supported API.
func IsRefusedInSandbox(st lang.Stmt) bool { return checkSandbox(st, setupState{}) != nil }

// setupState is what a set-up has established, and a submission cannot replace.
type setupState struct {
	invariants []lang.Invariant
	// hasLogs means that the set-up has run LOGS.
	hasLogs bool
}

// asSetup returns the setupState of the statements so far.
func (s *Sessions) asSetup() setupState {
	return setupState{invariants: s.invariants, hasLogs: s.admin.HasStagedLogs()}
}

// checkSubmission returns an error for a statement that Sandbox or an exercise refuses. entry is the statement's index
// in the journal, or -1.
func (s *Sessions) checkSubmission(st lang.Stmt, entry int) *Error {
	// A student may begin with a copy of the set-up.
	if logs, isLogs := st.(lang.Logs); isLogs && s.admin.RepeatsLogs(logs) {
		return nil
	}
	if s.script.sandboxed {
		return checkSandbox(st, s.script.setup)
	}
	return s.checkPractice(st, entry)
}

// checkSandbox returns an error for a statement that Sandbox refuses.
func checkSandbox(st lang.Stmt, setup setupState) *Error {
	what := lang.Keyword(st)
	switch st := st.(type) {
	case lang.Reset, lang.Cluster, lang.Back, lang.Lesson, lang.Exercise, lang.ExerciseOff:
	case lang.Spread:
		return errs.New(errcode.Limit, "SPREAD is refused in a submission: the tasks need its whole history.").
			Advise("SPLIT and MOVE put keys on different nodes.")
	case lang.Set:
		if st.Name == "without" {
			return errs.New(errcode.Limit, "SET without is refused in a submission: only the set-up chooses the rules.")
		}
		what = "SET history"
		if st.Name != "history" {
			return nil
		}
	case lang.Invariant:
		if indexOfInvariant(setup.invariants, st.Name) < 0 {
			return nil
		}
		return errs.New(errcode.Limit, "the set-up has declared the invariant %s, and a submission cannot replace it.",
			lang.Quote(st.Name)).Advise("Choose another name.")
	case lang.Logs:
		if !setup.hasLogs {
			return nil
		}
		return errs.New(errcode.Limit, "the set-up has run LOGS, and a submission cannot replace those logs.")
	case lang.After:
		return checkSandbox(st.Then, setup)
	default:
		return nil
	}
	return errs.New(errcode.Limit, "%s is refused in a submission: the tasks need its whole history.",
		what)
}
