package warning

// UndoPrefix begins a fix that undoes the mistaken statement.
const UndoPrefix = "BACK; "

// Fixer turns statements into the line that a fix consists of.
type Fixer struct {
	Session   string // in which the statements must run, or "" for the current session
	CanGoBack bool   // a BACK on the next line undoes exactly the mistaken statement
}

// Next returns the fix that runs statements. It returns "" if there are none.
func (f Fixer) Next(statements string) string {
	if f.Session == "" || statements == "" {
		return statements
	}
	return f.Session + ": " + statements
}

// Instead returns the fix that undoes the mistaken statement, and then runs statements. It returns ""
// if there are none, or if the mistake cannot be undone.
func (f Fixer) Instead(statements string) string {
	if !f.CanGoBack || statements == "" {
		return ""
	}
	return UndoPrefix + f.Next(statements)
}
