package verdict

import "conclave/util/text/phrase"

// This file has the limits of `conclave serve` and `conclave race`.

// NoClientTxn means that only --init and --setup ran transactions on a server, if anything did.
type NoClientTxn struct{ gap }

// Message implements Limit.
func (NoClientTxn) Message() string {
	return "no client ran a transaction, so nothing of the program was checked"
}

// NoOverlap means that the clients' committed transactions ran one after the other. Such a history is
// serializable at every isolation level.
type NoOverlap struct {
	notChecked
	HasCommit bool // a client has committed a transaction
	// HasEmptyOverlap is true if transactions did overlap, but one of each pair touched no data.
	HasEmptyOverlap bool
}

// Message implements Limit.
func (l NoOverlap) Message() string {
	text := "no two committed transactions overlapped"
	if l.HasEmptyOverlap {
		text += ", except for some that touched no data"
	}
	text += ", so isolation was not tested"
	if !l.HasCommit {
		return text + ": no client committed"
	}
	return text + ": conclave race runs a program against itself"
}

// SpansCut means that a transaction was unfinished when older ones were dropped from the history, and
// that its commit may have closed a cycle through one of those.
type SpansCut struct {
	gap
	Txn        uint64
	Connection string // may be ""
}

// Message implements Limit.
func (l SpansCut) Message() string {
	subject := phrase.Txn(l.Txn)
	if l.Connection != "" {
		subject = "on connection " + l.Connection + ", " + subject
	}
	return "the history was checked in parts, and " + subject +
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
