package session

import (
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
)

// ResolvePath returns the path of the file that a statement of script calls name.
func ResolvePath(script, name string) string { return stmt.Path(Place{File: script}, name) }

// HasOutsideEffect reports whether st writes a file, or lets a later COMMIT call another process.
func HasOutsideEffect(st lang.Stmt) bool {
	return journal.TraitsOf(st).Has(journal.OutsideEffect)
}
