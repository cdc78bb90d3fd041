package compare

import (
	"slices"
	"strings"

	"conclave/explain/txntrace"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// Scripts runs a script under each named configuration. It returns a table with one row for each,
// and notes, one paragraph per line: warnings, and then the differences. It ends early once stop
// returns true; stop is also called from another goroutine.
func Scripts(
	script session.Script, names []string, config session.Config, stop func() bool,
) (*result.Table, string) {
	// The suffix ":n" marks a numeric column.
	t := result.NewTable("protocol", "committed:n", "aborted:n", "unknown:n", "blocked:n",
		"waits:n", "waited", "messages:n", "forced:n", "syncs:n", "check")
	var all, runs []*run
	for _, name := range lang.CompareConfigs(names, script.Stmts) {
		r := runScript(name, script, config, stop)
		all = append(all, r)
		if r.excluded != "" {
			t.Add(name)
			continue
		}
		t.Add(append([]any{name}, r.cells()...)...)
		runs = append(runs, r)
	}
	// The waits of a LOAD's clients are not counted; they show in the latencies of its note.
	if slices.ContainsFunc(runs, func(r *run) bool { return len(r.loads) > 0 }) {
		dropColumn(t, "waits")
	}
	var notes []string
	handle := config.Tooling.HandleLimit
	if handle == nil {
		handle = func(limit verdict.Limit) { notes = append(notes, verdict.Line(limit)) }
	}
	// The statements of an interrupted run fail because of the interrupt.
	if !stop() {
		for _, limit := range append(replicaLimits(runs, config.Replicas), limitsOf(runs, script.File)...) {
			handle(limit)
		}
	}
	all = slices.DeleteFunc(all, func(r *run) bool { return r.excluded == "" && r.repeatsOneOf(runs) })
	return t, strings.Join(append(notes, describeRuns(all, script.File)...), "\n")
}

// cells returns the run's row, without its name.
func (r *run) cells() []any {
	return []any{r.committed, r.aborted, r.unknown, r.blocked, r.waits(), r.waited.String(),
		r.messages, r.forced, r.syncs, r.checkColumn()}
}

// describeRuns returns the notes on the runs of the named script.
func describeRuns(all []*run, file string) (notes []string) {
	var runs []*run
	for _, r := range all {
		if r.excluded != "" {
			notes = append(notes, "The script does not run under "+r.name+": "+r.excluded)
			continue
		}
		notes = append(append(notes, r.loads...), r.describeUnfired())
		for _, kind := range []txntrace.SplitKind{txntrace.PartialCommit, txntrace.LostCommit, txntrace.SplitDecision} {
			notes = append(notes, r.describeSplitCommits(kind))
		}
		if len(runs) > 0 {
			notes = append(notes, r.describeDiff(runs, file))
		}
		runs = append(runs, r)
	}
	notes = append(notes, describeOmissions(runs)...)
	notes = append(notes, describeEarlyAborts(runs), describeLostWrites(runs), describeCosts(runs))
	return slices.DeleteFunc(notes, func(s string) bool { return s == "" })
}

// dropColumn removes the named column, which must exist, from t.
func dropColumn(t *result.Table, name string) {
	i := slices.IndexFunc(t.Columns, func(c result.Column) bool { return c.Name == name })
	t.Columns = slices.Delete(t.Columns, i, i+1)
	for n, row := range t.Rows {
		t.Rows[n] = slices.Delete(row, i, i+1)
	}
}
