// Package stmt holds what the statement handlers of package session and its internal packages
// share: the call in progress, the session that makes it, and conversions of common arguments.
package stmt

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/repl/session/internal/backend"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// AtEnd, as the Time of a result, stands for the virtual time at which its statement ends.
const AtEnd = -1

// Call is a statement being executed, as a handler sees it.
type Call struct {
	Client *Client // the session that runs it
	Place  Place
	Result result.Result // the handler fills it in

	// IsSteered means that a user interface runs the statement, and discards its result.
	IsSteered bool
	// HasLowerCaseOK is that of the statement's lang.Spelling. It is false in a replay.
	HasLowerCaseOK bool
}

// RolledBack is the Result.Outcome of a rollback.
const RolledBack = "rolledback"

// Note adds remarks to the result. Empty ones are ignored.
func (c *Call) Note(notes ...string) {
	for _, n := range notes {
		if n != "" {
			c.Result.Notes = append(c.Result.Notes, n)
		}
	}
}

// Warn adds a warning to the result. The zero Warning is ignored.
func (c *Call) Warn(w result.Warning) { Warn(&c.Result, w) }

// Warn adds a warning to r. It ignores the zero Warning, a repeated one, and any after the first few.
func Warn(r *result.Result, w result.Warning) {
	const maxWarnings = 20
	if w.Code != "" && len(r.Warnings) < maxWarnings && !slices.Contains(r.Warnings, w) {
		r.Warnings = append(r.Warnings, w)
	}
}

// Tell adds sentences that describe what the statement did. The first is printed next to the
// result, the others below it.
func (c *Call) Tell(sentences ...string) { c.Result.Told = append(c.Result.Told, sentences...) }

// Table starts the result's table with the given columns, and returns it.
func (c *Call) Table(names ...string) *result.Table {
	c.Result.Rows = result.NewTable(names...)
	return c.Result.Rows
}

// OrAbsent returns nil, an absent table cell, for "" and 0. No timestamp, LSN or epoch is 0.
func OrAbsent[T string | uint64](v T) any {
	var zero T
	if v == zero {
		return nil
	}
	return v
}

// FillCommit copies the outcome of a COMMIT into r. A failed COMMIT still reports its participants.
func FillCommit(r *result.Result, outcome *engine.Result, err *result.Error) {
	r.Participants, r.Phases = outcome.Commit.Participants, outcome.Commit.Phases
	if err != nil {
		return
	}
	r.Outcome = view.OutcomeCommitted
	r.CommitTS = outcome.Commit.CommitTS
	r.HasPhases = true
}

// Client is the part of a session that handlers in other packages use.
type Client struct {
	Name string
	Home string // the node set by USE ... ON; "" is the first node

	Txn      backend.Txn // the open transaction, or nil
	LastTxn  uint64      // its latest transaction, the default of STATUS; 0 if none
	LastNode string      // the coordinator of that transaction

	Saga        *saga.Handle // the saga that it named last, or nil
	LastSagaTxn uint64       // LastTxn at the end of its latest saga statement
	IsService   bool         // the name belongs, or once belonged, to a service
}

// TxnID is TxnName as an argument for the message of an error.
func (c *Client) TxnID() txnname.ID { return txnname.ID(c.TxnName()) }

// TxnName returns the name of the open transaction ("T4"), even if it has failed, or "".
func (c *Client) TxnName() string {
	if c.Txn == nil {
		return ""
	}
	return phrase.Txn(c.Txn.ID())
}

// Draw makes a picture the text of the result. words takes its place in linear text.
func (c *Call) Draw(drawing, words string) {
	result.SetPieces(&c.Result, linear.Picture(drawing, words))
}
