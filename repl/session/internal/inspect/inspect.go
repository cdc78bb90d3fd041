// Package inspect runs the statements that report on a cluster: its tables (NODES, LOCKS, WAL,
// ...), STATUS, DIAGRAM, CHANGES, and the checks of its history. None of them runs an event.
package inspect

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/txnname"
	"conclave/repl/result"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
	"conclave/util/gctuning"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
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
	// UseGCPolicy applies a policy of the garbage collector, if the program allows that.
	UseGCPolicy func(gctuning.Policy) (end func())
	// LatestTxn is the latest transaction that a session has begun, or 0. It is used only if Cluster is nil.
	LatestTxn uint64
}

// StatusOf returns the status of a transaction. If that does not exist, the error names some that do.
func (in *Inspector) StatusOf(txn uint64) (engine.StatusView, *result.Error) {
	status, cause := in.Store.Status(txn)
	if cause == nil {
		return status, nil
	}
	err := errs.From(cause)
	if err.Code == errcode.NoSuchTxn {
		in.adviseOfTxns(err)
	}
	return status, err
}

// adviseOfTxns names the latest transaction, and also the first if the IDs do not start at T1.
func (in *Inspector) adviseOfTxns(err *result.Error) {
	first, latest := uint64(1), in.LatestTxn
	if in.Cluster != nil {
		first, latest = in.Cluster.Tooling().TxnSpan()
	}
	name := func(txn uint64) string { return phrase.TxnOf(phrase.Txn(txn), in.TxnNames(txn).Session) }
	switch {
	case latest == 0:
	case first == 1 || first == latest:
		err.Advise("The latest transaction is %s.", name(latest))
	default:
		err.Advise("The first transaction is %s, and the latest is %s.", name(first), name(latest))
	}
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
