// Package live is the interface between `conclave serve` and the dashboard, neither of which
// imports the other.
package live

import (
	"os"

	"conclave/internal/sessionapi/traffic"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// Server is a running server, as the dashboard sees it.
type Server struct {
	Cluster
	URL     string
	Stdin   *os.File
	Signals <-chan os.Signal // the dashboard quits at the first one
}

// Cluster is a cluster that connections use concurrently.
type Cluster interface {
	// Lock takes the mutex that the connections use, and returns the cluster's sessions. They are
	// valid only until Unlock, because RESET replaces them. All other methods need the lock.
	Lock() *session.Sessions
	Unlock()
	// Deliver passes a result to the connection whose session produced it, and reports whether
	// there is such a connection. A statement of the dashboard, such as STEP, can finish a
	// connection's blocked statement, so Deliver must be called for every result that the dashboard
	// receives.
	Deliver(*session.Result) bool
	// Permit returns why the dashboard may not run a statement, or nil.
	Permit(lang.Statement) error
	// Connections returns the connections, the most recently active first.
	Connections() []Connection
	// Traffic returns the recent rates, latencies and hottest keys.
	Traffic() *traffic.Report
}

// Connection is a session of a client's connection. A PostgreSQL client that sends both SQL and conclave's own
// statements has two.
type Connection struct {
	Session string
	// Alias, unless it is "", is what the dashboard calls the session.
	Alias string
	// Query is its latest SQL statement. It is "" if the session itself knows its latest statement.
	Query string
	// IsTerminal means that the client is `conclave connect`.
	IsTerminal bool
}
