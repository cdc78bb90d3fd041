package warning

// ExpiredSaga warns that a SAGA without TIMEOUT, which may have been meant to resume a saga, has
// begun a new one.
func ExpiredSaga(name, timeout string) Warning {
	w := newf("EXPIRED_SAGA", "nothing is resumed: the earlier steps of %s are undone, and the new "+
		"saga has no deadline", name)
	return w.WithFix(&Fix{Statements: []string{"SAGA CANCEL", "SAGA " + name + " TIMEOUT " + timeout}, IsForTxn: true})
}
