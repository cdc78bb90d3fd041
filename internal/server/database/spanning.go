package database

import (
	"slices"

	"conclave/engine/view"
	"conclave/explain/verdict"
	"conclave/internal/server/fault"
)

// spanningTxns has the transactions that were unfinished at a cut of the history, and could still close a
// cycle through a dropped transaction. Only their ends show whether that matters: a connection that runs
// BEGIN; SELECT 1 and then idles spans every cut, but is in no cycle.
type spanningTxns struct {
	// undecided has the connection of each transaction that has not ended with a known outcome.
	undecided map[uint64]string
	// first is the oldest transaction that has committed with data. Its Txn is 0 if there is none.
	first verdict.SpansCut
}

// add notes the transactions that span a cut.
func (s *spanningTxns) add(db *DB, ids []uint64) {
	for _, id := range ids {
		// A connection's advisory lock has a transaction of its own, which never commits.
		holdsLock := func(c *Conn) bool { return slices.Contains(c.SQL.Advisory.Holders(), id) }
		if _, isNoted := s.undecided[id]; !isNoted && !slices.ContainsFunc(db.conns, holdsLock) {
			s.undecided[id] = db.console.Owner(id)
		}
	}
}

// end records the outcome of a client's transaction, which need not span a cut.
func (s *spanningTxns) end(t clientTxn, outcome fault.Outcome) {
	connection, isNoted := s.undecided[t.id]
	switch {
	case !isNoted:
	case !t.hasData, outcome == fault.Aborted:
		delete(s.undecided, t.id)
	case outcome == fault.Committed:
		delete(s.undecided, t.id)
		s.addCommit(t.id, connection)
	}
}

func (s *spanningTxns) addCommit(id uint64, connection string) {
	if s.first.Txn == 0 || id < s.first.Txn {
		s.first = verdict.SpansCut{Txn: id, Connection: connection}
	}
}

// limits returns a limit if a transaction has committed with data, or may have. It is called once, for
// the last part of the history.
func (s *spanningTxns) limits(db *DB) []verdict.Limit {
	for _, c := range db.conns {
		// The transaction of a connection is discarded with its cluster, unless its COMMIT is in flight.
		if isCommitting := c.isWaiting && c.op.Kind.Commits(); c.txn != nil && !c.discarded && !isCommitting {
			s.end(c.summary, fault.Aborted)
		}
	}
	for id, connection := range s.undecided {
		if outcome := db.cluster().Outcome(id); outcome != view.OutcomeAborted && outcome != view.OutcomeActive {
			s.addCommit(id, connection)
		}
	}
	if s.first.Txn == 0 {
		return nil
	}
	return []verdict.Limit{s.first}
}
