package warning

// This file has the warnings of a saved run that this version would run differently.

const (
	codeSavedRefusal = "SAVED_REFUSAL"
	codeSavedResult  = "SAVED_RESULT"
)

// SavedRefusal is for a statement that has failed only because its saved run did. hasWorked means
// that it has succeeded in a trial.
func SavedRefusal(hasWorked bool) Warning {
	// SAVE writes no semicolon before an expectation, and SQL needs one of the two.
	const advice = "to run it, replace its expectation with `;`"
	verb := "may"
	if hasWorked {
		verb = "would"
	}
	return newf(codeSavedRefusal,
		"this statement is refused as in the saved run, but it %s work in this version: %s", verb, advice)
}

// IsSavedRefusal reports whether w is a warning of SavedRefusal.
func IsSavedRefusal(w Warning) bool { return w.Code == codeSavedRefusal }

// GainedAnswer is for an inspection statement whose saved result is an error or UNKNOWN.
func GainedAnswer(statement, saved string) Warning {
	return newf(codeSavedResult,
		"%s had no answer when this run was saved (%s), and has one in this version", statement, saved)
}

// OtherTraceRows is for a TRACE of a full trace whose number of rows differs from the saved one.
func OtherTraceRows(statement, saved string) Warning {
	return newf(codeSavedResult,
		"%s had %s when this run was saved: this version keeps other events of a full trace",
		statement, saved)
}

// CorrectedOrder is for a PLAY whose saved order of steps was wrong.
func CorrectedOrder(saved string) Warning {
	return newf(codeSavedResult,
		"the order was %s when this run was saved: this version takes it from the trace", saved)
}
