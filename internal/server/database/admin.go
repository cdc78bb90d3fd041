package database

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/internal/server/join"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// This file has what the user admin and the dashboard do to other clients, and how a user becomes admin.

// AdviseAdminLogin returns the sentence that tells a user how to become admin, with the same kind of client.
func (c *Conn) AdviseAdminLogin() string {
	switch {
	case c.AdminAddress == "":
		return "The server has no admin password: it was started without CONCLAVE_ADMIN_PASSWORD."
	case c.host == nil:
		return "Connect as the user admin: psql " + join.Quote("postgres://admin@"+c.AdminAddress+"/conclave")
	}
	return "To be the user admin, QUIT, set CONCLAVE_ADMIN_PASSWORD in your shell, and run: conclave connect " +
		join.Quote("admin@"+c.AdminAddress)
}

// Reset runs RESET for the dashboard, which must not hold the mutex.
func (db *DB) Reset() (notes []string, _ *sqlerr.Error) { return db.reset() }

// NoteUncountedTxn records that the dashboard has run a transaction, which the report does not count.
func (db *DB) NoteUncountedTxn() { db.faults.NoteUncounted() }

// KillTerminal ends a terminal as pg_terminate_backend does, and returns a sentence that says so. It needs the
// mutex. The terminal starts no further statement, and its own goroutine rolls its transaction back.
func (db *DB) KillTerminal(name string) (told string, _ *sqlerr.Error) {
	victim := db.connOf(name)
	if victim == nil || victim.host == nil {
		return "", db.errNoTerminal(name, victim)
	}
	victim.host.isKilled = true
	victim.client.Terminate(victim.ID)
	told = "the terminal " + name + " is disconnected"
	log := victim.host.txns.log
	switch {
	case log == nil:
		return told, nil
	case victim.host.terminal.IsCommitting():
		return told + ", but the COMMIT of " + phrase.Txn(log.ID) + " goes on", nil
	default:
		return told + ", and " + phrase.Txn(log.ID) + " is rolled back", nil
	}
}

// connOf returns the connection whose session has a name, or nil.
func (db *DB) connOf(name string) *Conn {
	for _, c := range db.conns {
		if c.session.Name() == name {
			return c
		}
	}
	return nil
}

// errNoTerminal returns the error of a KILL. namesake is the SQL connection that has the name, or nil.
func (db *DB) errNoTerminal(name string, namesake *Conn) *sqlerr.Error {
	if namesake != nil {
		return sqlerr.New(sqlerr.FeatureNotSupported, "%s is a SQL connection, and KILL ends only terminals", name).
			Advise("In psql, SELECT pg_terminate_backend(%d) ends it.", namesake.ID)
	}
	const maxNames = 8
	var names []string
	for _, c := range db.conns {
		if c.host != nil {
			names = append(names, c.session.Name())
		}
	}
	slices.Sort(names)
	if len(names) > maxNames {
		names = append(names[:maxNames], fmt.Sprintf("and %d more", len(names)-maxNames))
	}
	err := sqlerr.New(sqlerr.UndefinedObject, "there is no node or terminal %s", phrase.Clip(name))
	err.Code = errcode.NoSuchNode
	if names == nil {
		return err.Advise("No terminal is connected.")
	}
	return err.Advise("Terminals: %s.", strings.Join(names, ", "))
}

// killTerminal is KillTerminal for a client. It then waits for the terminal to end, so that the client's next
// statement finds its locks and its name free. A COMMIT can take any time, so that wait has a limit.
func (c *Conn) killTerminal(name string) (told string, err *sqlerr.Error) {
	const limit, interval = time.Second, 2 * time.Millisecond
	victim := c.db.connOf(name)
	told, err = c.db.KillTerminal(name)
	if err != nil {
		return "", err
	}
	for deadline := time.Now().Add(limit); slices.Contains(c.db.conns, victim) && time.Now().Before(deadline); {
		c.db.unlock()
		interruption := c.Sleep(interval)
		c.lock()
		if interruption != nil { // as for a terminal that has killed itself
			break
		}
	}
	return told, nil
}

// ExplainEnd returns why a terminal's connection ends, given the error that has ended its message loop.
func (c *Conn) ExplainEnd(err *sqlerr.Error) *sqlerr.Error {
	c.lock()
	defer c.db.unlock()
	if !c.host.isKilled {
		return err
	}
	return sqlerr.New(sqlerr.AdminShutdown, "an administrator has ended this terminal with KILL %s", c.session.Name())
}
