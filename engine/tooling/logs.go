package tooling

// StagedEntry is an entry of a log of LOGS. It writes Value to Key, or is a no-op if Key is "".
type StagedEntry struct {
	Term       uint64
	Key, Value string
}
