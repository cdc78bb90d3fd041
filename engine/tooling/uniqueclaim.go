package tooling

// UniqueClaim is the Filter of a Put with which SQL takes an unused unique key. If the key has been
// written since the snapshot, only the Put fails, and the transaction stays open. Its client can
// then return to a savepoint, as after a duplicate key in PostgreSQL.
type UniqueClaim struct{}

// Matters implements engine.RowFilter. A Put reads nothing.
func (UniqueClaim) Matters(string, *string, *string) bool { return false }
