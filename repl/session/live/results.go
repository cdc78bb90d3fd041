package live

import "conclave/repl/session"

// ResultSource is a further method of a server's Cluster. The methods of Cluster itself are released.
type ResultSource interface {
	// ObserveResults makes the server call observe with each final result, also after a RESET. It needs the lock.
	ObserveResults(observe Observer)
}

// An Observer receives a result that sess has produced, while the server holds the lock. If mayKeep is set, the
// result is small and does not change, so the observer may postpone its formatting.
type Observer func(sess *session.Sessions, r *session.Result, mayKeep bool)
