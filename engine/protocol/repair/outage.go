package repair

import "errors"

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

// SetOutage records the outage that an error reports.
func SetOutage(err Carrier, outage Outage) { err.attachment().outage = &outage }

// OutageOf returns the outage that an error reports. It is zero if none was recorded.
func OutageOf(err error) Outage {
	var carrier Carrier
	if errors.As(err, &carrier) && carrier.attachment().outage != nil {
		return *carrier.attachment().outage
	}
	return Outage{}
}
