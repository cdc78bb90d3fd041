package verdict

import "conclave/internal/text/phrase"

// This file has the limits of `conclave serve` and `conclave race`.

// NoClientTxn means that only --init and --setup ran transactions on a server, if anything did.
type NoClientTxn struct{ notChecked }

// Message implements Limit.
func (NoClientTxn) Message() string {
	return "no client ran a transaction, so nothing of the program was checked"
}

// SpansCut means that a transaction was dropped from the history while it could still become part of
// a cycle.
type SpansCut struct {
	notChecked
	Txn uint64
}

// Message implements Limit.
func (l SpansCut) Message() string {
	return "the history was checked in parts, and " + phrase.Txn(l.Txn) +
		" spans a cut between two of them, so cycles across that cut were not checked"
}

// HistoryNeeded means that a SET would have shortened the history that --check needs.
type HistoryNeeded struct {
	noEffect
	MinTxns int
}

// Message implements Limit.
func (l HistoryNeeded) Message() string {
	return "SET history has no effect, because --check keeps a history of at least " +
		phrase.Count(l.MinTxns, "transaction")
}

// ChoosingALevel says how a SQL connection gets its isolation level. It follows "each connection".
const ChoosingALevel = "chooses its level with BEGIN ISOLATION LEVEL, or with " +
	"PGOPTIONS='-c default_transaction_isolation=...'"

// NotForConnections means that a setting does not reach the SQL connections of a server's clients.
type NotForConnections struct {
	noEffect
	Setting string
	// Place says where an --init file has the SET, such as "schema.sql:3". Otherwise it is "".
	Place string
}

// Message implements Limit.
func (l NotForConnections) Message() string {
	subject := "SET " + l.Setting
	if l.Place != "" {
		subject += " in " + l.Place
	}
	return subject + " does not apply to SQL connections: each " + ChoosingALevel
}

// FixedDialect means that a SET has selected a dialect that no SQL connection can have.
type FixedDialect struct{ noEffect }

// Message implements Limit.
func (FixedDialect) Message() string {
	return "SET dialect does not apply to SQL connections: they always use the postgres dialect"
}
