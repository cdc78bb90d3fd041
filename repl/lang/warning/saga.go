package warning

// ExpiredSaga warns that a SAGA without TIMEOUT, which may have been meant to resume a saga, has
// begun a new one.
func ExpiredSaga(name, timeout string) Warning {
	w := newf("EXPIRED_SAGA", "nothing is resumed: the earlier steps of %s are undone, and the new "+
		"saga has no deadline", name)
	return w.WithFix(&Fix{Statements: []string{"SAGA CANCEL", "SAGA " + name + " TIMEOUT " + timeout}, IsForTxn: true})
}

// CorrectedCancel is for a SAGA CANCEL of an expired saga whose saved result is CONFLICT.
func CorrectedCancel() Warning {
	return newf(codeSavedResult, "SAGA CANCEL failed with CONFLICT when this run was saved: this "+
		"version reports that the expired saga is undone")
}
