package repair

// Outage identifies what the symptom of an error calls unavailable. Unlike the diagnosis, it stays
// the same while the faults behind it are repaired one by one. Only one field is set.
type Outage struct {
	// DownNode is a node that is down.
	DownNode string
	// LeaderlessRange is a range that has no leader.
	LeaderlessRange string
	// SplittingRange is a range whose right half is not in the directory yet.
	SplittingRange string
}
