package console

import (
	"slices"

	"conclave/explain/verdict"
	"conclave/internal/server/database"
	"conclave/repl/lang"
)

// This file finds the settings that have no effect on a server, and the default level of its SQL connections.

func (c *console) KeepHistory()                { c.keepsHistory = true }
func (c *console) InitLimits() []verdict.Limit { return c.initLimits }

func (c *console) DefaultIsolation() string { return c.defaultIsolation }

// sqlLevels has SQL's name of each value of SET isolation.
var sqlLevels = map[lang.Isolation]string{
	lang.ReadCommitted: "read committed", lang.Snapshot: "repeatable read", lang.Serializable: "serializable",
}

// reviewSet is called for each SET, from a connection, the dashboard or an --init file. It returns
// what limitOfSet does, and remembers the limits of the initialization.
func (c *console) reviewSet(st lang.Set) (limit verdict.Limit, isIgnored bool) {
	if st.Name == "isolation" && !c.isEstablished {
		c.hasInitIsolation = true
		return nil, false
	}
	limit, isIgnored = c.limitOfSet(st)
	if limit != nil && !c.isEstablished && !slices.Contains(c.initLimits, limit) {
		c.initLimits = append(c.initLimits, limit)
	}
	return limit, isIgnored
}

// limitOfSet returns the limit of a SET, or nil, and whether the setting must keep its value.
func (c *console) limitOfSet(st lang.Set) (limit verdict.Limit, isIgnored bool) {
	switch st.Name {
	case "isolation", "mode":
		unused := verdict.NotForConnections{Setting: st.Name}
		if !c.isEstablished {
			unused.Place = "--init"
		}
		return unused, false
	case "dialect":
		// An --init file needs the dialect for its own SQL.
		if c.isEstablished && st.Word != "postgres" {
			return verdict.FixedDialect{}, false
		}
	case "history":
		isShorter := st.Word == "off" || (st.HasN && st.N.V < database.HistoryLimit)
		if c.keepsHistory && isShorter {
			return verdict.HistoryNeeded{MinTxns: database.HistoryLimit}, true
		}
	}
	return nil, false
}
