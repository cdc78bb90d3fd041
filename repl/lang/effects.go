package lang

import "conclave/repl/lang/trait"

// This file has the facts of the statement table that also depend on a statement's arguments. Code that
// contributes to a verdict or a mark asks for them, instead of listing types of statements.

// Boundary says what a statement does to its session's transaction if it succeeds. AND CHAIN has both
// fields set: it ends one transaction, and then begins the next.
type Boundary struct{ Ends, Begins bool }

// BoundaryOf returns the boundary of a statement. That of an autocommit statement is zero.
func BoundaryOf(st Stmt) Boundary {
	does := RowOf(st).Does
	b := Boundary{Ends: does.Has(trait.ClosesTxn), Begins: does.Has(trait.Begins)}
	if end, mayChain := st.(interface{ chains() bool }); mayChain {
		b.Begins = end.chains()
	}
	return b
}

func (c Commit) chains() bool   { return c.Chain }
func (r Rollback) chains() bool { return r.Chain }

// Chains reports whether the statement ends a transaction and begins the next.
func (b Boundary) Chains() bool { return b.Ends && b.Begins }

// IsOpenAfter reports whether the session has a transaction after the statement, given whether it had
// one before. AND CHAIN without a transaction fails, and so begins none.
func (b Boundary) IsOpenAfter(wasOpen bool) bool {
	if b.Ends {
		return b.Begins && wasOpen
	}
	return b.Begins || wasOpen
}

// keyUse says which keys a statement can read, write or lock.
type keyUse uint8

const (
	// anyKey is the default, so that a new statement is assumed to do the worst.
	anyKey keyUse = iota
	// ownKeys means only the keys and spans that the statement names, which may be none.
	ownKeys
)

// keylessTraits are the traits of statements that access no key, unless they run other statements.
const keylessTraits = trait.Inspects | trait.OrdersEvents | trait.Faults | trait.Begins | trait.ClosesTxn

// MayAccessAnyKey reports whether a statement can read, write or lock keys that its text does not name,
// as SQL, a saga step and COMMIT PREPARED can. session.AccessOf also returns the operations on those
// that it names.
func MayAccessAnyKey(st Stmt) bool {
	switch st := st.(type) {
	case After:
		return MayAccessAnyKey(st.Then)
	case Source, Lesson:
		return true
	}
	row := RowOf(st)
	return row.keys == anyKey && !row.Does.Has(keylessTraits)
}

// ReplaysRun reports whether a statement rebuilds the cluster from the statements that have run.
func ReplaysRun(st Stmt) bool { return RowOf(st).Does.Has(trait.Replays) }
