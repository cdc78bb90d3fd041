package console

import (
	"errors"

	"conclave/internal/server/database"
	"conclave/internal/sessionapi/live"
	"conclave/internal/sessionapi/traffic"
	"conclave/repl/lang"
	"conclave/repl/session"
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
	isOfConnection := l.console.byName[r.Session] != nil
	if !isOfConnection {
		l.console.list(r)
	}
	return isOfConnection
}

func (*liveCluster) Permit(st lang.Statement) error {
	if _, isTypo := st.Node.(lang.Invalid); isTypo {
		return nil // running it reports the syntax error
	}
	if _, err := needsAdmin(st.Node); err != nil || st.Session != "" {
		return errors.New("the dashboard of a server only inspects, injects faults and controls time")
	}
	return nil
}

func (l *liveCluster) Traffic() *traffic.Report { return l.db.Traffic() }

func (l *liveCluster) Connections() []live.Connection { return l.db.Connections() }
