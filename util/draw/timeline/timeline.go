// Package timeline draws concurrent work: a column for each actor, a row for each statement, and
// time running downward. It takes plain data, and renders it as text of a given width or as SVG.
//
//	  ann                     zoe
//	1 ┌ BEGIN
//	2 │                       ┌ BEGIN
//	3 ├ GET zoe → 50 ─rw─╮    │
//	4 │                  │╭rw─├ GET ann → 50
//	5 ├ PUT ann -30 ◂────┼╯   │
//	6 │                  ╰───▸├ PUT zoe -30
//	7 └ COMMIT                │
//	8                         └ COMMIT
//
// An actor's lifeline is solid inside a transaction, dotted while the actor waits, and absent
// otherwise. Edges, such as the dependencies of a cycle, run through the gutters between the columns
// and are listed below the picture. No meaning depends on colour.
//
// A statement that is too long for its column is wrapped, preferably before a SQL clause, and loses
// its middle if it is still too long. ShortenSQL removes what an ORM adds to a statement.
package timeline

import "conclave/util/draw/cells"

// Timeline is the data to draw. Its texts may contain anything: control characters are replaced.
type Timeline struct {
	Title  string   // the heading of the SVG; text output has none
	Actors []string // the column headings
	Rows   []Row    // in order of time; they are numbered from 1
	Edges  []Edge
	Notes  []string // paragraphs between the picture and the list of edges

	whole map[Row]bool // see KeepWhole
}

// KeepWhole makes a timeline show all lines of a row, however many those are.
func KeepWhole(t *Timeline, r Row) {
	if t.whole == nil {
		t.whole = map[Row]bool{}
	}
	t.whole[r] = true
}

// Row is one step of one actor.
type Row struct {
	Actor  int // an index into Actors; a Remark ignores it
	Kind   Kind
	Text   string // the statement; empty if the row only gives the result of one that waited
	Result string // what it returned, or what it waits for
}

// Kind says what a row does to its actor's lifeline.
type Kind uint8

// The kinds of row.
const (
	Statement Kind = iota // a statement that succeeded, in a transaction or outside one
	Begin                 // starts a transaction
	Wait                  // blocks the actor until its next row
	Commit                // ends the transaction
	Abort                 // ends the transaction without effect
	Failure               // an error or a fault that leaves the transaction open
	Remark                // an event of no actor, such as a crash; it spans all columns
)

// Edge is an arrow from one row to another.
type Edge struct {
	From, To int    // indexes into Rows
	Label    string // a few letters on the arrow, such as "rw"
	Text     string // its explanation below the picture
}

// tones returns the tones of a row's statement and of its result.
func (k Kind) tones() (text, result cells.Tone) {
	switch k {
	case Wait:
		return cells.Plain, cells.Doubt
	case Commit:
		return cells.Good, cells.Good
	case Abort, Failure:
		return cells.Bad, cells.Bad
	case Remark:
		return cells.Doubt, cells.Doubt
	}
	return cells.Plain, cells.Dim
}
