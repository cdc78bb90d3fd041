package warning

import "conclave/internal/text/phrase"

// Backlog describes the changes between the stored offset of a service and its new WHEN.
type Backlog struct {
	Service    string
	Prefix     string // quoted
	Offset     uint64 // the timestamp of the stored offset
	NumChanges int

	CollectedUpTo     uint64 // the threshold of garbage collection, or 0
	MayHaveLostWrites bool   // one of the changes may have replaced a version that was then collected
}

// SkippedBacklog warns that a WHEN without RESUME passes over a backlog. withResume is the same
// statement with RESUME.
func SkippedBacklog(b Backlog, withResume string) Warning {
	if b.NumChanges == 0 {
		return Warning{}
	}
	w := newf("SKIPPED_BACKLOG", "%s skips %s under %s since its stored offset @%d; with RESUME it "+
		"continues from there", b.Service, phrase.Count(b.NumChanges, "change"), b.Prefix, b.Offset)
	return WithFix(w, Next("WHEN "+b.Service+" OFF", withResume))
}

// CollectedBacklog warns that a service resumes from an offset that garbage collection has passed.
func CollectedBacklog(b Backlog) Warning {
	if b.CollectedUpTo <= b.Offset {
		return Warning{}
	}
	lost := "deleted"
	if b.MayHaveLostWrites {
		lost = "overwritten or deleted"
	}
	return newf("COLLECTED_BACKLOG", "gc has collected old versions up to @%d, after %s's offset @%d: "+
		"if a key under %s was %s in between, %[2]s misses those changes",
		b.CollectedUpTo, b.Service, b.Offset, b.Prefix, lost)
}
