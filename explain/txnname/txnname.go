// Package txnname names transactions for people. Every sentence and label takes its names from a Namer,
// so that one transaction has one name in all views. Results and JSON have the IDs.
//
// The engine numbers transactions in the order in which they begin. But a textbook's T2 runs in a session
// named T2, and may begin first. It is then called T2, whatever its ID is.
package txnname

import "conclave/util/text/phrase"

// Name holds what the name of a transaction depends on, apart from its ID.
type Name struct {
	Session     string // the session that began it, or "" if that is not worth naming
	IsEarlier   bool   // the session has begun another transaction since
	HasNamesake bool   // a session is named like its ID
}

// Namer looks up a transaction. A nil Namer knows no sessions.
type Namer func(id uint64) Name

// Short returns the shortest name that cannot be taken for another transaction's. For the ID 4, that is
//
//	T4           as a rule
//	T2           if it is the latest transaction of a session named T2
//	txn T4       if it is an earlier one
//	T4 of alice  if another session is named T4
func (n Namer) Short(id uint64) string { return n.format(id, false) }

// Full is like Short, but always shows the session, as in "T4 of alice". It is for a first mention.
func (n Namer) Full(id uint64) string { return n.format(id, true) }

// Argument returns the word with which WHY selects the transaction: its name if that is a session's, and
// otherwise its ID.
func (n Namer) Argument(id uint64) string {
	if n != nil && n.Short(id) == n(id).Session {
		return n(id).Session
	}
	return phrase.Txn(id)
}

func (n Namer) format(id uint64, showsSession bool) string {
	txn := phrase.Txn(id)
	if n == nil {
		return txn
	}
	name := n(id)
	isNamedLikeTxn := phrase.Session(name.Session) != name.Session
	switch {
	case isNamedLikeTxn && !name.IsEarlier:
		return name.Session
	case isNamedLikeTxn && (!showsSession || name.Session == txn), name.HasNamesake && name.Session == "":
		return "txn " + txn
	case name.HasNamesake || showsSession:
		return phrase.TxnOf(txn, name.Session)
	}
	return txn
}
