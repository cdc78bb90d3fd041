package drive

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
	"conclave/util/text/keyfit"
)

// findFocus computes the focus of the latest step. chooseCaption must have run.
func (b *sceneBuilder) findFocus() {
	d := b.driver
	// A word of a caption or a statement counts as a key if the cards, the trace or a recent PUT
	// has that key.
	const maxSearchedStmts = 200
	keys := map[string]bool{}
	for i := range b.summaries {
		for _, k := range b.summaries[i].Keys {
			keys[k.Key] = true
		}
	}
	for i := range b.trace {
		keys[b.trace[i].Key()] = true
	}
	for _, st := range lastN(d.script.stmts[:d.nextStmt], maxSearchedStmts) {
		if put, is := st.Node.(lang.Put); is {
			keys[put.Key] = true
		}
	}
	b.focus = focus.Of(&focus.Step{
		Results: lastN(d.recentResults, d.numStepResults), Caption: b.caption,
		Trace: b.traceFrom(d.firstUnhiddenSeq), From: d.stepStart,
		Digest: b.traceDigest, Nodes: b.c.NodeNames(), Ranges: b.ranges, Keys: keys,
		Unfinished: b.txns, IsReplicated: b.c.Replicas() > 1,
	})
	b.keepSplitTxnInFocus()
	if b.accountReplacesCaption {
		b.focusOnLastCommit()
	}
	if b.driver.hasPinnedTxn() {
		b.focus.Txns = []uint64{b.driver.pinnedTxn}
	}
}

// step describes the latest step, and the position in the script. s.Nodes, b.focus and b.subject
// must be set.
func (b *sceneBuilder) step(s *scene.Scene) scene.Step {
	d, script := b.driver, b.driver.script
	step := scene.Step{
		Number:   script.stepsBefore(d.nextStmt),
		Count:    len(script.starts),
		Next:     script.upcoming(d.nextStmt, d.caption.hasDiverged),
		Focus:    b.focus,
		Subject:  b.subject.ID,
		Owners:   map[uint64]string{},
		Start:    d.stepStart,
		From:     b.firstSeqOfKeyPress(),
		Tables:   d.tables,
		Marks:    d.tableRowMarks,
		Timers:   d.shownTimers(),
		Schedule: b.schedule(),
	}
	// The user has asked for the picture with DIAGRAM, by pinning a transaction, or by selecting
	// the timeline.
	step.IsRequested = d.isDiagramRequested || d.hasPinnedTxn() || d.currentView() == viewTimeline
	if d.active.is(scriptStmt) {
		step.Number = script.stepNumber(d.nextStmt)
		step.IsRunning = true
		step.Next = statementText(d.active.st)
	}
	// The keys are replaced by formatted copies, which the screen compares with the keys of the
	// cards.
	step.Focus.Keys = nil
	for _, key := range b.focus.Keys {
		step.Focus.Keys = append(step.Focus.Keys, formatData(key))
	}
	step.KeysInTexts = b.keysInTexts()
	for _, txn := range b.focus.Txns {
		if picture := b.diagram(txn); picture != nil {
			step.Diagrams = append(step.Diagrams, picture)
			step.Owners[txn] = b.sessionAndRetryCount(txn)
			// Names[i] labels Diagrams[i].
			step.Names = append(step.Names, b.txnLabel(txn))
		}
	}
	for i := range s.Nodes {
		for _, r := range s.Nodes[i].Roles {
			step.Owners[r.Txn] = b.sessionAndRetryCount(r.Txn)
		}
	}
	// A schedule shows all its steps, so it omits no result.
	if b.play == nil {
		step.Omitted = max(d.numStepResults-len(d.recentResults), 0)
	}
	b.addResults(&step)
	b.addWholeResults(&step)
	for _, c := range b.clients {
		if len(c.Waits) > 0 {
			step.Waiting = append(step.Waiting, c.Name)
		}
	}
	// Waiting lists all that cannot go on, for whichever reason.
	for _, v := range b.driver.sess.Services() {
		if v.State == "stopped" || v.State == "waiting" {
			step.Waiting = append(step.Waiting, v.Name)
		}
	}
	return step
}

