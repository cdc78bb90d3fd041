package console

import (
	"errors"

	"conclave/internal/server/database"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/repl/session/traffic"
	"conclave/sql/sqlerr"
)

// Live returns a database, whose language must be from New, as the dashboard uses it.
func Live(db *database.DB) live.Cluster { return &liveCluster{db: db} }

// liveCluster implements live.Cluster.
type liveCluster struct {
	db      *database.DB
	console *console // valid between Lock and Unlock
}

func (l *liveCluster) Lock() *session.Sessions {
	l.console = l.db.LockForDashboard().(*console)
	return l.console.sessions
}

func (l *liveCluster) Unlock() { l.db.UnlockForDashboard() }

func (l *liveCluster) Deliver(r *session.Result) bool {
	l.console.route(r)
	if isOfConnection := l.console.byName[r.Session] != nil; isOfConnection {
		return true
	}
	l.console.list(r)
	if r.Stmt != nil && lang.RowOf(r.Stmt).Does.Has(lang.Transactional) {
		l.db.NoteUncountedTxn()
	}
	return false
}

func (l *liveCluster) KillTerminal(name string) (string, error) {
	st := lang.KillClient{Session: name}
	told, err := l.db.KillTerminal(name)
	l.list(resultOfKill(st, told, err))
	return told, dashboardError(err)
}

func (l *liveCluster) Reset() error {
	notes, err := l.db.Reset()
	if err != nil {
		return dashboardError(err)
	}
	l.Lock()
	defer l.Unlock()
	l.list(session.Result{Stmt: lang.Reset{}, Status: session.OK, Notes: notes})
	return nil
}

// list adds a statement that the server has run for the dashboard to the list of all results.
func (l *liveCluster) list(r session.Result) {
	r.Session = serverSession
	r.Statement = lang.CanonicalFor(r.Stmt, l.console.names())
	l.console.list(&r)
}

// dashboardError converts an error of the server, which may be nil.
func dashboardError(err *sqlerr.Error) error {
	if err == nil {
		return nil
	}
	return errors.New(sessionError(err).Message)
}

func (*liveCluster) Permit(st lang.Statement) error {
	if _, isTypo := st.Node.(lang.Invalid); isTypo {
		return nil // running it reports the syntax error
	}
	_, isReset := st.Node.(lang.Reset)
	_, err := needsAdmin(st.Node, st.Names())
	if schedulesKillOfTerminal(st.Node) {
		return dashboardError(err)
	}
	if (err != nil && !isReset) || st.Session != "" {
		return errors.New("the dashboard of a server only inspects, injects faults, controls time, ends terminals and resets")
	}
	return nil
}

func (l *liveCluster) Traffic() *traffic.Report { return l.db.Traffic() }

func (l *liveCluster) Connections() []live.Connection { return l.db.Connections() }
