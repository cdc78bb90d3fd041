package fuzz

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
)

// The kinds of violation that replayChecker reports.
const (
	backDiffers = "BACK"
	saveDiffers = "SAVE"
)

// replayChecker checks the two statements that replay a run. After BACK, the state must be the one
// before the first undone statement. The script of a SAVE must pass, give the answers that the run
// gave, and end in the run's state.
type replayChecker struct {
	states  map[int]string // by the length of the journal
	answers []answer
	// scheduledErrors has the error codes of the scheduled statements that have failed.
	scheduledErrors []string
}

// answer is a result as a script can observe it.
type answer struct {
	entries int // the length of the journal when its statement began
	text    string
	renews  bool // of a CLUSTER or RESET, with which a saved script begins
}

// execute runs a statement and checks it.
func (c *replayChecker) execute(sim *simulation, st lang.Statement) (results []session.Result) {
	entries := 0
	sim.beforeSourced = func() {
		entries = sim.sessions.Entered()
		c.states[entries] = describeState(sim.sessions)
	}
	sim.beforeSourced()
	sim.bounded(st, func() {
		sim.sessions.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
			results = append(results, *r)
			renews := r.Error == nil && lang.RowOf(r.Stmt).Does.Has(trait.ReplacesCluster)
			c.answers = append(c.answers, answer{entries, describeAnswer(r), renews})
			if r.By == result.ByAfter && r.Error != nil {
				c.scheduledErrors = append(c.scheduledErrors, r.Error.Code)
			}
		})
	})
	for i := range results {
		r := &results[i]
		sim.addToHash(describeAnswer(r))
		if sim.engineFailed || r.Error != nil {
			continue
		}
		switch node := r.Stmt.(type) {
		case lang.Import:
			sim.covered.countIf(covImportWaited, r.Status == session.Waiting)
		case lang.Back:
			c.checkBack(sim, cmp.Or(st.Session, "main"))
		case lang.Save:
			if !node.History {
				c.checkSave(sim)
			}
		}
	}
	return results
}

// checkBack compares the state after a BACK with the earlier one. The session that ran the BACK
// exists afterwards, even if its creation was undone.
func (c *replayChecker) checkBack(sim *simulation, name string) {
	sim.covered[covBackCompared]++
	n := sim.sessions.Entered()
	// No state is known inside the set-up of an exercise.
	if before, isKnown := c.states[n-1]; isKnown && !strings.Contains(before, sessionLine(name)) {
		if last := sim.sessions.Journal()[n-1].Statement; last.Session == name {
			if _, is := last.Node.(lang.Expect); is {
				n-- // this entry may stand for the BACK, which has created its session again
			}
		}
	}
	c.answers = slices.DeleteFunc(c.answers, func(a answer) bool { return a.entries >= n })
	maps.DeleteFunc(c.states, func(entries int, _ string) bool { return entries > n })
	want, got := c.states[n], describeState(sim.sessions)
	if !strings.Contains(want, sessionLine(name)) {
		got = got[:strings.LastIndex(got, sessionLine(name))]
	}
	if got != want {
		sim.fail(backDiffers, "BACK gives a different state: %s", describeDifference(got, want))
	}
}

// checkSave runs the script that SAVE has just written. It leaves out the header, so that the script is not
// migrated: refused statements must be refused again, and every count must be the same.
func (c *replayChecker) checkSave(sim *simulation) {
	sim.covered[covSaveReplayed]++
	isWaiting := func(c session.ClientView) bool { return c.Waits != nil }
	sim.covered.countIf(covSaveWhileWaiting, slices.ContainsFunc(sim.sessions.Clients(), isWaiting))
	script := bytes.TrimPrefix(sim.written, []byte(lang.SaveHeader("")))
	stmts, syntaxErrs := lang.ParseFile("run.kv", script)
	if len(syntaxErrs) > 0 {
		sim.fail(saveDiffers, "the saved script does not parse: %v", syntaxErrs[0])
		return
	}
	replay, err := session.New(session.Config{Policy: session.Stop, Trace: traceKept})
	if err != nil {
		panic(err) // the configuration is valid
	}
	want, state := c.savedAnswers(), ""
	for i, st := range stmts {
		if i == len(stmts)-1 && len(sim.Cluster().ArmedCrashPoints()) > 0 {
			state = describeState(replay) // the last line disarms the crash points
		}
		replay.Stream(st, session.Place{File: "run.kv"}, func(r *session.Result) {
			if len(want) > 0 && want[0] == describeAnswer(r) {
				want = want[1:] // the script has further statements in place of an IMPORT
			}
		})
	}
	if state == "" {
		state = describeState(replay)
	}
	failures := c.endReplay(replay)
	original := describeState(sim.sessions)
	switch {
	case len(failures) > 0:
		f := failures[0]
		sim.fail(saveDiffers, "the saved script fails on line %d: %s: %s", f.Line, f.Code, f.Message)
	case len(want) > 0:
		sim.fail(saveDiffers, "the saved script does not give the answer %s", want[0])
	case state != original:
		sim.fail(saveDiffers, "the saved script ends in a different state: %s",
			describeDifference(state, original))
	}
}

