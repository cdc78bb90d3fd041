package postgres

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave-stores/driver"
	"conclave/engine"
)

// SQLSTATE codes (errcodes-appendix.html).
const (
	lockNotAvailable = "55P03"
	invalidParameter = "22023"
	queryCanceled    = "57014"
)

// kinds maps SQLSTATE codes to engine errors. All others become ErrUnavailable.
var kinds = map[string]error{
	"40001":          engine.ErrConflict, // serialization_failure
	"40P01":          engine.ErrDeadlock, // deadlock_detected
	lockNotAvailable: engine.ErrLocked,
	"25006":          engine.ErrReadOnly, // read_only_sql_transaction: a standby
	"54000":          engine.ErrLimit,    // program_limit_exceeded
	"22P05":          engine.ErrLimit,    // untranslatable_character
}

// advice maps SQLSTATE codes to what the user should do.
var advice = map[string]string{
	"28P01": " Give the password in the URL, in PGPASSWORD or in ~/.pgpass.",
	"3D000": " Give another database in the URL, or create it with createdb.",
	"42501": " The user needs the privilege to create the schema, or must own it.",
	"53300": " Each session takes a connection: use fewer, or raise the server's limit.",
}

// sqlState returns the SQLSTATE of a server error, or "" for any other error.
func sqlState(err error) string {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return server.Code
	}
	return ""
}

// translate converts any error to an engine error.
func (d *db) translate(err error) error {
	var engineErr *engine.Error
	var server *pgconn.PgError
	var connecting *pgconn.ConnectError
	address := hostPort(d.config.Host, d.config.Port)
	switch {
	case err == nil || errors.As(err, &engineErr):
		return err
	// The message ends in "user request" if the client cancelled the query, as it does on a
	// timeout.
	case sqlState(err) == queryCanceled && strings.HasSuffix(err.Error(), "request (SQLSTATE 57014)"),
		errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), pgconn.Timeout(err):
		return driver.Errorf(engine.ErrUnavailable, "PostgreSQL at %s did not reply within %v.",
			address, d.timeout)
	case errors.As(err, &server):
		return driver.Errorf(cmp.Or(kinds[server.Code], engine.ErrUnavailable),
			"PostgreSQL says: %s (%s).%s", server.Message, server.Code, advice[server.Code])
	case errors.As(err, &connecting):
		why := err.Error()
		return driver.Errorf(engine.ErrUnavailable, "cannot connect to PostgreSQL at %s: %s. "+
			"Check the URL, and that the server is running.", address, why[strings.LastIndex(why, ": ")+2:])
	}
	return driver.Errorf(engine.ErrUnavailable, "the connection to PostgreSQL at %s was lost.",
		address)
}
