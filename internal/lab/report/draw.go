package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/internal/lab/check"
	"conclave/internal/lab/wire"
	"conclave/repl/diagram"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// maxRows is the number of rows of a diagram beyond which its middle is left out.
const maxRows = 150

// row is a row of a diagram whose position may still change. Column 0 is the client's, and column
// n+1 that of node n.
type row struct {
	diagram.Item
	body  string // of a message
	other *row   // see diagram.Item.Other
	print string // debug output, in full
}

// touches reports whether the row is an event on a column's lifeline.
func (r *row) touches(column int) bool {
	switch r.Kind {
	case diagram.Arrow, diagram.Refused:
		return column == r.From || column == r.To
	case diagram.Arrives:
		return column == r.To
	}
	return column == r.From
}

// drawing turns a run into rows.
type drawing struct {
	stage    check.Stage
	rows     []*row
	inFlight []*row // the rows in which they were sent
	isDown   [5]bool
}

func draw(stage check.Stage, run []check.Step) *drawing {
	d := &drawing{stage: stage}
	for _, s := range run {
		d.addEvent(s)
		column := s.Node + 1
		for _, line := range s.Prints {
			line = clean(line)
			d.mark(diagram.Note, column, diagram.Dim, d.stage.Nodes()[s.Node]+" » "+line).print = line
		}
		for _, e := range s.Effects {
			d.addEffect(column, e)
		}
		hasInput := s.Event == check.Work || s.Event == check.Request || s.Event == check.Deliver
		if s.Fails {
			d.mark(diagram.Note, column, diagram.Bad, "step fails")
		} else if s.IsNoOp && hasInput {
			d.mark(diagram.Note, column, diagram.Dim, "state unchanged")
		}
		if s.Crashes {
			text := "crashes"
			if len(s.Aborts) > 0 {
				text = withTxn(d.stage, "crashes, and loses the work", strings.Join(s.Aborts, ", "))
			}
			d.mark(diagram.Crash, column, diagram.Bad, text)
			d.isDown[column] = true
		}
	}
	d.rows = fold(d.rows)
	if extra := len(d.rows) - maxRows; extra > 1 {
		gap := &row{Kind: diagram.Across, Labels: []string{fmt.Sprintf("%d rows are left out", extra)}}
		d.rows = slices.Replace(d.rows, maxRows*2/3, maxRows*2/3+extra, gap)
	}
	return d
}

func (d *drawing) add(kind diagram.Kind, from, to int, tone diagram.Tone, label string) *row {
	r := &row{Kind: kind, From: from, To: to, Tone: tone, Labels: []string{label}}
	d.rows = append(d.rows, r)
	return r
}

func (d *drawing) mark(kind diagram.Kind, column int, tone diagram.Tone, label string) *row {
	return d.add(kind, column, column, tone, label)
}

// withTxn adds the name of a transaction to a label, if the stage has several.
func withTxn(stage check.Stage, label, txn string) string {
	if stage.Txns == 1 || txn == "" {
		return label
	}
	return label + " " + phrase.Cut(clean(txn), 8)
}

// labelOf returns the label of a body or a record: its type, or else its JSON.
func labelOf(stage check.Stage, value string) string {
	label := cmp.Or(strings.ToUpper(wire.Field(value, "type")), value)
	return withTxn(stage, phrase.Cut(clean(label), 30), wire.Field(value, "txn"))
}

// clean makes a program's text safe for a terminal.
func clean(text string) string { return kvtext.Escape(strings.ReplaceAll(text, "\t", "    ")) }

func (d *drawing) addEvent(s check.Step) {
	column := s.Node + 1
	switch s.Event {
	case check.Restart:
		d.mark(diagram.Recovery, column, diagram.Plain, "restarts with "+phrase.Count(s.Records, "record"))
		d.isDown[column] = false
	case check.Work:
		text, tone := withTxn(d.stage, "work", s.Txn)+": ok", diagram.Dim
		if !s.OK {
			text, tone = withTxn(d.stage, "work", s.Txn)+": not ok", diagram.Bad
		}
		d.mark(diagram.Note, column, tone, text)
	case check.Request:
		d.add(diagram.Arrow, 0, column, diagram.Plain, withTxn(d.stage, "request", s.Txn))
	case check.Timeout:
		text := "timeout"
		if s.IsEarly {
			text = "early timeout"
		}
		d.mark(diagram.Note, column, diagram.Doubt, text)
	case check.DelayNode:
		d.mark(diagram.Across, 0, diagram.Doubt, "all messages from and to "+d.stage.Nodes()[s.Node]+" are delayed")
	case check.DelayRequest:
		d.mark(diagram.Across, 0, diagram.Doubt, "the request is delayed")
	case check.EndDelay:
		d.mark(diagram.Across, 0, diagram.Plain, "the delay ends")
	case check.Deliver, check.Lose:
		i := slices.IndexFunc(d.inFlight, func(r *row) bool {
			return r.From == s.From+1 && r.To == column && r.body == s.Body
		})
		sent := d.inFlight[i]
		if !s.IsDuplicated {
			d.inFlight = slices.Delete(d.inFlight, i, i+1)
		}
		if s.Event == check.Deliver {
			d.deliver(sent)
		} else {
			d.lose(sent)
		}
	}
}

// isIdleAfter reports whether nothing has happened on a column since a row.
func (d *drawing) isIdleAfter(r *row, column int) bool {
	later := d.rows[slices.Index(d.rows, r)+1:]
	return !slices.ContainsFunc(later, func(r *row) bool { return r.touches(column) })
}

