// Package transient tells the errors that EXPLORE and COMPARE are meant to provoke from those that
// point to a mistake in a script.
package transient

import "conclave/internal/engineapi/errcode"

// Is reports whether concurrency or a fault causes the errors with this code, and not the statement
// or its data.
func Is(code string) bool {
	switch code {
	case errcode.Conflict, errcode.Deadlock, errcode.Locked, errcode.Unavailable, errcode.OutcomeUnknown,
		errcode.TxnAborted:
		return true
	}
	return false
}
