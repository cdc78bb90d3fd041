package drive

import (
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/timeaxis"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// Timestamps come from one central oracle, or from the nodes' clocks, which may be skewed. With
// hybrid clocks, a read cannot tell whether a version just after its timestamp, in its uncertainty
// interval, was written before it. With TrueTime, a coordinator delays its reply until the commit
// timestamp has certainly passed in true time: the commit wait.

// normalRate is the rate of a clock that keeps true time, in percent.
const normalRate = 100

// A hybrid clock's reading (Logical) runs ahead of the node's physical clock by microseconds when
// the node issues timestamps. A lead of more than minClockJump must come from the timestamp of a
// message.
const minClockJump = 100 * time.Microsecond

// addNodeClocks gives each card its node's clock, if clocks matter: timestamps come from them, or
// one runs at the wrong rate.
func (b *sceneBuilder) addNodeClocks(nodes []scene.Node) {
	source, clocks := b.c.Clocks()
	hasWrongRate := func(c engine.ClockView) bool { return c.Rate != normalRate }
	if source == engine.Oracle && !slices.ContainsFunc(clocks, hasWrongRate) {
		return
	}
	for i, n := range nodes {
		c := find(clocks, func(c engine.ClockView) bool { return c.Node == n.Name })
		hasClock := c.Node != ""
		shown := scene.Clock{Shown: hasClock, Rate: c.Rate}
		if source != engine.Oracle {
			shown.Physical, shown.Offset, shown.Logical = c.Physical, c.Offset, c.Logical
		}
		if source == engine.HybridClocks && c.Logical-c.Physical > minClockJump {
			shown.Jumped = c.Logical
		}
		if source == engine.TrueTime {
			// max-offset bounds the distance between two clocks, which may err in opposite
			// directions.
			maxOffset, _ := time.ParseDuration(b.driver.sess.Setting("max-offset"))
			shown.Error = maxOffset / 2
		}
		nodes[i].Clock = shown
	}
}

// addNodeClockAlarms announces what clocks and Percolator's readers did in the latest step, and the
// commit waits that are in progress. An uncertainty interval matters only while its transaction can
// still read.
func (b *sceneBuilder) addNodeClockAlarms(list *alarmList) {
	// An axis is a line of text that draws an event's timestamps; timeaxis.Of returns "" if the
	// event has none. Only the latest axis of each transaction is shown.
	hasAxis := map[uint64]bool{}
	for _, r := range b.driver.tables {
		// The answer of WHY ends with the axes of its transaction.
		if isA[lang.Why](r.Stmt) {
			hasAxis[focus.ParseTxn(r.Subject)] = true
		}
	}
	for i := range slices.Backward(b.trace) {
		v := &b.trace[i]
		isStillWaiting := v.EventKind() == engine.TraceCommitWait && b.isInCommitWait(v.Txn)
		if v.Seq < b.driver.stepStart && !isStillWaiting {
			continue
		}
		if v.EventKind() == engine.TraceUncertainty && b.txnView(v.Txn).State != view.TxnActive {
			continue
		}
		if axis := timeaxis.Of(v); axis != "" && !hasAxis[v.Txn] {
			hasAxis[v.Txn] = true
			words := timeaxis.Sentences(v)
			if v.EventKind() == engine.TraceCommitWait && !isStillWaiting {
				axis = timeaxis.OfEndedWait(v)
				words = timeaxis.SentencesOfEndedWait(v)
			}
			*list = append(*list, scene.Alarm{Words: axis, LinearWords: words, Tone: diagram.Doubt})
		} else if format := resolutions[v.EventKind()]; format != "" {
			list.add(diagram.Doubt, format, v.Node, formatData(v.Key()), b.name(v.Txn))
		}
	}
}

func (b *sceneBuilder) isInCommitWait(txn uint64) bool {
	progress, _ := b.c.CommitProgress(txn)
	return progress.Phase == view.PhaseCommitWait
}

// resolutions has the alarms for a node that resolves the Percolator lock on a key of a
// transaction.
var resolutions = map[engine.TraceKind]string{
	engine.TraceRollForward: "%s rolls %s forward: the primary of %s has committed",
	engine.TraceRollBack:    "%s rolls %s back: the primary of %s has aborted",
}
