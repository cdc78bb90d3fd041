package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/search"
	"conclave/internal/server/fault"
	"conclave/internal/server/statement"
	"conclave/sql/types"
	"conclave/util/draw/timeline"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

const (
	// maxEvents is the length from which a timeline leaves out the statements that do not matter.
	maxEvents = 10
	// maxStretch is the number of rows that a timeline keeps of one command's consecutive statements.
	maxStretch = 16
	// maxShownValues is the number of values that are shown of a result's row.
	maxShownValues = 6
	// maxQueryWidth is the width from which a query with a decisive result is cut.
	maxQueryWidth = 200
	// maxLiteralWidth is the width from which a string in a statement or a result is cut.
	maxLiteralWidth = 28
)

// timelineOf returns the picture of a run.
func timelineOf(commands []string, events []Event, d decisive, width int) *timeline.Timeline {
	t := new(timeline.Timeline)
	actors := make([]int, len(commands))
	for command, line := range commands {
		if slices.ContainsFunc(events, func(e Event) bool { return e.Request.Command == command }) {
			actors[command] = len(t.Actors)
			t.Actors = append(t.Actors, search.Name(command)+": "+line)
		}
	}
	for i := range t.Actors { // a long command must not widen its column
		t.Actors[i] = cutMiddle(oneLine(t.Actors[i]), width/len(t.Actors)-5)
	}
	omitted := 0
	for i, e := range events {
		actor := actors[e.Request.Command]
		if len(events) <= maxEvents || matters(e, events) {
			t.Rows = append(t.Rows, rowsOf(t, e, actor, d)...)
			continue
		}
		omitted++
		if i+1 == len(events) || events[i+1].Request.Command != e.Request.Command ||
			matters(events[i+1], events) {
			t.Rows, omitted = append(t.Rows, omission(actor, omitted, "unrelated statement")), 0
		}
	}
	t.Rows = shortenStretches(t.Rows)
	return t
}

// cutMiddle shortens a command. Commands usually differ at their ends.
func cutMiddle(text string, width int) string {
	if phrase.Width(text) <= width {
		return text
	}
	return phrase.Head(text, width/3) + "…" + strings.TrimPrefix(phrase.Tail(text, width-width/3-1), "…")
}

func omission(actor, count int, noun string) timeline.Row {
	return timeline.Row{Actor: actor, Text: "(" + phrase.Count(count, noun) + ")"}
}

// matters reports whether an event controls a transaction, fails, waits or conflicts with another
// command. If a command runs alone, its writes matter too.
func matters(e Event, all []Event) bool {
	r := e.Request
	controlsTxn := r.Before != nil || len(r.Statements) != 1 || r.Statements[0].EndsTxn()
	if controlsTxn || e.Kind != Runs || r.Err != nil {
		return true
	}
	isOther := func(other Event) bool { return other.Request.Command != r.Command }
	if !slices.ContainsFunc(all, isOther) {
		return e.Request.Footprint.HasWrites()
	}
	return r.Statements[0].Changed() > 0 || slices.ContainsFunc(all, func(other Event) bool {
		return isOther(other) && other.Request.Footprint.Conflicts(e.Request.Footprint)
	})
}

// shortenStretches drops the middle of each long stretch of one actor's successful statements.
func shortenStretches(rows []timeline.Row) (kept []timeline.Row) {
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Actor == rows[0].Actor && rows[n].Kind == timeline.Statement {
			n++
		}
		kept, rows = append(kept, rows[:n]...), rows[n:]
		if start, omitted := len(kept)-n+maxStretch/2, n-maxStretch+1; n > maxStretch {
			kept = slices.Replace(kept, start, start+omitted, omission(kept[start].Actor, omitted, "more statement"))
		}
	}
	return kept
}

func rowsOf(t *timeline.Timeline, e Event, actor int, d decisive) (rows []timeline.Row) {
	statements := e.statements()
	for i, st := range statements {
		row := timeline.Row{Actor: actor, Kind: kindOf(st), Text: displaySQL(st, d), Result: resultText(st, d)}
		isLast := i == len(statements)-1 || st.Err != nil
		if e.Request.RunsTriggers() {
			row.Text = "(runs deferred triggers)"
		} else if e.Request.IsImplicitCommit() {
			row.Text = "(commits)"
		}
		switch {
		case e.Kind == Resumes && !isLast:
			continue
		case e.Kind == Resumes:
			row.Text = ""
			row.Result = cmp.Or(row.Result, "ok")
		case e.Kind == Waits && isLast:
			row.Kind, row.Result = timeline.Wait, "waits for "+cmp.Or(names(e.Blockers), "a lock")
		}
		if d.isShownIn(st) {
			if st.Kind == statement.Query {
				row.Text = cutMiddle(row.Text, maxQueryWidth)
			}
			timeline.KeepWhole(t, row)
		}
		rows = append(rows, row)
		if isLast {
			break
		}
	}
	if e.Fault != "" {
		text := "fault " + e.Fault + ": " + faultText(e.Fault)
		rows = append(rows, timeline.Row{Kind: timeline.Remark, Text: text})
	}
	return rows
}

