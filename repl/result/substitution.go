package result

import (
	"slices"
)

// SubstitutionNote is the note on a statement that asks for READ UNCOMMITTED.
const SubstitutionNote = "READ UNCOMMITTED runs as READ COMMITTED: no level here shows uncommitted data"

// HasSubstitution reports whether a result has the SubstitutionNote.
func HasSubstitution(r *Result) bool { return slices.Contains(r.Notes, SubstitutionNote) }
