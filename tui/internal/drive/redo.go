package drive

import "conclave/repl/lang"

// Without a script, a step back undoes a typed statement, which nothing would run again. The driver
// therefore keeps the place that it has left, until it moves in any other way.

// typedStmt is the latest statement that the user has typed.
type typedStmt struct {
	st       lang.Statement
	line     string // the text of its line, or ""
	actionID int    // identifies it
}

func (t typedStmt) text() string {
	if isA[lang.Invalid](t.st.Node) && t.line != "" {
		return sanitize(t.line)
	}
	return statementText(t.st)
}

// redoStack holds the places that UndoStep has left.
type redoStack struct {
	steps []undoneStep // the latest is last
	// version is Driver.version after the latest UndoStep or RedoStep. With any other, steps is stale.
	version int
}

type undoneStep struct {
	place *Place
	text  string
}

// UndoStep undoes the latest typed statement of a run without a script, with all that has followed
// it. It returns that statement, or "" if it has done nothing.
func (p Player) UndoStep() (undone string, err error) {
	d := p.d
	if !p.CanRedo() {
		d.redo.steps = nil
	}
	here, typed := d.Place(), d.lastTyped
	if moved, err := d.BackBeat(); !moved || err != nil {
		return "", err
	}
	// A key can start a step too, as space does during an election.
	undone = "the last step"
	if d.lastTyped.actionID != typed.actionID {
		undone = typed.text()
	}
	d.redo = redoStack{append(d.redo.steps, undoneStep{here, undone}), d.version}
	return undone, nil
}

// CanRedo reports whether UndoStep has undone a statement, and the run has not moved since.
func (p Player) CanRedo() bool { return len(p.d.redo.steps) > 0 && p.d.redo.version == p.d.version }

// RedoStep restores what UndoStep has last undone. It returns that statement, or "" if there is none.
func (p Player) RedoStep() (restored string, err error) {
	d := p.d
	if !p.CanRedo() {
		return "", nil
	}
	last := len(d.redo.steps) - 1
	step := d.redo.steps[last]
	// The user may have switched the view since.
	step.place.selectedView = d.selectedView
	if err := d.Undo(step.place); err != nil {
		// An interrupted replay has returned to where it began.
		d.redo.version = d.version
		return "", err
	}
	d.redo = redoStack{d.redo.steps[:last], d.version}
	return step.text, nil
}
