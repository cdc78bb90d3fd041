package timeaxis

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Sentences is like Of, for linear text: it words the ends of the axis and its mark.
func Sentences(v *engine.TraceView) string {
	txn := phrase.Txn(v.Txn)
	switch v.EventKind() {
	case engine.TraceUncertainty:
		return fmt.Sprintf("%s is uncertain from snapshot %s to limit %s.", txn,
			millis(v.Timestamp()), millis(v.UncertaintyLimit()))
	case engine.TraceUncertainRead:
		return fmt.Sprintf("%s %s: it is uncertain from snapshot %s to limit %s. %s has a version in that interval, at %s.",
			txn, verbOfUncertainRead(v), timestamp.Millis(v.Payload.Reading), millis(v.UncertaintyLimit()),
			kvtext.Quote(v.Key()), millis(v.Timestamp()))
	case engine.TraceCommitWait:
		return describeCommitWait(v, "waits")
	}
	return ""
}

// SentencesOfEndedWait is like OfEndedWait, for linear text.
func SentencesOfEndedWait(v *engine.TraceView) string { return describeCommitWait(v, "waited") }

// SentencesOfInterruptedWait is like OfInterruptedWait, for linear text.
func SentencesOfInterruptedWait(v *engine.TraceView) string {
	return describeCommitWait(v, "was to wait")
}

func describeCommitWait(v *engine.TraceView, verb string) string {
	from, wait := v.Payload.Reading, v.Duration()
	return fmt.Sprintf("%s %s %v, from %s to %s on %s's clock. Its commit timestamp is %s.", phrase.Txn(v.Txn), verb,
		wait, timestamp.Millis(from), timestamp.Millis(from+wait), v.Node, millis(v.Timestamp()))
}

func verbOfUncertainRead(v *engine.TraceView) string {
	if v.Status() == view.UncertainRestart {
		return "restarts"
	}
	return "aborts"
}

// millis formats the clock reading of a timestamp.
func millis(ts uint64) string { return timestamp.Millis(timestamp.Reading(ts)) }
