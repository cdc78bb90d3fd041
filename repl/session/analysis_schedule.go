package session

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/anomaly"
	"conclave/engine/view"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/schedule"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/inspect"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/osfile/userfile"
	"conclave/util/text/linear"
)

// schedule classifies a textbook schedule, and runs it on a scratch cluster.
func (an analyzer) schedule(call *stmt.Call, st lang.Schedule) *Error {
	steps := schedule.Of(st)
	warnOfItems(&call.Result, stepsOf(st.Steps))
	call.Note(steps.Assumptions()...)
	if st.File != "" {
		if err := an.drawSchedule(call, steps, st.File); err != nil {
			return err
		}
		call.Note("the precedence graph is in " + st.File)
	}
	scratch, err := New(Config{Trace: -1})
	if err != nil {
		return errs.From(err)
	}
	scratch.settings = an.settings
	scratch.settings.History, scratch.settings.Trace = settings.KeepAll, 0
	if err := scratch.startCluster(an.topology); err != nil {
		return errs.From(err)
	}
	verdicts := steps.Verdicts()
	tabulateVerdicts(call, verdicts, schedule.AssumedCommits(st))
	played := steps.Play(scheduleRunner{scratch}, describeConcurrencyControl(&an.settings))
	twoPhase := steps.TwoPhase()
	call.Result.TwoPhase = &twoPhase
	call.Result.Precedence = steps.Graph()
	call.Result.GivenLocks = steps.Locks()
	// The verdicts that have no row are explained first, right below the table.
	explained := slices.Concat(call.Result.GivenLocks, []schedule.Verdict{twoPhase}, verdicts)
	if n := len(call.Result.GivenLocks); n > 0 {
		for i := range n {
			explained[i].Property += " locks"
		}
		explained[n].Property += " with other locks"
	}
	result.SetPieces(&call.Result, slices.Concat(steps.Explain(explained), linear.Pieces{linear.Text("\n")}, played)...)
	return nil
}

// tabulateVerdicts adds a row for each verdict. Assumed commits get a column of their own, because
// scripts compare the values of the others.
func tabulateVerdicts(call *stmt.Call, verdicts []schedule.Verdict, assumed map[string]string) {
	columns := []string{"property", "holds", "because"}
	if len(assumed) > 0 {
		columns = append(columns, "depends_on")
	}
	t := call.Table(columns...)
	for _, v := range verdicts {
		row := []any{v.Property, v.Holds, v.Because, stmt.OrAbsent(assumed[v.Property])}
		t.Add(row[:len(columns)]...)
		if v.LinearBecause != "" {
			result.SetCellWords(t, v.Because, v.LinearBecause)
		}
	}
}

// describeConcurrencyControl returns the settings that decide how a schedule runs, such as
// "snapshot, optimistic". A locking transaction reads no snapshot, whatever its isolation level is.
func describeConcurrencyControl(set *settings.Settings) string {
	text := fmt.Sprintf("%s, %s", set.Isolation, set.Mode)
	if string(set.Mode) == view.ModeLocking {
		text = "strict two-phase locking"
	}
	if policy := set.Engine().Deadlock; policy != engine.DetectDeadlocks {
		text += ", " + policy.String()
	}
	return text
}

func (an analyzer) drawSchedule(call *stmt.Call, steps *schedule.Schedule, file string) *Error {
	picture, fits := steps.SVG()
	switch ext := filepath.Ext(file); {
	case ext != "" && !strings.EqualFold(ext, ".svg"):
		return errs.New(errcode.IO, "cannot write %s: the graph must be .svg.", file)
	case !fits:
		return errs.New(errcode.Limit, "a picture shows at most %d transactions.", schedule.MostDrawn).
			Advise("Leave out TO.")
	}
	return an.config.writeFile(call, userfile.File{Path: file, Data: []byte(picture)})
}

// scheduleRunner adapts Sessions to schedule.Cluster. The engine numbers transactions in the order
// they begin, which may differ from the schedule's numbers, so each is reported by its session's
// name.
type scheduleRunner struct{ s *Sessions }

// Say runs a statement in a session, and returns its result and those of the statements it resumed.
func (sr scheduleRunner) Say(session string, st lang.Stmt) (answers []schedule.Answer) {
	sr.s.Stream(lang.Statement{Session: session, Node: st}, Place{File: "-"}, func(r *Result) {
		answers = append(answers, schedule.Answer{
			Session: r.Session, Text: sr.answer(r), Waits: r.Status == Waiting,
		})
	})
	return answers
}

func (sr scheduleRunner) answer(r *Result) string {
	switch {
	case r.Status == Waiting:
		return "waiting for " + sr.s.Owner(r.WaitsFor.Txn)
	case r.Error != nil && r.Error.Code == errcode.Conflict:
		return fmt.Sprintf("CONFLICT: %s has written %s since %s began", sr.s.Owner(r.Error.Other),
			r.Error.Key, r.Session)
	case r.Error != nil:
		return r.Error.Code
	case r.HasValue && r.Value.Null:
		return "NIL: the initial value"
	case r.HasValue:
		return r.Value.S
	case r.Outcome == stmt.RolledBack:
		return "rolled back"
	case r.Outcome != "":
		return r.Outcome
	}
	return "ok"
}

func (sr scheduleRunner) Check(st lang.Check) linear.Pieces {
	var found, foundInWords []string
	for _, a := range sr.s.cluster.Tooling().Search(LevelOf(st)).Anomalies {
		var arrows, edges []string
		for _, edge := range a.Edges {
			arrows = append(arrows, edge.Format(sr.s.Owner))
			edges = append(edges, linear.Edge(sr.s.Owner(edge.From), sr.s.Owner(edge.To), edge.Label))
		}
		if a.Raft != nil {
			arrows, edges = a.Cycle, a.Words
		} else if arrows == nil { // an anomaly of one transaction
			arrows = []string{sr.s.Owner(a.Txns[0])}
			edges = arrows
		}
		kind := cmp.Or(verdict.AnomalyName(&a), anomaly.Lookup(a.Name).Definition)
		head := fmt.Sprintf("%s (%s): ", a.Name, kind)
		found = append(found, head+strings.Join(arrows, ", "))
		foundInWords = append(foundInWords, head+strings.Join(edges, ", then "))
	}
	if found == nil {
		return linear.Pieces{linear.Text("no anomaly")}
	}
	return linear.Pieces{linear.Picture(strings.Join(found, "; "), strings.Join(foundInWords, "; "))}
}

// LevelOf returns the isolation level against which a CHECK statement checks the history.
func LevelOf(st lang.Check) engine.Level { return inspect.LevelOf(st) }

// stepsOf converts the steps of SCHEDULE to those of PLAY.
func stepsOf(actions []lang.Action) (steps []play.Step) {
	for _, a := range actions {
		steps = append(steps, play.Step{Kind: a.Kind, Txn: a.Txn, Item: a.Item})
	}
	return steps
}