// keysInTexts returns the keys of a scene's texts that may have to be cut: those of log records, of
// buffered writes, of scans and of Percolator's locks, and the bounds of ranges.
func (b *sceneBuilder) keysInTexts() (keys []string) {
	add := func(key string) {
		if keyfit.IsLong(key) {
			keys = append(keys, formatData(key))
		}
	}
	for i := range b.summaries {
		summary := &b.summaries[i]
		for k := range summary.Log {
			// A card may have to cut even a short key among the first of a record, which it lists.
			// A key of a few letters is not worth its cost in each frame.
			const maxListed, fewLetters = 5, 6
			position := 0
			for key := range recordtext.Keys(&summary.Log[k].Payload) {
				position++
				if position <= maxListed && len(key) > fewLetters && !keyfit.IsLong(key) {
					keys = append(keys, lang.Escape(key))
				}
				add(key)
			}
		}
		for k := range summary.Parts {
			add(summary.Parts[k].Key)
			for _, w := range summary.Parts[k].Unsent {
				// A card may have to cut even a short key of these.
				keys = append(keys, formatData(w.Key))
			}
		}
	}
	for _, r := range b.driver.recentResults {
		for _, pair := range firstN(r.Pairs, maxTextLen) {
			add(pair.Key)
		}
	}
	for _, l := range b.percolatorLocks {
		add(l.PrimaryKey)
	}
	for _, r := range b.ranges {
		add(r.From)
	}
	return keys
}

// keepSplitTxnInFocus keeps a split transaction first in focus until the next write, because the reads
// that follow it show its damage. A statement that names a transaction, such as WHY T4, still moves
// the focus.
func (b *sceneBuilder) keepSplitTxnInFocus() {
	d := b.driver
	namesTxn := func(r *result.Result) bool { return r.Subject != "" && r.By == "" }
	isRequested := slices.ContainsFunc(lastN(d.recentResults, d.numStepResults), namesTxn)
	if len(b.focus.Txns) == 0 || isRequested || d.showsLoad() {
		return
	}
	writer := latestWriter(b.traceFrom(d.firstUnhiddenSeq))
	isWriterInFocus := len(txntrace.Writers(b.model(b.focus.Txn()).Participants)) > 0
	if writer == b.focus.Txn() || isWriterInFocus || b.model(writer).SplitKind() == txntrace.NotSplit {
		return
	}
	unfinished := slices.DeleteFunc(b.focus.Txns, func(txn uint64) bool {
		return txn == writer || b.txnView(txn).Txn == 0
	})
	b.focus.Txns = append([]uint64{writer}, unfinished...)
}

// latestWriter returns the transaction of the latest write of a key or of a log record, or 0.
func latestWriter(trace []engine.TraceView) uint64 {
	for i := range slices.Backward(trace) {
		v := &trace[i]
		if v.Txn != 0 && (v.EventKind() == engine.TraceAppend || txntrace.IsWriteOf(v, v.Key())) {
			return v.Txn
		}
	}
	return 0
}

// focusOnLastCommit adds the latest commit to the focus. Once the user has disturbed a script, an
// account replaces its captions, and should explain that commit rather than the reads with which
// the script goes on.
func (b *sceneBuilder) focusOnLastCommit() {
	for _, v := range slices.Backward(b.trace) {
		isSend := v.EventKind() == engine.TraceSend
		if isSend && v.MessageType() == view.MsgOnePhase {
			// A one-phase commit has no protocol to explain.
			return
		}
		if isSend && v.MessageType() == view.MsgPrepare {
			if !slices.Contains(b.focus.Txns, v.Txn) {
				b.focus.Txns = append(b.focus.Txns, v.Txn)
			}
			return
		}
	}
}

// addWholeResults adds the results of the latest step, and lists those whose text has a picture or a table.
func (b *sceneBuilder) addWholeResults(step *scene.Step) {
	facts := &step.Facts
	results := slices.Clone(lastN(b.driver.recentResults, b.driver.numStepResults))
	if len(results) > 0 {
		facts.StepResults = func() []*result.Result { return results }
	}
	for _, r := range results {
		if r.Pieces != nil {
			facts.PictureResults = append(facts.PictureResults, r)
		}
	}
}
