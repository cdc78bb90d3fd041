package gate

import (
	"conclave/internal/server/statement"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

var (
	highLevel      = lazy.Regexp(`(?i)serializable|repeatable`)
	startsWithHigh = lazy.Regexp(`(?i)default.transaction.isolation\W+(serializable|repeatable)`)
	setsDefault    = lazy.Regexp(`(?is)set(_config)?\b.*(characteristics.*|default_transaction_)isolation`)
)

// isolation follows the isolation level that a client asks for. A level is high if it is above READ COMMITTED.
// All statements of such a transaction read from one fixed snapshot.
type isolation struct {
	isDefaultHigh bool // the client has raised the default of its session
	hasTxnLevel   bool // the open transaction has named its own level
	isTxnHigh     bool
}

// observe takes a statement that is sent to the server.
func (i *isolation) observe(st *Statement) {
	isSet := st.Kind == statement.Other && st.Has("set")
	if sql := st.SQL(types.Value.Literal); !st.Writes() && setsDefault().MatchString(sql) {
		i.isDefaultHigh = highLevel().MatchString(sql)
	} else if (isSet || st.Kind == statement.Begin) && st.Has("isolation level", "transaction_isolation") {
		i.hasTxnLevel = true
		i.isTxnHigh = highLevel().MatchString(sql)
	}
}

// hasFixedSnapshot reports whether the level of the open or next transaction is above READ COMMITTED.
func (c *conn) hasFixedSnapshot() bool {
	if c.isolation.hasTxnLevel {
		return c.isolation.isTxnHigh
	}
	return c.isolation.isDefaultHigh || c.gate.catalog.HasFixedSnapshots
}