// statements returns those of an event's request, after the BEGIN that has come before them. A request
// without a statement commits a pipeline, or has waited to prepare one.
func (e Event) statements() []*gate.Statement {
	r := e.Request
	if len(r.Statements) > 0 {
		return slices.Concat(r.Before, r.Statements)
	}
	st := &gate.Statement{Err: r.Err}
	st.Text, st.Kind = "COMMIT", statement.Commit
	if r.Txn == 0 {
		st.Text, st.Kind = "(prepares a statement)", statement.Other
	}
	return []*gate.Statement{st}
}

func names(set search.Set) string {
	var all []string
	for command := range search.MaxCommands {
		if set.Has(command) {
			all = append(all, search.Name(command))
		}
	}
	return phrase.And(all)
}

func kindOf(st *gate.Statement) timeline.Kind {
	switch {
	case st.Err != nil && (st.EndsTxn() || st.Err.Code == fault.StateDisconnect):
		return timeline.Abort
	case st.Err != nil:
		return timeline.Failure
	case st.Kind == statement.Begin:
		return timeline.Begin
	case st.Kind == statement.Rollback, st.EndsTxn() && st.Tag == "ROLLBACK":
		return timeline.Abort
	case st.EndsTxn():
		return timeline.Commit
	}
	return timeline.Statement
}

func displaySQL(st *gate.Statement, d decisive) string {
	if st.Kind == statement.Begin || st.EndsTxn() {
		return strings.ToUpper(st.Text)
	}
	return d.shorten(st.SQL(displayValue))
}

// displayValue shows a parameter or a value. Drivers send numbers as text of no type.
func displayValue(v types.Value) string {
	if n, err := strconv.Atoi(v.S); v.Type == types.Text && err == nil && strconv.Itoa(n) == v.S {
		return v.S
	}
	return v.Literal()
}

var (
	// literalOrComma matches a string with its cast, or a comma with the space after it.
	literalOrComma = lazy.Regexp(`'((?:[^']|'')*)'(::\w+)?|, ?`)
	// generatedValue matches a timestamp with a fraction of a second, or a UUID. It captures the start.
	generatedValue = lazy.Regexp(
		`^(?:(\d{4}-\d\d-\d\d)[ T][\d:]{8}\.\d.*|([\da-f]{8})(?:-[\da-f]{4}){4}[\da-f]{8})$`)
)

// shortenLiterals cuts long strings, timestamps and UUIDs, unless they are decisive values. It lets a line
// break after each comma.
func (d decisive) shortenLiterals(text string) string {
	return literalOrComma().ReplaceAllStringFunc(text, func(match string) string {
		value := literalOrComma().FindStringSubmatch(match)[1]
		for _, values := range d {
			if match[0] != ',' && slices.Contains(values, value) {
				return "'" + abridge(value, maxDecisiveWidth, values...) + "'"
			}
		}
		switch start := generatedValue().FindStringSubmatch(value); {
		case match[0] == ',':
			return ", "
		case start != nil:
			return "'" + start[1] + start[2] + "…'"
		case phrase.Width(value) > maxLiteralWidth:
			return "'" + phrase.Cut(value, maxLiteralWidth-8) + "'"
		}
		return match
	})
}

func resultText(st *gate.Statement, d decisive) string {
	rows := st.Changed()
	switch {
	case st.Err != nil && st.Err.Code == fault.StateDisconnect:
		return st.Err.Message
	case st.Err != nil:
		return "ERROR " + st.Err.Code + ": " + st.Err.Message
	case st.Kind == statement.Commit && st.Tag == "ROLLBACK":
		return "rolled back"
	case st.RowCount == 0 && rows > 0 && st.Kind != statement.Procedure:
		return phrase.Count(rows, "row")
	case st.RowCount == 0 && strings.HasSuffix(st.Tag, " 0"):
		return "no rows"
	}
	var parts []string
	for _, row := range st.Rows {
		parts = append(parts, d.rowText(row, st.Columns()))
	}
	if st.RowCount > len(st.Rows) {
		return phrase.Count(st.RowCount, "row") + ": " + strings.Join(parts, ", ") + ", …"
	}
	return strings.Join(parts, ", ")
}

// faultText says what has become of the transaction that a fault has hit.
func faultText(kind string) string {
	switch {
	case strings.HasSuffix(kind, "-committed"):
		return "the transaction has committed"
	case strings.HasSuffix(kind, "-aborted"):
		return "the transaction has not committed"
	}
	return "the transaction is aborted"
}
