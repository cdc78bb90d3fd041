package database

import (
	"cmp"
	"slices"
	"time"

	"conclave/repl/internal/sql/schema"
)

// View gives the system catalog the state of the server. Its methods do not take the mutex, so they
// may be called only from within a statement of the connection.
type View struct{ c *Conn }

// View returns the connection's view.
func (c *Conn) View() View { return View{c} }

// Tables returns the tables that the connection sees, by name.
func (v View) Tables() []*schema.Table { return v.c.db.sess.TablesOf(v.c.name) }

// Activity is the state of a connection.
type Activity struct {
	Identity
	InTxn, IsActive, IsBlocked bool
	Query                      string
}

// Activity returns the state of all connections, by ID.
func (v View) Activity() (all []Activity) {
	awaitsSync := v.c.db.sessionsAwaitingSync()
	for name, c := range v.c.db.conns {
		if name == c.name { // skip the entry for the connection's command session
			isBlocked := c.waiting && !awaitsSync[name]
			all = append(all, Activity{c.Identity, c.txn != nil, c.pending, isBlocked, c.query})
		}
	}
	slices.SortFunc(all, func(a, b Activity) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// PreparedTxn is a transaction that waits for COMMIT PREPARED or ROLLBACK PREPARED.
type PreparedTxn struct {
	ID         uint64
	GID, Owner string
	At         time.Time
}

// PreparedTxns returns the prepared transactions, oldest first.
func (v View) PreparedTxns() (all []PreparedTxn) {
	for _, p := range v.c.db.cluster().Prepared() {
		by := v.c.db.log.prepared[p.Name]
		all = append(all, PreparedTxn{p.Txn, p.Name, by.user, by.at})
	}
	return all
}
