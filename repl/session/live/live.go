// Package live is the interface between `conclave serve` and the dashboard, neither of which
// imports the other.
package live

import (
	"os"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/traffic"
)

// Server is a running server, as the dashboard sees it.
type Server struct {
	Cluster
	URL     string
	Stdin   *os.File
	Signals <-chan os.Signal // the dashboard quits at the first one

	access Access
}

// Access says how clients get into a server.
type Access struct {
	HasPassword bool
	// Invite looks at the machine's network interfaces. It returns the server's URL, and the lines that say how to
	// open a terminal.
	Invite func() (url string, lines []string)
}

// SetAccess sets how clients get into s.
func SetAccess(s *Server, access Access) { s.access = access }

// HasPassword reports whether the clients of s need a password.
func HasPassword(s *Server) bool { return s.access.HasPassword }

// Invite updates s.URL, and returns the lines that say how to open a terminal on s now.
func Invite(s *Server) (lines []string) {
	if s.access.Invite != nil {
		s.URL, lines = s.access.Invite()
	}
	return lines
}

// Cluster is a cluster that connections use concurrently.
type Cluster interface {
	// Lock takes the mutex that the connections use, and returns the cluster's sessions. They are
	// valid only until Unlock, because RESET replaces them. The other methods need the lock,
	// except Reset.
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
	// ObserveResults makes the server call observe with each final result, also after a RESET.
	ObserveResults(observe Observer)
	// KillTerminal ends a terminal, and returns a sentence that says so.
	KillTerminal(name string) (told string, err error)
	// Reset replaces the cluster. It must be called without the lock.
	Reset() error
}

// Connection is a session of a client's connection. A PostgreSQL client that sends both SQL and conclave's own
// statements has two.
type Connection struct {
	Session string
	// Query is its latest SQL statement. It is "" if the session itself knows its latest statement.
	Query string
	// Alias is what the dashboard calls the session, or "" if it uses the session's name.
	Alias string
	// IsTerminal means that the client is `conclave connect`.
	IsTerminal bool
}

// An Observer receives a result that sess has produced, while the server holds the lock. If mayKeep is set, the
// result is small and does not change, so the observer may postpone its formatting.
type Observer func(sess *session.Sessions, r *session.Result, mayKeep bool)
