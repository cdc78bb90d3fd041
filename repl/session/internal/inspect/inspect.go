// Package inspect runs the statements that report on a cluster: its tables (NODES, LOCKS, WAL,
// ...), STATUS, DIAGRAM, CHANGES, and the checks of its history. None of them runs an event.
package inspect

import (
	"slices"

	"conclave/engine"
	"conclave/internal/engineapi/errcode"
	"conclave/internal/osfile/userfile"
	"conclave/internal/sessionapi/txnname"
	"conclave/internal/text/phrase"
	"conclave/repl/result"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
)

// Inspector is what the statements of this package read. It has no state of its own.
type Inspector struct {
	Cluster *engine.Cluster // nil on a real database, where only STATUS and the history are used
	Store   backend.Store
	Records backend.Records
	Journal *journal.Journal

	// HiddenPrefix, if not "", marks the keys that CHANGES omits unless its prefix asks for them.
	HiddenPrefix string

	Owner     func(txn uint64) string // returns the session that began txn, or ""
	Cancelled func() bool             // reports whether the user has interrupted the statement
	WriteFile func(*stmt.Call, userfile.File) *result.Error
	TxnNames  txnname.Namer
	LatestTxn uint64 // the latest transaction that a session has begun, or 0
}

// StatusOf returns the status of a transaction. If that does not exist, the error names the latest one,
// because the IDs need not start at T1.
func (in *Inspector) StatusOf(txn uint64) (engine.StatusView, *result.Error) {
	status, cause := in.Store.Status(txn)
	if cause == nil {
		return status, nil
	}
	err := errs.From(cause)
	if err.Code == errcode.NoSuchTxn && in.LatestTxn != 0 {
		err.Advise("The latest transaction is %s.", phrase.TxnOf(phrase.Txn(in.LatestTxn), in.TxnNames(in.LatestTxn).Session))
	}
	return status, err
}

// DeadNodes returns the nodes that are not up, in order.
func DeadNodes(store backend.Store) (dead []string) {
	live := store.LiveNodes()
	for _, n := range store.NodeNames() {
		if !slices.Contains(live, n) {
			dead = append(dead, n)
		}
	}
	return dead
}
