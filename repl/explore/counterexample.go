package explore

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// scriptWriter collects the lines of a script.
type scriptWriter struct {
	program     *Program
	operator    string // the session that issues the fault statements
	eventPrefix string // the session prefix of DELIVER, STEP and their like
	isAuto      bool   // the script leaves AUTO on
	lines       []string
}

// addTransition adds the statements of the transition that run is about to apply.
func (w *scriptWriter) addTransition(run *runner, tr transition) {
	if tr.crashAt != 0 {
		w.lines = append(w.lines, w.killAt(tr.crashAt.point(w.program.names)))
	}
	w.lines = append(w.lines, w.statementFor(run, tr))
}

// killAt returns the statement that arms a crash point.
func (w *scriptWriter) killAt(at point) string {
	line := fmt.Sprintf("%s: KILL %s AT %s", w.operator, at.node, at.name)
	if at.nth > 1 {
		line += fmt.Sprintf(" %d", at.nth)
	}
	return line
}

// addImmediate adds the zero-delay events that followed the last transition of run.
func (w *scriptWriter) addImmediate(run *runner) {
	for _, m := range run.immediate {
		w.lines = append(w.lines, w.eventPrefix+statement(m))
	}
}

// statementFor returns the statement that performs a transition.
func (w *scriptWriter) statementFor(run *runner, tr transition) string {
	if tr.kind != runStatement {
		text := statement(tr.unpack(w.program.names))
		if tr.kind == engine.TransitionRecover {
			return w.operator + ": " + text // RECOVER blocks, so it needs a spare session
		}
		return w.eventPrefix + text
	}
	t := w.program.threads[tr.thread]
	st, _, _ := run.nextStatement(int(tr.thread))
	text := ""
	for _, before := range t.stmts[run.threads[tr.thread].next].before {
		text += before.Canonical() + "\n"
	}
	if waitsForInquiries(st.Node) {
		return text + prefixed(w.operator, st)
	}
	return text + prefixed(t.session, st)
}

func prefixed(name string, st lang.Statement) string {
	return name + ": " + lang.Ended(st.Canonical())
}

// finalChecks returns the statements that fail in the violating state.
func (s *search) finalChecks(run *runner) []string {
	run.checkWaitingExpectations()
	failedCheck := slices.IndexFunc(s.program.checks, func(check lang.Check) bool {
		return len(run.cluster.Tooling().Search(session.LevelOf(check)).Anomalies) > 0
	})
	switch failed := run.unexpected; {
	case failed != nil && failed.message == s.violation:
		if slices.ContainsFunc(s.program.setup, failed.refersTo) {
			return nil // see recordSetup
		}
		return []string{failed.line()}
	case run.invariantError != "", len(run.cluster.Tooling().Search(engine.CheckOwn).Anomalies) > 0:
		return []string{"CHECK"}
	case failedCheck >= 0:
		return []string{lang.Canonical(s.program.checks[failedCheck])}
	case s.stuck.isInDoubt:
		return []string{"AUTO ON", "ADVANCE 1m", "LOCKS => ROWS 0"}
	case s.stuck.session != "": // BEGIN fails with BUSY while the session waits
		return []string{"AUTO ON", "ADVANCE 1m", s.stuck.session + ": BEGIN => OK"}
	}
	return []string{"CHECK"}
}

// recordSetup adds the setup to rec, with a seed that loses the same unsynced log records as the path
// did.
func (p *Program) recordSetup(rec *recorder, run *runner) {
	cfg, setup := p.clusterConfig()
	cluster := lang.Cluster{Sites: cfg.Sites}
	if cfg.Sites == nil && (cfg.Splits != nil || cfg.Nodes != 0) {
		nodes := max(cfg.Nodes, len(cfg.Splits)+1)
		cluster = lang.Cluster{HasNodes: true, Nodes: lang.N(int64(nodes)), Split: cfg.Splits}
	}
	cluster.Names = cfg.Names
	if cfg.Replicas > 1 {
		cluster.HasReplicas, cluster.Replicas = true, lang.N(int64(cfg.Replicas))
	}
	seed, err := run.cluster.Explorer().SeedForTails()
	choosesTails := !run.schedule.isSequential
	switch {
	case choosesTails && err != nil:
		rec.add("# " + err.Error())
	case choosesTails && run.cluster.Explorer().HadUnsyncedTail():
		// Each CLUSTER has its own seed, so the last one must get it.
		var isSeeded bool
		setup, isSeeded = withSeed(setup, seed)
		if !isSeeded {
			cluster.HasSeed, cluster.Seed = true, lang.N(int64(seed))
		}
	case cfg.Seed != 0:
		cluster.HasSeed, cluster.Seed = true, lang.N(int64(cfg.Seed))
	}
	if text := lang.Canonical(cluster); text != "CLUSTER" {
		rec.add(text)
	}
	for _, st := range slices.Concat(withoutIdleOmissions(setup), p.syncStatements(run.runOptions)) {
		text := st.Canonical()
		if _, use := st.Node.(lang.Use); !use && st.Session != mainSession && st.Session != "" {
			text = prefixed(st.Session, st)
		}
		rec.useFormat(cmp.Or(st.Format, rec.format))
		rec.add(text)
		if failed := run.unexpected; failed != nil && failed.refersTo(st) {
			rec.add(failed.line())
		}
	}
	rec.useFormat(p.format)
}

// withSeed returns a setup whose last CLUSTER statement has the seed. It reports false if there is none.
func withSeed(setup []lang.Statement, seed uint64) (_ []lang.Statement, hasCluster bool) {
	for i, st := range slices.Backward(setup) {
		if cluster, is := st.Node.(lang.Cluster); is {
			cluster.HasSeed, cluster.Seed = true, lang.N(int64(seed))
			setup = slices.Clone(setup)
			setup[i] = lang.Statement{Pos: st.Pos, Session: st.Session, Node: cluster}
			return setup, true
		}
	}
	return setup, false
}
