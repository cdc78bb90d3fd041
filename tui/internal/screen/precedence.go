package screen

import (
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/schedule"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// The statement SCHEDULE analyses a textbook's schedule, such as r1(X) w2(X) c1. A verdict says
// whether a property, such as "recoverable", holds, and why. In the statement's result:
//
//	Precedence  is the precedence graph, which no other statement has
//	Rows        has a row for each verdict: the property, and then "yes" or "no"
//	GivenLocks  has the verdicts on the lock operations that the schedule contains, if it has any
//	TwoPhase    says whether two-phase locking could produce a schedule without lock operations
//	Session     is the label that the user has given to the schedule, as in "S1: SCHEDULE ..."

// isScheduleResult reports whether r is the result of SCHEDULE.
func isScheduleResult(r *result.Result) bool { return r.Precedence != nil }

// scheduleAnalysis returns what precedes the table of SCHEDULE: the verdicts on its own locks, its
// graph and its notes.
func scheduleAnalysis(r *result.Result, w int, st *style.Styles) (lines []displayLine) {
	for _, v := range r.GivenLocks {
		property := padRight(v.Property+" locks", propertyWidth)
		head := property + " " + padRight(v.Holds+" ", verdictWidth)
		// Only a violation needs an explanation.
		if v.Holds == "yes" {
			v.Reason = ""
		}
		lines = append(lines, hangingLines(head, v.Reason, style.Text, w)...)
	}
	lines = append(lines, precedenceLines(r.Precedence, w, st)...)
	for _, note := range remarksOn(r) {
		lines = append(lines, hangingLines("Note: ", note, style.Accent, w)...)
	}
	return lines
}

// hangingLines wraps text to the right of a head.
func hangingLines(head, text string, ink style.Ink, w int) []displayLine {
	const maxRows = 3
	indent := min(len(head), w/2)
	return newLines(spans{{head, ink}, {lang.Escape(text), ink}}.wrap(w, indent, maxRows))
}

// The widths of the columns, as in the table that the prompt prints for SCHEDULE.
const propertyWidth, verdictWidth = 22, 7

// precedenceLines returns the precedence graph of SCHEDULE, with its conclusion, as lines that
// scroll with the verdicts below them. It is drawn by the code of the wait-for graph, with the data
// items of a conflict as the label of its edge.
func precedenceLines(precedence *schedule.Graph, w int, st *style.Styles) (lines []displayLine) {
	const maxRows, maxConclusionRows = 14, 4
	maxBoxes := w / minBoxAndGap
	g := asWaitGraph(precedence, maxBoxes)
	// A lone transaction needs no graph, and counts as shown.
	shown := min(len(g.Txns), 1)
	if l := fitGraph(g, nil, w, maxRows); l != nil {
		shown = len(l.boxes)
		// Only lines can scroll, so the graph is drawn on its own canvas and read back.
		c := canvas.New(w, l.height())
		l.draw(c.All())
		for y := range c.H {
			var line spans
			for _, run := range c.Runs(y, st) {
				line = append(line, span{run.Text, run.Ink})
			}
			lines = append(lines, newLine(line...))
		}
	}
	label := "Precedence graph: "
	if shown < len(precedence.Txns) {
		label = "Precedence graph (too large to draw whole; its edges are listed below): "
	}
	ink := style.Good
	if hasCycle := g.CycleLen > 0; hasCycle {
		ink = style.Bad
	}
	conclusion := spans{{label, style.Dim}}
	// The conclusion lists serial orders, each of which stays on one line.
	for order := range strings.SplitAfterSeq(precedence.Conclusion, ", ") {
		conclusion = append(conclusion, span{order, ink})
	}
	return append(lines, newLines(conclusion.wrap(w, 0, maxConclusionRows))...)
}

// dependsOnAssumedCommit reports whether the row of a verdict has a value in the column depends_on.
func dependsOnAssumedCommit(row []result.Cell) bool {
	const column = 3
	return len(row) > column && row[column].State == result.Present
}

// scheduleSummary returns the verdicts of several SCHEDULE statements side by side, or nil for
// other results:
//
//	                       S1      S2
//	recoverable            yes     no
//	S1, S2: a note that both have
func scheduleSummary(results []*result.Result, w int) []displayLine {
	isOther := func(r *result.Result) bool { return !isScheduleResult(r) }
	if len(results) < 2 || slices.ContainsFunc(results, isOther) {
		return nil
	}
	// Properties and notes are in the order of their first occurrence.
	var properties, notes []string
	// verdicts has the rest of each property's row, with a column for each schedule.
	verdicts := map[string]string{}
	// labels lists, for each note, the schedules that have it.
	labels := map[string][]string{}
	var footnote []string
	columnWidth := min(verdictWidth+1, (w-propertyWidth-1)/len(results))
	for i, r := range results {
		add := func(property, text string) {
			if verdicts[property] == "" {
				properties = append(properties, property)
			}
			// The row is padded, because earlier schedules may lack the property.
			verdicts[property] = padRight(verdicts[property], i*columnWidth) + text + " "
		}
		// The heading is the row without a property.
		add("", lang.Escape(r.Session))
		for _, v := range r.GivenLocks {
			add(v.Property+" locks", v.Holds)
		}
		for _, row := range r.Rows.Rows {
			property, holds := row[0].S, row[1].S
			if dependsOnAssumedCommit(row) {
				holds += "*"
				footnote = []string{"* depends on an assumed commit"}
			}
			add(property, holds)
		}
		if r.GivenLocks == nil {
			add(r.TwoPhase.Property, r.TwoPhase.Holds)
		}
		for _, note := range remarksOn(r) {
			if labels[note] == nil {
				notes = append(notes, note)
			}
			labels[note] = append(labels[note], lang.Escape(r.Session))
		}
	}
	var rows []string
	for _, property := range properties {
		rows = append(rows, padRight(property, propertyWidth)+" "+verdicts[property])
	}
	lines := textLines(append(rows, footnote...), w)
	for _, note := range notes {
		head := strings.Join(labels[note], ", ") + ": "
		lines = append(lines, hangingLines(head, note, style.Accent, w)...)
	}
	return lines
}

// asWaitGraph converts the first maxTxns transactions of a precedence graph.
func asWaitGraph(precedence *schedule.Graph, maxTxns int) *scene.WaitGraph {
	g := &scene.WaitGraph{CycleLen: precedence.CycleLen, IsPrecedence: true}
	node := func(txn int) scene.WaitNode {
		return scene.WaitNode{ID: uint64(txn), Name: play.Session(txn)}
	}
	txns := precedence.Txns[:min(len(precedence.Txns), maxTxns)]
	for _, txn := range txns {
		g.Txns = append(g.Txns, node(txn))
	}
	for _, e := range precedence.Edges {
		if slices.Contains(txns, e.From) && slices.Contains(txns, e.To) {
			items := lang.Escape(strings.Join(e.Items, ","))
			edge := scene.WaitEdge{From: node(e.From), To: node(e.To), Key: items}
			g.Waits = append(g.Waits, edge)
		}
	}
	return g
}