// deliver draws the arrival of a message. The message takes one row if that keeps the order of the
// events on both lifelines, and otherwise two.
func (d *drawing) deliver(sent *row) {
	label := sent.Labels[0]
	switch {
	case sent.From == sent.To:
		d.mark(diagram.Note, sent.To, diagram.Plain, "receives "+label)
	case sent.Kind != diagram.InFlight:
		again := d.add(diagram.Arrives, sent.From, sent.To, diagram.Doubt, label+" again")
		again.Labels, again.other = append(again.Labels, label), sent
	case d.isIdleAfter(sent, sent.From):
		sent.Kind = diagram.Arrow
		d.rows = append(slices.DeleteFunc(d.rows, func(r *row) bool { return r == sent }), sent)
	case d.isIdleAfter(sent, sent.To):
		sent.Kind = diagram.Arrow
	default:
		sent.Kind, sent.other = diagram.Leaves, d.add(diagram.Arrives, sent.From, sent.To, sent.Tone, label)
		sent.other.other = sent
	}
}

// lose draws the loss of a message. One that is lost because its receiver has crashed since it was
// sent is no fault, so it is lost below the crash.
func (d *drawing) lose(sent *row) {
	isOnItsWay, text := sent.Kind == diagram.InFlight, sent.Labels[0]+" lost"
	switch {
	case isOnItsWay && !d.isDown[sent.To]:
		sent.Kind, sent.Tone = diagram.Lost, diagram.Bad
	case isOnItsWay && d.isIdleAfter(sent, sent.To):
		sent.Kind, sent.Tone = diagram.Refused, diagram.Bad
	case isOnItsWay:
		sent.Kind, sent.other = diagram.Leaves, d.mark(diagram.RecordLost, sent.To, diagram.Bad, text+": node down")
	default: // a duplicate, or a message of a node to itself
		d.mark(diagram.RecordLost, sent.To, diagram.Bad, text)
	}
}

func (d *drawing) addEffect(column int, e wire.Effect) {
	switch e.Kind {
	case wire.Log:
		d.mark(diagram.Synced, column, diagram.Plain, labelOf(d.stage, e.Value))
	case wire.Send:
		kind, to := diagram.InFlight, slices.Index(d.stage.Nodes(), e.To)+1
		if to == column {
			kind = diagram.SelfMessage
		}
		sent := d.add(kind, column, to, diagram.Plain, labelOf(d.stage, e.Value))
		sent.body, d.inFlight = e.Value, append(d.inFlight, sent)
	case wire.Decide:
		verb, outcome, tone := "commits", "committed", diagram.Good
		if e.Value == "abort" {
			verb, outcome, tone = "aborts", "aborted", diagram.Bad
		}
		if column == 1 {
			d.add(diagram.Arrow, column, 0, tone, withTxn(d.stage, outcome, e.Txn))
		} else {
			d.mark(diagram.Note, column, tone, withTxn(d.stage, verb, e.Txn))
		}
	}
}

// diagram returns the rows as a diagram about a transaction.
func (d *drawing) diagram(txn string) *diagram.Diagram {
	nodes := d.stage.Nodes()
	out := &diagram.Diagram{Coordinator: nodes[0], Participants: nodes[1:]}
	out.Txn, _ = phrase.ParseTxn(cmp.Or(txn, "T1"))
	for _, name := range append([]string{diagram.Client}, nodes...) {
		out.Columns = append(out.Columns, diagram.Column{Name: name})
	}
	lives := make([]diagram.Life, len(out.Columns))
	for i, r := range d.rows {
		item := r.Item
		if item.Other = slices.Index(d.rows, r.other); r.other != nil && item.Other < 0 {
			item.Other = i // the other row is left out
		}
		switch item.Kind {
		case diagram.Crash:
			lives[item.From] = diagram.Down
		case diagram.Recovery:
			lives[item.From] = diagram.Up
		}
		out.Rows = append(out.Rows, diagram.Row{Items: []diagram.Item{item}, Lives: slices.Clone(lives)})
	}
	return out
}

// lines returns the diagram as text, with its legend. Debug output that is too long for a label
// gets lines of its own.
func (d *drawing) lines() (lines []string) {
	const longestLabel = 30
	drawn, isDashed := d.diagram(""), false
	for _, r := range drawn.Rows {
		item := &r.Items[0]
		if item.Kind == diagram.InFlight {
			item.Kind = diagram.Leaves // which is the same, without a suffix that only sometimes fits
		}
		isDashed = isDashed || item.Kind == diagram.Leaves || item.Kind == diagram.Arrives
	}
	for _, line := range drawn.Lines(width) {
		if line.Row < 0 || phrase.Width(d.rows[line.Row].print) <= longestLabel {
			lines = append(lines, line.String())
			continue
		}
		r := d.rows[line.Row]
		lines = append(lines, split("   │ "+d.stage.Nodes()[r.From-1]+" » ", "   │      ", r.print)...)
	}
	var legend []string
	if slices.ContainsFunc(d.rows, func(r *row) bool { return r.Kind == diagram.Synced }) {
		legend = append(legend, "● log record")
	}
	if isDashed {
		legend = append(legend, "├╌ sent, and in flight", "╌▸ arrives")
	}
	if slices.ContainsFunc(d.rows, func(r *row) bool { return r.print != "" }) {
		legend = append(legend, "» your output")
	}
	return append(lines, phrase.Fill(legend, "   ", width)...)
}

// sentences returns the diagram as linear text.
func (d *drawing) sentences() []string {
	worded := d.diagram("")
	for i, r := range d.rows {
		if r.print != "" {
			worded.Rows[i].Items[0].Labels = []string{"your program prints " + r.print}
		}
	}
	// The first line is the title, which names only one transaction.
	return strings.Split(strings.TrimSpace(worded.Sentences()), "\n")[1:]
}
