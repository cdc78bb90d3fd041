package tooling

// TableLock is the Filter of a Lock that SQL takes on the schema key of a table. If that lock is
// exclusive, it still excludes such requests once its transaction is prepared (rule L18 in
// protocol.md).
type TableLock struct{}

// Matters implements engine.RowFilter. A Lock reads nothing.
func (TableLock) Matters(string, *string, *string) bool { return false }
