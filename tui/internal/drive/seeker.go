package drive

import (
	"strings"

	"conclave/repl/lang"
)

// This file carries a position over from one version of a script to another.

// OutlineEntry describes a statement of a script.
type OutlineEntry struct {
	Session  string
	Text     string // the canonical text
	Line     string // the line in which the statement starts, without its indentation
	Step     int    // counted from 1
	IsHidden bool
}

// Position is a place in a script.
type Position struct {
	// Stmt is the index of the statement that is running or has run last. It is -1 at the start.
	Stmt int
	// IsInside means that the statement runs event by event, and has recorded NumEvents in the trace.
	IsInside  bool
	NumEvents uint64
}

// Outline returns an element for each statement of the script.
func (p Player) Outline() []OutlineEntry {
	s := p.d.script
	outline := make([]OutlineEntry, len(s.stmts))
	for i, st := range s.stmts {
		outline[i] = OutlineEntry{
			Session:  st.Session,
			Text:     st.Canonical(),
			Line:     strings.TrimSpace(s.lines[st.Pos.Line-1]),
			Step:     s.stepNumber(i),
			IsHidden: s.isHidden(st),
		}
	}
	return outline
}

// Position returns how far the script has run.
func (p Player) Position() Position {
	d := p.d
	if !d.active.is(scriptStmt) {
		return Position{Stmt: d.nextStmt - 1}
	}
	return Position{Stmt: d.nextStmt, IsInside: true, NumEvents: d.nextSeq() - d.latestStmtStart}
}

// SeekEvent runs the script event by event up to a position that is inside a statement.
// If the statement has too few events, it stops after the statement.
func (p Player) SeekEvent(target Position) {
	for !p.d.interrupted.Load() {
		at := p.Position()
		hasEventsLeft := at.IsInside && at.Stmt == target.Stmt && at.NumEvents < target.NumEvents
		if hasArrived := at.Stmt >= target.Stmt && !hasEventsLeft; hasArrived || !p.d.Step() {
			return
		}
	}
}

// IsOffScript reports whether the user has changed the run.
func (p Player) IsOffScript() bool { return p.d.intervened }

// HasScriptQuit reports whether a QUIT has run that the user has not typed.
func (p Player) HasScriptQuit() bool {
	return p.d.sess.Quit() && !isA[lang.Quit](p.d.lastTyped.st.Node)
}
