package errcode

// IsTransient reports whether concurrency or a fault causes the errors with this code, and
// not the statement or its data. EXPLORE and COMPARE are meant to provoke such errors, while the
// others point to a mistake in the script.
func IsTransient(code string) bool {
	switch code {
	case Conflict, Deadlock, Locked, Unavailable, OutcomeUnknown,
		TxnAborted:
		return true
	}
	return false
}
