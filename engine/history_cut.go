package engine

// CheckAndDropHistory checks the history at every level, and then drops all but about its last keep
// transactions. Later checks include what it has found.
func (t Tooling) CheckAndDropHistory(keep int) {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.CheckAndDrop(keep)
}

// SetCounterKeys names the keys that no transaction reads as data, such as those of SQL sequences.
// A large transaction that overlaps only writes of those keys still counts as checked. It must
// follow LimitHistoryBytes.
func (t Tooling) SetCounterKeys(isCounter func(key string) bool) {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.SetCounterKeys(isCounter)
}
