package session

import (
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/sql/builtin"
	"conclave/internal/sql/conn"
	sqlexec "conclave/internal/sql/exec"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/sql"
)

// The server once ran its SQL through these. It has its own path now, in package conn.

// SetEnv gives a session its own dialect and SQL settings. It creates a missing session.
//
// Deprecated: use SET dialect.
func (s *Sessions) SetEnv(session string, env *builtin.Env) {
	c, _ := s.clients.resolve(session)
	c.conn.Env, c.hasOwnEnv = builtin.Env{}, env != nil
	if env != nil {
		c.conn.Env = *env
		c.conn.Env.IsClient = env.IsClient || env.Poll != nil // the released rule
	}
}

// StreamSQL is Stream for a prepared statement with its arguments. The rows are in Result.Typed
// instead of Result.Rows. BACK and SAVE do not replay the arguments.
//
// Deprecated: use Stream with PREPARE and EXECUTE.
func (s *Sessions) StreamSQL(session string, call *sqlexec.Call, emit func(*Result)) {
	c, _ := s.clients.resolve(session)
	st := lang.Statement{Session: session, Node: lang.SQLStatement(c.conn.AsExecute(call))}
	s.Stream(st, Place{File: "-"}, emit)
}

// isFromStreamSQL reports whether the query runs the unnamed statement, as only StreamSQL does.
func (q *query) isFromStreamSQL() bool { return q.utility != nil && conn.ExecutesUnnamed(q.utility) }

func setTyped(r *Result, answer sql.Answer) { r.Typed = &answer }

// DescribeSQL sets the types of the parameters and the result of p, without running it.
//
// Deprecated: only conclave itself needs it.
func (s *Sessions) DescribeSQL(session string, p *sqlexec.Prepared) *Error {
	c, _ := s.clients.resolve(session)
	job := sql.Job{Statement: p.Statement, Call: &sqlexec.Call{Prepared: p}, Catalog: s.catalog}
	c.openConn(s).Attach(&job)
	if err := sqlexec.Describe(job, nil); err != nil {
		return errs.From(err)
	}
	return nil
}

// ResumeSQL emits the results of the statements that have finished.
//
// Deprecated: a statement never pauses its computation.
func (s *Sessions) ResumeSQL(_ string, emit func(*Result)) {
	s.deliverResumed(emit)
}

// InterruptSQL fails the session's SQL statement with LOCKED if it waits for another transaction,
// as a lock timeout does. It emits the results of the statements that finish, and reports whether
// the session's is among them.
//
// Deprecated: use SET lock-timeout, or ROLLBACK.
func InterruptSQL(s *Sessions, session string, emit func(*Result)) bool {
	w := s.clients.find(session).waiting()
	if w == nil {
		return false
	}
	ch, isChain := w.ticket.(*chain)
	if !isChain {
		return false
	}
	if op, ok := ch.ticket.(clusterTicket); !ok || !enginehook.Engine.InterruptWait(op.Ticket) {
		return false
	}
	s.settle(ch)
	s.ResumeSQL(session, emit)
	return ch.Done()
}

// TablesOf returns the SQL tables visible to a session, sorted by name.
//
// Deprecated: use Tables.
func (s *Sessions) TablesOf(session string) []*sql.Table {
	c, _ := s.clients.resolve(session)
	return s.catalog.Tables(&c.conn.Txn)
}

// Remove forgets a session that has no transaction and is not waiting. The current session stays.
//
// Deprecated: only conclave itself needs it.
func (s *Sessions) Remove(name string) { hooks{}.RemoveSession(s, name) }
