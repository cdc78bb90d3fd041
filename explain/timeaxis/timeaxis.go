// Package timeaxis draws uncertainty intervals and commit waits on a time axis of one line, for
// DIAGRAM, WHY and the dashboard. The numbers are clock readings in milliseconds:
//
//	T2 restarts: snapshot 1000.002 ├───●───┤ limit 1010.002, ● bob @1005.001
package timeaxis

import (
	"fmt"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// cells is the length of an axis between its ends.
const cells = 7

// Of returns the axis that explains a trace event, or "" if the event has none.
func Of(v *engine.TraceView) string {
	from := v.Payload.Reading // the reading at which the axis starts
	switch v.EventKind() {
	case engine.TraceUncertainty:
		from, to := timestamp.Reading(v.Timestamp()), timestamp.Reading(v.UncertaintyLimit())
		return fmt.Sprintf("%s is uncertain from snapshot %s %s to limit %s", phrase.Txn(v.Txn),
			timestamp.Millis(from), draw(from, to, -1), timestamp.Millis(to))
	case engine.TraceUncertainRead:
		to := timestamp.Reading(v.UncertaintyLimit())
		return fmt.Sprintf("%s %s: snapshot %s %s limit %s, ● %s @%s", phrase.Txn(v.Txn), verbOfUncertainRead(v),
			timestamp.Millis(from), draw(from, to, timestamp.Reading(v.Timestamp())), timestamp.Millis(to),
			keyfit.Of().Fit(kvtext.Quote(v.Key()), keyfit.MaxShort), timestamp.Millis(timestamp.Reading(v.Timestamp())))
	case engine.TraceCommitWait:
		return commitWait(v, "waits")
	}
	return ""
}

// OfEndedWait returns the axis of a commit wait that is over.
func OfEndedWait(v *engine.TraceView) string { return commitWait(v, "waited") }

// OfInterruptedWait returns the axis of a commit wait that a crash or an abort has cut short.
func OfInterruptedWait(v *engine.TraceView) string { return commitWait(v, "was to wait") }

func commitWait(v *engine.TraceView, verb string) string {
	from := v.Payload.Reading
	wait := v.Duration()
	return fmt.Sprintf("%s %s %v: %s's clock %s %s %s, ● commit_ts",
		phrase.Txn(v.Txn), verb, wait, v.Node,
		timestamp.Millis(from), draw(from, from+wait, timestamp.Reading(v.Timestamp())),
		timestamp.Millis(from+wait))
}

// draw returns an axis from one reading to another, with a mark at the third if it is between them.
func draw(from, to, mark time.Duration) string {
	if mark < from || mark > to || from == to {
		return "├" + strings.Repeat("─", cells) + "┤"
	}
	before := min(int(cells*float64(mark-from)/float64(to-from)), cells-1)
	return "├" + strings.Repeat("─", before) + "●" + strings.Repeat("─", cells-1-before) + "┤"
}
