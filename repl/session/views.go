package session

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/inspect"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
)

// ClientView is a snapshot of a session.
type ClientView struct {
	Name    string
	Current bool
	Home    string // the node set by USE ... ON, or ""
	Txn     string // the open transaction, such as "T4", or ""
	LastTxn uint64 // its latest transaction, open or not; 0 if none
	Failed  bool   // the open transaction has failed
	Last    *Result
	Waits   []WaitView
}

// WaitView describes a blocked statement.
type WaitView struct {
	Statement string // canonical text
	Txn       string
	For       result.WaitsFor
}

// Clients returns the sessions, in order of creation.
func (s *Sessions) Clients() []ClientView {
	views := make([]ClientView, len(s.clients.all))
	for i, c := range s.clients.all {
		v := ClientView{
			Name: c.Name, Current: c == s.clients.current, Home: c.Home, Txn: c.TxnName(),
			LastTxn: c.LastTxn,
			Failed:  c.conn.HasFailed(), Last: c.shareLast(),
		}
		for _, w := range c.waits {
			v.Waits = append(v.Waits, WaitView{w.result.Statement, w.result.Txn, *w.waitsFor()})
		}
		views[i] = v
	}
	return views
}

// TxnOf returns the ID of a session's open transaction, or of the one its statement is blocked in,
// or 0.
func (s *Sessions) TxnOf(name string) uint64 {
	c := s.clients.find(name)
	if c == nil {
		return 0
	}
	if c.Txn != nil {
		return c.Txn.ID()
	}
	if w := c.waiting(); w != nil && w.ticket.Txn() != nil {
		return w.ticket.Txn().ID()
	}
	return 0
}

// Stepping reports whether some statement, or the next step of a PLAY, waits only for STEP or RUN,
// because of AUTO OFF or a breakpoint.
func (s *Sessions) Stepping() bool { return s.clients.hasPaused() || player{sess: s}.hasNext() }

// hasPaused reports whether some statement waits only for STEP or RUN.
func (cs *clientSet) hasPaused() bool {
	for _, c := range cs.all {
		for _, w := range c.waits {
			if stmt.IsPaused(*w.waitsFor()) {
				return true
			}
		}
	}
	return false
}

// Setting returns the value of a setting, in the form that SHOW prints.
func (s *Sessions) Setting(name string) string { return s.settings.Value(name) }

// Seed returns the seed of the current cluster.
func (s *Sessions) Seed() uint64 { return s.origin.Topology.Seed }

// Standing is the status that the prompt shows.
type Standing struct {
	Session string
	Txn     string // the open transaction, or ""
	Written bool   // the transaction has buffered a write
	Failed  bool   // the transaction has failed
	Waits   bool   // the session has a blocked statement
	Up, All int    // numbers of nodes
}

// Standing returns the status of the current session.
func (s *Sessions) Standing() Standing { return s.standingOf(s.clients.current) }

// StandingOf returns the status of a session.
func (t Tooling) StandingOf(name string) Standing {
	return t.sessions.standingOf(t.sessions.clients.find(name))
}

func (s *Sessions) standingOf(c *client) Standing {
	st := Standing{
		Session: c.Name, Txn: c.TxnName(), Failed: c.conn.HasFailed(), Waits: len(c.waits) > 0,
		Up: len(s.store.LiveNodes()), All: len(s.store.NodeNames()),
	}
	st.Written = c.Txn != nil && c.Txn.HasWritten()
	return st
}

// Names returns the session names, in order of creation.
func (s *Sessions) Names() []string { return s.clients.names() }

func (cs *clientSet) names() []string {
	names := make([]string, len(cs.all))
	for i, c := range cs.all {
		names[i] = c.Name
	}
	return names
}

// describe lists the first few session names, for an error message.
func (cs *clientSet) describe() string {
	const most = 8
	names := cs.names()
	if len(names) > most {
		names = append(names[:most:most], "...")
	}
	return strings.Join(names, ", ")
}

// NodeNames returns all nodes, in order.
func (s *Sessions) NodeNames() []string { return s.store.NodeNames() }

// LiveNodes returns the nodes that are up, in order.
func (s *Sessions) LiveNodes() []string { return s.store.LiveNodes() }

// Keys returns the first n existing keys that start with prefix, in order.
func (s *Sessions) Keys(prefix string, n int) []string {
	return s.records().Keys(prefix, n)
}

// Owner returns the name of the session that began a transaction, or "".
func (s *Sessions) Owner(txn uint64) string {
	if name := s.owners.of(txn); name != "" {
		return name
	}
	for _, c := range s.clients.all {
		if c.Txn != nil && c.Txn.ID() == txn {
			return c.Name
		}
	}
	for _, w := range s.waiting { // a retry of an autocommit statement, not yet in owners
		if t := w.ticket.Txn(); t != nil && t.ID() == txn {
			return w.client.Name
		}
	}
	return ""
}

// DeadNodes returns the nodes that are not up, in order.
func (s *Sessions) DeadNodes() []string { return inspect.DeadNodes(s.store) }

// AssignsTxnDefaults reports whether a SET assigns the commit protocol, the isolation level or the mode.
func AssignsTxnDefaults(st lang.Set) bool { return len(settings.TxnDefaultsAssignedBy(st)) > 0 }
