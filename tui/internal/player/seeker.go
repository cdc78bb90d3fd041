package player

// Seeker has further methods of the driver's Player. They carry a position over from one version of a
// script to another.
type Seeker interface {
	// Outline returns an element for each statement of the script.
	Outline() []OutlineEntry
	// Position returns how far the script has run.
	Position() Position
	// SeekEvent runs the script event by event up to a position that is inside a statement.
	SeekEvent(Position)
	// IsOffScript reports whether the user has changed the run.
	IsOffScript() bool
	// HasScriptQuit reports whether a QUIT has run that the user has not typed.
	HasScriptQuit() bool
}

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
