package pgwire

import (
	"time"

	"conclave/sql/builtin"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// functions returns the SQL functions that only a socket has.
func (c *connection) functions() conn.Functions {
	all := conn.Functions{}
	all.Define("pg_cancel_backend", types.Bool, c.cancelBackend, types.Int4)
	all.Define("pg_terminate_backend", types.Bool, c.terminateBackend, types.Int4)
	all.Define("pg_sleep", types.Void, c.requestSleep, types.Real)
	return all
}

func (c *connection) cancelBackend(_ *builtin.Context, v []types.Value) (types.Value, *sqlerr.Error) {
	return c.signal(v[0].N, (*connection).cancel, errCanceled("user request"))
}

func (c *connection) terminateBackend(_ *builtin.Context, v []types.Value) (types.Value,
	*sqlerr.Error) {
	return c.signal(v[0].N, (*connection).terminate, errTerminated())
}

// requestSleep makes the connection sleep after the statement, when it does not hold the mutex.
func (c *connection) requestSleep(_ *builtin.Context, v []types.Value) (types.Value, *sqlerr.Error) {
	const longest = 365 * 24 * time.Hour
	if seconds := v[0].Float(); seconds > 0 {
		c.sleep = min(c.sleep+time.Duration(min(seconds, longest.Seconds())*1e9), longest)
	}
	return types.OfText(""), nil
}

// signal calls f with the connection that has an ID, and returns whether there is one. If that is c
// itself, the statement fails with own instead. Users share one password, so an equal user name
// gives no right to signal a connection.
func (c *connection) signal(id int64, f func(*connection), own *sqlerr.Error) (types.Value,
	*sqlerr.Error) {
	switch {
	case id == int64(c.db.ID):
		return types.Value{}, own
	case !c.db.IsAdmin:
		return types.Value{}, sqlerr.New(sqlerr.InsufficientPrivilege,
			"permission denied to signal another connection").
			Advise("%s", c.db.AdviseAdminLogin())
	}
	return types.OfBool(c.server.withConn(id, f)), nil
}

// Terminate implements database.Client.
func (c *connection) Terminate(id uint32) { c.server.withConn(int64(id), (*connection).terminate) }
