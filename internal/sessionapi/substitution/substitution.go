// Package substitution has the note on a statement that runs as another one. Views that omit the
// other notes of a script show this one, because they would otherwise present a statement that its author
// has not written.
package substitution

import (
	"slices"

	"conclave/repl/result"
)

// Note is the note on a statement that asks for READ UNCOMMITTED.
const Note = "READ UNCOMMITTED runs as READ COMMITTED: no level here shows uncommitted data"

// IsNoted reports whether a result has the Note.
func IsNoted(r *result.Result) bool { return slices.Contains(r.Notes, Note) }
