package hooktype

// Preview is the contents that a span of keys would have after some transactions have committed.
type Preview struct {
	// Values has each key that would have a value.
	Values map[string]string
	// Written has the keys that the last of the transactions writes or deletes.
	Written map[string]bool
}