// endReplay ends a replay, and returns its failures. A script fails at its end for a mistake in a scheduled
// statement. A saved run does not, but only its header tells the two apart.
func (c *replayChecker) endReplay(replay *session.Sessions) []session.Failure {
	if failures := replay.Failures(); len(failures) > 0 {
		return failures
	}
	replay.End()
	return slices.DeleteFunc(replay.Failures(), func(f session.Failure) bool {
		return slices.Contains(c.scheduledErrors, f.Code)
	})
}

// savedAnswers returns the answers since the last CLUSTER or RESET that a saved script must repeat.
func (c *replayChecker) savedAnswers() (list []string) {
	for _, a := range c.answers {
		if a.renews {
			list = nil
		} else if a.text != "" {
			list = append(list, a.text)
		}
	}
	return list
}

// describeAnswer returns a result as text, or "" if SAVE may omit or rewrite its statement. Any
// effect of such a statement shows in later answers and in the state.
func describeAnswer(r *session.Result) string {
	switch st := r.Stmt.(type) {
	case lang.Import, lang.Back:
		return ""
	case lang.Timeline:
		if st.File != "" {
			return ""
		}
	case lang.Diagram:
		if st.File != "" {
			return ""
		}
	}
	isRefused := r.Error != nil &&
		(r.Error.Code == errcode.Busy || strings.Contains(r.Error.Message, "is refused in a submission"))
	if isRefused || lang.RowOf(r.Stmt).Does.Has(trait.Unsaved|trait.ReplacesCluster) {
		return ""
	}
	return fmt.Sprintf("%s: %s => %s (%s at %v)", r.Session, r.Statement, r.Answer(), r.Txn, r.Time)
}

// inspections show the state of a cluster.
var inspections = []lang.Stmt{
	lang.Nodes{}, lang.Txns{}, lang.Locks{}, lang.Versions{}, lang.Ranges{}, lang.Replicas{},
	lang.Messages{}, lang.Prepared{}, lang.Sagas{}, lang.Whens{}, lang.AfterList{}, lang.Show{},
}

// describeState returns the state of a cluster and its sessions, with the sessions last.
func describeState(s *session.Sessions) string {
	var b strings.Builder
	cluster := s.Cluster()
	n := cluster.Counters()
	fmt.Fprintln(&b, "time", n.Now, "events", n.Events, "messages", n.Messages, "records", n.Records,
		"timestamp", cluster.LastTS(), "auto", cluster.Auto(), "paused", cluster.Paused())
	for _, st := range inspections {
		if r := s.Look(st); r.Rows != nil {
			for _, row := range r.Rows.Rows {
				b.WriteString(r.Statement)
				for _, cell := range row {
					b.WriteString(" " + cell.S + strings.Join(cell.L, ","))
					if cell.N != 0 || cell.B {
						fmt.Fprint(&b, cell.N, cell.B)
					}
				}
				b.WriteByte('\n')
			}
		}
	}
	for _, c := range s.Clients() {
		fmt.Fprintln(&b, sessionLine(c.Name), c.Current, c.Home, c.Txn, c.LastTxn, c.Failed,
			len(c.Waits))
	}
	return b.String()
}

// sessionLine returns the start of a session's line in describeState.
func sessionLine(name string) string { return "session " + name + ":" }

// describeDifference describes the first line in which two texts differ.
func describeDifference(got, want string) string {
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	i := 0
	for i < min(len(g), len(w))-1 && g[i] == w[i] {
		i++
	}
	return fmt.Sprintf("%q instead of %q", g[i], w[i])
}
