package pgwire

import (
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
)

// PostgreSQL plans an outdated statement again at Bind, and conclave at Execute, which saves each
// statement a second acquisition of the database's mutex. But postgres.js prepares a statement again
// only if the error takes the place of BindComplete. So Execute withdraws that reply, as long as it
// is at the end of the output buffer.

// bindReplies delimits the latest BindComplete in the output buffer, together with the description of
// its portal. A flush resets it.
type bindReplies struct {
	portal      *conn.Portal
	start, end  int
	isDescribed bool
}

// endsWithBindOf reports whether the output buffer ends with the bindReplies of p.
func (c *connection) endsWithBindOf(p *conn.Portal) bool {
	return p != nil && c.lastBind.portal == p && c.lastBind.end == len(c.out)
}

// withdrawBind removes the bindReplies of p if err is an error of planning its statement.
func (c *connection) withdrawBind(p *conn.Portal, err *sqlerr.Error) {
	wire := err.Wire
	isOfPlanning := wire.Routine != "" || wire.Position > 0
	if isOfPlanning && c.endsWithBindOf(p) {
		c.out = c.out[:c.lastBind.start]
	}
}
