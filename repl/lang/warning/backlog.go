package warning

import "conclave/util/text/phrase"

// Backlog describes the changes between the stored offset of a service and its new WHEN.
type Backlog struct {
	Service    string
	Prefix     string // quoted
	Offset     uint64 // the timestamp of the stored offset
	NumChanges int

	CollectedUpTo     uint64 // the threshold of garbage collection, or 0
	MayHaveLostWrites bool   // one of the changes may have replaced a version that was then collected
}

const codeCollectedBacklog = "COLLECTED_BACKLOG"

// CollectedChanges warns that garbage collection has deleted n changes of a backlog. Unless isExact,
// it may have deleted more.
func CollectedChanges(b Backlog, n int, isExact bool) Warning {
	count := phrase.Count(n, "change")
	if !isExact {
		count = "at least " + count
	}
	return newf(codeCollectedBacklog, "%s misses %s under %s that gc has deleted since its offset @%d",
		b.Service, count, b.Prefix, b.Offset)
}

// CollectedBacklog warns that garbage collection has passed a change of a backlog, with unknown effect.
func CollectedBacklog(b Backlog) Warning {
	return newf(codeCollectedBacklog, "gc has collected old versions up to @%d, after %s's offset @%d, "+
		"and it is not known whether changes are lost: in between, only the last value of each key "+
		"under %s is certain to remain", b.CollectedUpTo, b.Service, b.Offset, b.Prefix)
}

// CollectedOldValues warns that a backlog is whole, but may lack the values that its changes replaced.
func CollectedOldValues(b Backlog) Warning {
	return newf(codeCollectedBacklog, "%s misses no change, but {old} may have no value for those up "+
		"to @%d, because gc has collected old versions", b.Service, b.CollectedUpTo)
}
