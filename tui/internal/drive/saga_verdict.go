package drive

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// A compensation is a transaction, so its commit would be announced as a success. If a saga has
// expired, has failed or was cancelled, the divider has an alarm on the whole saga instead: its verdict.

// sagaOf returns the name of the saga whose record a transaction has read first and then written, as each
// step and each compensation does (rule J1), or "". It reads the trace, because an expiry has no result.
func (sc *sceneCache) sagaOf(txn uint64) string {
	if txn == 0 {
		return ""
	}
	return sc.derived.sagaNames.get(txn, func(uint64) string {
		firstKey := ""
		for _, e := range sc.cluster.Tooling().TxnEvents(txn) {
			if e.Txn != txn || e.EventKind() != engine.TraceSubmit {
				continue
			}
			name, isSagaKey := strings.CutPrefix(e.Key(), saga.Key(""))
			if isSagaKey && e.Key() == firstKey && e.Value() != "" {
				return name
			}
			firstKey = cmp.Or(firstKey, e.Key())
		}
		return ""
	})
}

// sagaRunBy returns the saga to which a transaction belongs, or nil. A saga exists only once its
// first transaction has committed.
func (d *Driver) sagaRunBy(txn uint64) *sagaView {
	if !d.sess.Tooling().HasSagas() {
		// The trace need not be read.
		return nil
	}
	snapshot, exists := d.sess.Tooling().Saga(d.cache.sagaOf(txn))
	if !exists {
		return nil
	}
	return d.newSagaView(snapshot)
}

// latestSaga returns the saga that has run last, or nil, and whether it has run in the latest step.
func (d *Driver) latestSaga() (_ *sagaView, isInStep bool) {
	// A dashboard that opens on an earlier run has no step yet.
	hasStep := d.stepStart > 0
	for i := range slices.Backward(d.cache.trace) {
		e := &d.cache.trace[i]
		if v := d.sagaRunBy(e.Txn); v != nil {
			return v, hasStep && e.Seq >= d.stepStart
		}
	}
	return nil, false
}

// hasStepEndedInSaga reports whether a saga has run in the latest step, and has the newest transaction.
func (d *Driver) hasStepEndedInSaga() bool {
	var newest uint64
	for i := range d.cache.trace {
		newest = max(newest, d.cache.trace[i].Txn)
	}
	_, isInStep := d.latestSaga()
	return isInStep && d.cache.sagaOf(newest) != ""
}

// isOfUnsuccessfulSaga reports whether a transaction belongs to a saga that has a verdict.
func (d *Driver) isOfUnsuccessfulSaga(txn uint64) bool {
	v := d.sagaRunBy(txn)
	return !d.isTxnRequested() && v != nil && v.isUnsuccessful()
}

// sagaWithVerdict returns the saga whose verdict is shown, or nil. A verdict appears in a step in which its
// saga has run, and stays beside the saga's picture until the saga has ended.
func (d *Driver) sagaWithVerdict() *sagaView {
	if d.isTxnRequested() || d.showsLoad() {
		return nil
	}
	v := d.currentSaga()
	if v == nil || !v.isUnsuccessful() {
		return nil
	}
	latest, isInStep := d.latestSaga()
	hasJustRun := isInStep && latest.Name == v.Name
	isUnfinishedInView := !v.State.Over() && d.currentView() == viewSaga
	if hasJustRun || isUnfinishedInView {
		return v
	}
	return nil
}

// sagaVerdict returns an alarm such as "saga s expired at 30s, and is undone: 1 step compensated".
func (d *Driver) sagaVerdict(v *sagaView) scene.Alarm {
	subject := "saga " + sanitize(v.Name) + " "
	if v.isOverdue {
		words := subject + "is overdue since " + v.Deadline.String() + ": its expiry is not recorded yet"
		return scene.Alarm{Words: words, Tone: diagram.Doubt}
	}
	last := d.lastStatementOn(v)
	switch {
	case v.Expired:
		subject += "expired at " + v.Deadline.String() + ", and "
	case isA[lang.SagaCancel](last.Stmt):
		subject += "was cancelled, and "
	case last.Error != nil && !isA[lang.Saga](last.Stmt):
		subject += "failed, and "
	}
	left := phrase.Count(v.Standing, "step") + " to compensate"
	switch v.State {
	case saga.Undoing:
		return scene.Alarm{Words: subject + "is not undone yet: " + left, Tone: diagram.Doubt}
	case saga.Stuck:
		return scene.Alarm{Words: subject + "is stuck: " + left, Tone: diagram.Bad}
	}
	compensated := phrase.Count(len(v.Steps), "step") + " compensated"
	return scene.Alarm{Words: subject + "is undone: " + compensated, Tone: diagram.Bad}
}
