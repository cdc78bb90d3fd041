package compare

import (
	"slices"
	"strings"

	"conclave/internal/protocol/timestamp"
	"conclave/repl/internal/extension"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// Script is the script to compare.
type Script = session.Script

// withDefaults returns names, or the default configurations if it is empty.
func withDefaults(names []string) []string {
	if len(names) == 0 {
		return lang.UnderNames()[:extension.NumDefaultConfigs]
	}
	return names
}

// setsOffset reports whether st skews a clock. The defaults of such a script are the timestamp
// sources.
func setsOffset(st lang.Statement) bool {
	clock, is := st.Node.(lang.Clock)
	return is && clock.HasOffset
}

// Scripts runs a script under each named configuration. It returns a table with one row for each,
// and notes on the differences, one paragraph per line. It ends early once stop returns true; stop
// is also called from another goroutine.
func Scripts(
	script Script, names []string, config session.Config, stop func() bool,
) (*result.Table, string) {
	// The suffix ":n" marks a numeric column.
	t := result.NewTable("protocol", "committed:n", "aborted:n", "unknown:n", "blocked:n",
		"waits:n", "waited", "messages:n", "forced:n", "syncs:n", "check")
	var notes []string
	var runs []*run
	if len(names) == 0 && slices.ContainsFunc(script.Stmts, setsOffset) {
		names = timestamp.Names()
	}
	for _, name := range withDefaults(names) {
		r := runScript(name, script, config, stop)
		if r.excluded != "" {
			t.Add(name)
			notes = append(notes, "The script does not run under "+name+": "+r.excluded)
			continue
		}
		t.Add(name, r.committed, r.aborted, r.unknown, r.blocked, r.waits(), r.waited.String(),
			r.messages, r.forced, r.syncs, r.checkColumn())
		notes = append(append(notes, r.loads...), r.describeUnfired(), r.describePartialCommits())
		if len(runs) > 0 {
			notes = append(notes, r.describeDiff(runs, script.File))
		}
		runs = append(runs, r)
	}
	notes = append(notes, describeLostWrites(runs), describeCosts(runs))
	// The waits of a LOAD's clients are not counted; they show in the latencies of its note.
	if slices.ContainsFunc(runs, func(r *run) bool { return len(r.loads) > 0 }) {
		dropColumn(t, "waits")
	}
	return t, strings.Join(slices.DeleteFunc(notes, func(s string) bool { return s == "" }), "\n")
}

// dropColumn removes the named column, which must exist, from t.
func dropColumn(t *result.Table, name string) {
	i := slices.IndexFunc(t.Columns, func(c result.Column) bool { return c.Name == name })
	t.Columns = slices.Delete(t.Columns, i, i+1)
	for n, row := range t.Rows {
		t.Rows[n] = slices.Delete(row, i, i+1)
	}
}
