package diagram

import (
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/explain/sequence"
	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// Client is the name of the first column.
const Client = sequence.Client

// Diagram is the sequence diagram of one transaction, or of one election (see OfRange).
// It is a snapshot and never changes.
type Diagram struct {
	Txn          uint64
	Coordinator  string   // empty if the trace does not show it
	Participants []string // the nodes that take part in its commit, in node order
	Columns      []Column
	Rows         []Row
	Notes        []string // sentences that say what is not drawn

	// chart is what the rows show. It is nil in a lab report, which has no trace and builds its own rows.
	chart *sequence.Chart
	// hasWholeKeys means that an item has a long key that is not fitted yet.
	hasWholeKeys bool
}

// fitted returns the diagram as it is rendered.
func (d *Diagram) fitted() *Diagram {
	if d.hasWholeKeys {
		return layOut(d.chart)
	}
	return d
}

// isOfTxn reports whether the diagram comes from a trace, and is not that of a Raft group.
func (d *Diagram) isOfTxn() bool { return d.chart != nil && d.chart.Summary == "" }

// Chart returns the chart that the rows show, with whole keys. It is nil in the diagram of a lab report.
func (d *Diagram) Chart() *sequence.Chart { return d.chart }

// items yields each item with the index of its row.
func (d *Diagram) items(yield func(row int, item *Item) bool) {
	for i, row := range d.Rows {
		for k := range row.Items {
			if !yield(i, &row.Items[k]) {
				return
			}
		}
	}
}

// Column is the lifeline of the client or of a node.
type Column struct {
	Name  string
	Start Life // state before the first row
}

// Life is the state of a lifeline.
type Life uint8

// The states of a lifeline.
const (
	Up      Life = iota
	InDoubt      // the participant is prepared and does not know the decision
	Down
)

// Row is one step of the diagram: an arrow, or marks on different columns.
type Row struct {
	Time  int64  // virtual nanoseconds
	Seq   uint64 // of the last trace event that the row shows
	Items []Item
	Lives []Life // the state of each column after the row
}

// Item is an arrow or a mark in a row.
type Item struct {
	Kind     Kind
	From, To int      // column indexes; a mark is on From
	Labels   []string // alternative labels, longest first; safe to print
	Tone     Tone
	Other    int // for Leaves, the row of first arrival; for Arrives, the row of sending; or -1

	// The remaining fields say what the labels describe, so that no code has to parse those.
	Subject sequence.Subject
	// Type is the kind of a message, the type of a record, or the crash point of a crash or of a
	// new backup coordinator (see package view).
	Type string
	// Status is the vote, outcome or state that a message reports.
	Status string
	// Cause is the sequence number of the request that a reply answers, or of the write of a record; or 0.
	Cause  uint64
	Effect sequence.Effect
	// Words replaces the label in linear text, unless it is "".
	Words string

	IsUnforced    bool // it is a synced record for which nothing has waited
	IsRepeatCount bool // it is an Across that counts repeated messages
	IsMajority    bool // it notes that a Raft entry is on a majority of the replicas
	HasLongKey    bool // some of its labels differ only in the width of their keys
}

// IsInquiry reports whether the item is a participant's request for the outcome.
func (i *Item) IsInquiry() bool {
	return i.Subject == sequence.SubjectInquiry || i.Subject == sequence.SubjectRecoveryInquiry
}

// Kind is the kind of an item.
type Kind uint8

// The kinds of arrows, followed by the kinds of marks.
const (
	Arrow       Kind = iota + 1 // a message that is sent and arrives in this row
	Leaves                      // a message is sent, and arrives in a later row
	Arrives                     // such a message arrives
	InFlight                    // a message in flight at the end of the trace, or when its receiver crashes
	Lost                        // a message that is lost
	Refused                     // a message that is refused because its receiver is down
	LocalResult                 // the client gets a result that no node sent

	SelfMessage // a node's message to itself
	Note        // a text note with no symbol
	Written     // a log record is written but not yet synced
	Synced      // a log record is synced
	RecordLost  // a log record or a message in flight was lost in a crash
	CommitPoint // the commit point
	Crash       // the node crashes
	Recovery    // the node restarts
	Blocked     // no reachable node knows the outcome
	Across      // spans all columns: a count of repeated messages, a partition or its end
)

// isArrow reports whether the item goes from one column to another.
func (k Kind) isArrow() bool { return k <= LocalResult }

// isSelfMessage reports whether the item is a message from a column to itself.
func (i *Item) isSelfMessage() bool {
	return i.Kind == SelfMessage || i.Kind.isArrow() && i.From == i.To
}

// fate returns the label suffix for a message that did not arrive, or "".
func (i *Item) fate() string {
	switch i.Kind {
	case Refused:
		if i.IsInquiry() { // its labels are questions
			return " node down"
		}
		return ", node down"
	case Lost:
		return ", lost"
	case InFlight:
		return ", in flight"
	}
	return ""
}

// Tone is the semantic colour of an item. Nothing but colour depends on it.
type Tone = cells.Tone

// The tones.
const (
	Plain = cells.Plain
	Dim   = cells.Dim
	Good  = cells.Good  // yes, committed
	Doubt = cells.Doubt // in doubt, waiting, blocked, unknown
	Bad   = cells.Bad   // no, aborted, lost, crashed
)

// notInTrace is the text for a transaction that has no events in the trace.
const notInTrace = "The trace has no events of this transaction."

// Of builds the diagram of transaction txn from a trace. nodes lists all node names in order; nodes
// that are not involved get no column. If the trace has no events of the transaction, the diagram
// has no rows.
func Of(trace []engine.TraceView, nodes []string, txn uint64) *Diagram {
	return OfNamed(trace, nodes, txn, phrase.Txn)
}

// OfNamed is like Of, but calls each transaction what name returns for its ID.
func OfNamed(trace []engine.TraceView, nodes []string, txn uint64, name func(txn uint64) string) *Diagram {
	return layOut(sequence.Of(trace, nodes, txn, name))
}

// OfRange builds the diagrams of a range's Raft group from a trace: one for each election, with the
// log changes that follow it. The events before the first election get a diagram only if they
// include a lost or rejected AppendEntries, or a snapshot. Heartbeats are not drawn.
func OfRange(trace []engine.TraceView, nodes []string, group string) (diagrams []*Diagram) {
	for _, chart := range sequence.OfRange(trace, nodes, group) {
		diagrams = append(diagrams, layOut(chart))
	}
	return diagrams
}

// OfElection builds the diagram of the steps that WHY tells of a range.
func OfElection(election *rafttrace.Election, g *view.Raft, nodes []string) *Diagram {
	return layOut(sequence.OfElection(election, g, nodes))
}

// layOut returns the diagram of a chart, with its long keys fitted.
func layOut(c *sequence.Chart) *Diagram {
	d := newDiagram(c.Fitted())
	d.chart = c
	return d
}

// OfChart returns the diagram of a chart. Its items have whole keys, which are fitted only once the diagram is
// rendered.
func OfChart(c *sequence.Chart) *Diagram {
	d := newDiagram(c)
	d.hasWholeKeys = len(c.LongKeys()) > 0
	return d
}

// newDiagram gives a chart its columns and rows.
func newDiagram(c *sequence.Chart) *Diagram {
	d := &Diagram{Txn: c.Txn, Coordinator: c.Coordinator, Participants: c.Participants, chart: c}
	for _, note := range c.Notes {
		d.Notes = append(d.Notes, note.Text)
	}
	if d.isOfTxn() && len(c.Events) > 0 {
		d.Columns = []Column{{Name: Client}}
	}
	for _, node := range c.Nodes {
		column := Column{Name: node}
		if c.IsDownAtStart[node] {
			column.Start = Down
		}
		d.Columns = append(d.Columns, column)
	}
	d.Rows = arrange(c, d.Columns)
	return d
}

// isClient reports whether a column is the client's. The diagram of a Raft group has none.
func (d *Diagram) isClient(column int) bool { return d.Columns[column].Name == Client }

// Empty reports whether the trace had no events of the transaction.
func (d *Diagram) Empty() bool { return len(d.Rows) == 0 }

// Title returns the transaction's name and the roles of its nodes, for example
// "T4   coordinator n3, participants n1 and n2".
func (d *Diagram) Title() string { return strings.TrimSpace(d.Name() + "   " + d.subtitle()) }

// Name returns the name of the transaction or of the Raft group, with which the title begins.
func (d *Diagram) Name() string {
	if d.chart != nil && d.chart.Name != "" {
		return d.chart.Name
	}
	return phrase.Txn(d.Txn)
}

// subtitle has the summary of a Raft group, or names the coordinator and the participants that are known.
func (d *Diagram) subtitle() string {
	if d.chart != nil && !d.isOfTxn() {
		return d.chart.Summary
	}
	var roles []string
	if d.Coordinator != "" {
		roles = append(roles, "coordinator "+d.Coordinator)
	}
	if n := len(d.Participants); n > 6 {
		roles = append(roles, phrase.Count(n, "participant"))
	} else if n > 0 {
		roles = append(roles, phrase.Form(n, "participant")+" "+phrase.And(d.Participants))
	}
	return strings.Join(roles, ", ")
}

// Render returns the diagram in the format "txt" (80 columns), "svg" or "mmd" (Mermaid).
func (d *Diagram) Render(format string) (text string, known bool) { return render(d, format) }

// drawing is a Diagram or a Handout.
type drawing interface {
	Text(width int) string
	SVG() string
	Mermaid() string
}

func render(d drawing, format string) (text string, known bool) {
	switch format {
	case "txt":
		return d.Text(80), true
	case "svg":
		return d.SVG(), true
	case "mmd":
		return d.Mermaid(), true
	}
	return "", false
}
