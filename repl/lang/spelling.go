package lang

import "conclave/repl/lang/warning"

// Spelling is what warnings need to know of how a statement was written.
type Spelling struct {
	Typo *warning.Warning // or nil
	// Arithmetic has the unquoted values that compute with their key, or is nil. It is a pointer so that
	// statements are comparable.
	Arithmetic *[]warning.Assignment
	// NamesReadUncommitted means that the statement asks for that level, and gets READ COMMITTED.
	NamesReadUncommitted bool
	// HasLowerCaseOK means that an EXPECT has the keyword OK, not in capitals. It may be meant as a value.
	HasLowerCaseOK bool
	// IsFollowed means that a later statement of its line changes state, and so is the first that BACK undoes.
	IsFollowed bool
}
