package command

import (
	"slices"
	"strings"

	"conclave/engine/tooling"
	"conclave/repl/diagram/txns"
	"conclave/repl/internal/handout"
	"conclave/repl/lang"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/draw/timeline"
)

// drawsTimelines reports whether to draw timelines. They are the default for a script that has a
// TIMELINE statement, and so is about concurrency.
func (d *diagramFlags) drawsTimelines(s handout.Script, format string) bool {
	hasTimeline := slices.ContainsFunc(s.Stmts, func(st lang.Statement) bool {
		_, is := st.Node.(lang.Timeline)
		return is
	})
	return d.timelines || hasTimeline && !d.messages && d.txn == 0 && format != "mmd"
}

// drawTimelines runs a script, and returns the timeline of each group of overlapping transactions
// in the format "txt", "svg" or formatLinear. The text is "" if there is no such group.
func drawTimelines(
	s handout.Script, config session.Config, format string,
) (text string, failures []session.Failure, err error) {
	var runner *scriptrun.Runner
	var all []*timeline.Timeline
	isDrawn := map[string]bool{}
	collect := func() {
		c := runner.Sessions.Cluster()
		names := runner.Sessions.Tooling().TxnNamer()
		for _, t := range txns.Read(c, c.Trace(0), c.History(), runner.Sessions.Owner, names).Overlapping() {
			if text := t.Text(80); !isDrawn[text] {
				isDrawn[text] = true
				all = append(all, t)
			}
		}
	}
	config.Trace = tooling.WholeTrace
	if runner, err = scriptrun.New(config, scriptrun.Hooks{Collect: collect}); err != nil {
		return "", nil, err
	}
	runner.Run(s.File, s.Stmts)
	failures = runner.End()
	if len(all) == 0 {
		return "", failures, nil
	}
	all[0].Notes = append(runner.Notes(), all[0].Notes...)
	if format == "svg" {
		return timeline.Sheet(s.Title, all), failures, nil
	}
	parts := []string{s.Title + "\n"}
	if format == formatLinear {
		for _, t := range all {
			parts = append(parts, timeline.Sentences(t))
		}
		return strings.Join(parts, "\n"), failures, nil
	}
	for _, t := range all {
		parts = append(parts, t.Text(80))
	}
	return strings.Join(parts, "\n"+strings.Repeat("─", 80)+"\n"), failures, nil
}
