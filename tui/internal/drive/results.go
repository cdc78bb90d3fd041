package drive

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// This file formats the latest results as rows of the form "session statement → answer detail". The
// answer is a few words, and the detail explains it. A row leaves out what another part of the
// screen says.

func (b *sceneBuilder) addResults(step *scene.Step) {
	d := b.driver
	var rows []scene.Result
	for i, r := range d.recentResults {
		isNew := i >= len(d.recentResults)-d.numStepResults
		// The schedule of a PLAY shows the results of its steps and of the PLAY itself, and hides
		// earlier ones.
		precedesSchedule := b.play != nil && !isNew
		givesWayToSchedule := isShownBySchedule(r) || r == d.lastPlayResult() || precedesSchedule
		// A session's own row shows a wait while it lasts.
		if r.Status != session.Waiting && !givesWayToSchedule {
			rows = append(rows, b.resultRow(r, isNew))
		}
	}
	b.markWounded(rows)
	// If Results is nil, the screen lists each session's last statement instead. An empty list
	// prevents that, because the script may hide that statement, or the schedule may show it.
	if hasHiddenStatements := d.firstUnhiddenSeq > 0; hasHiddenStatements || b.play != nil {
		step.Results = []scene.Result{}
	}
	step.Facts.HasPromptResults = d.isFromPrompt
	for _, row := range rows {
		row.Tone = row.Status.Tone()
		step.Results = append(step.Results, row)
	}
}

// resultRow formats r. isNew means that r is a result of the latest step.
func (b *sceneBuilder) resultRow(r *session.Result, isNew bool) (row scene.Result) {
	row.Session = sanitize(r.Session)
	row.Statement = sanitizeSentence(strings.ReplaceAll(r.Statement, "\n", " "), maxDetailLen)
	named := b.driver.withTxnNames(r)
	row.Answer, row.Status = answerOf(named)
	row.Detail = b.resultDetail(named)
	row.IsNew = isNew
	row.IsTrivial = r.Begun != nil || isPlainSuccess(r)
	// KILL, for example, is part of no transaction, even if its session has an open one.
	if focus.IsPartOfTxn(r.Stmt) {
		row.Txn = r.Txn
	}
	if isRecoveryOfOneNode(r) {
		// The second sentence has the transactions in doubt.
		sentences := slices.Clone(named.Told)
		if isNew {
			// The answer has the replay.
			sentences[0] = r.Restarts[0].Node + " is up"
		}
		row.Detail = sanitizeTo(strings.Join(sentences, "; "), maxDetailLen)
	}
	if replay := describeReplay(r); replay != "" && isNew {
		row.Answer = replay
		row.IsTrivial = false
	}
	if isPlayResult(r) || isScheduleAnalysis(r) {
		// The answer, or the title of its table, lists the schedule.
		row.Statement = lang.Keyword(r.Stmt)
	}
	if isScheduleStep(r) {
		// The step has failed, since the schedule shows the others. Its text, such as r1(A), names
		// its transaction.
		row.Txn = ""
		row.Statement = sanitize(r.Subject)
	}
	if r.Error != nil {
		row.Repair = result.DiagnosisOf(r.Error).Instruction()
	}
	isOutcomeUnknown := r.Error != nil && r.Error.Code == errcode.OutcomeUnknown
	// The divider explains the subject's unknown outcome, so a row without room for Detail may just
	// say what to do.
	if isOutcomeUnknown && focus.ParseTxn(r.Txn) == b.subject.ID {
		row.Advice = sanitizeTo(strings.TrimSpace(named.Error.Advice), maxDetailLen)
	}
	b.refineAnswer(&row, r)
	return row
}

// refineAnswer rewords the answer in the row of r where the plain one would omit what matters, such as an
// anomaly, a wait or a warning.
func (b *sceneBuilder) refineAnswer(row *scene.Result, r *session.Result) {
	switch {
	case len(r.Anomalies) > 0:
		var names []string
		for _, a := range anomaliesInCausalOrder(r) {
			names = append(names, cmp.Or(a.TextbookName, a.Name))
		}
		row.Answer, row.Detail = sanitize("anomaly: "+strings.Join(slices.Compact(names), ", ")), ""
	case isCheckResult(r) && r.Error == nil:
		// The detail has the whole verdict of CHECK.
		row.Answer, row.Detail = cmp.Or(row.Detail, row.Answer), ""
	case isEmptyDiagram(r):
		row.Answer = "nothing to draw"
		row.IsTrivial = false
	case row.IsTrivial && r.Text != "":
		// The statement's output, like that of WHY, is a text in the picture's place.
		row.Detail = ""
		if b.driver.isShownAbove(r, row.IsNew) {
			row.Answer = "shown above"
			row.IsShownAbove = true
		}
	case r.Begun != nil && r.Error == nil:
		row.Answer = b.answerOfBegin(r)
	case r.Error == nil && b.hasWaitedForTxn(r):
		row.Answer += ", after waiting"
		row.IsTrivial = false
	}
	// The row shows the statement that has run, and outlasts the notice that explains it.
	if r.HasSubstitution() && r.Error == nil {
		row.Answer += ", in place of READ UNCOMMITTED"
		row.IsTrivial = false
	}
	// The warning itself is shown only until the next line.
	if len(r.Warnings) > 0 && r.Error == nil && !isScheduleAnalysis(r) {
		row.Answer += ", with a warning"
		row.Status = scene.Unresolved
		row.IsTrivial = false
	}
}

// countMessagesOfCommit gives an autocommit statement the number of messages that WHY counts. The cost of
// such a statement includes the reads and lock requests that precede its commit.
func (d *Driver) countMessagesOfCommit(r *session.Result) {
	// Reading the trace is slow, and needless for a statement that has only a commit's request and reply.
	const minMessages = 2
	if !r.HasAuto || r.Auto.CommitTS == 0 || r.Cost.Messages <= minMessages {
		return
	}
	txn := focus.ParseTxn(r.Txn)
	events := d.sess.Cluster().Tooling().TxnEvents(txn)
	// The count is 0 if the trace lacks the commit.
	if numMessages := txntrace.Read(events, txn).Cost().Messages; numMessages > 0 {
		r.Cost.Messages = min(r.Cost.Messages, int64(numMessages))
	}
}

// isShownAbove reports whether the text of r is still in the picture's place: as a table that has not been
// closed, or as the picture that the latest step has asked for, if no table covers that.
func (d *Driver) isShownAbove(r *session.Result, isNew bool) bool {
	if len(d.tables) > 0 {
		return slices.Contains(d.tables, r)
	}
	switch r.Stmt.(type) {
	case lang.Diagram:
		return isNew && d.isDiagramRequested
	case lang.Timeline:
		return isNew && d.timeline.isRequested
	case lang.Raft:
		return isNew
	}
	return false
}

// isEmptyDiagram reports whether explainEmptyDiagram has removed the drawing of r.
func isEmptyDiagram(r *session.Result) bool {
	st, isDiagram := r.Stmt.(lang.Diagram)
	return isDiagram && st.File == "" && r.Error == nil && r.Text == ""
}

func (b *sceneBuilder) answerOfBegin(r *session.Result) string {
	return b.name(focus.ParseTxn(r.Txn)) + " began"
}

// summarize returns the answer and the detail of a result, with names for its transactions.
func (b *sceneBuilder) summarize(r *session.Result) (answer, more string, status scene.Status) {
	named := b.driver.withTxnNames(r)
	answer, status = answerOf(named)
	if r.Begun != nil && r.Error == nil {
		answer = b.answerOfBegin(r)
	}
	return answer, answerDetail(named), status
}

// resultDetail returns the text beside an answer, without what another part of the screen explains.
func (b *sceneBuilder) resultDetail(r *session.Result) string {
	isTyped := r.File == typedFile
	script := b.driver.script
	isExplainedByScript := r.Error != nil && !isTyped && script.hasCaptions && script.expectsError(r)
	switch {
	case r.Error != nil && b.isDeadlockVictim(focus.ParseTxn(r.Txn)):
		// The wait-for graph gives the reason.
		return ""
	case isExplainedByScript, b.hasReminder(r):
		// The script or a warning says how to go on, so omit the advice.
		// The message ends with the advice.
		causeLen := len(r.Error.Message) - len(r.Error.Advice)
		cause := sanitizeSentence(r.Error.Message[:max(causeLen, 0)], maxDetailLen)
		// The warning names no fault.
		if diagnosis := result.DiagnosisOf(r.Error).Text(); isTyped && diagnosis != "" {
			return strings.TrimSpace(cause) + " " + diagnosis
		}
		return cause
	}
	text := answerDetail(r)
	// The user should get more than "ok", so add the sentence with which the REPL confirms the
	// statement. A script's statement needs no confirmation, and a table is one already.
	if saysOnlyOK := text == "" && isPlainSuccess(r); saysOnlyOK && isTyped && !isTableResult(r) {
		return sanitizeSentence(repl.Summary(r), maxDetailLen)
	}
	return text
}

// hasWaitedForTxn reports whether another transaction has blocked the statement of a recent result.
func (b *sceneBuilder) hasWaitedForTxn(r *session.Result) bool {
	if !r.Resumed {
		return false
	}
	results := b.driver.recentResults
	for _, earlier := range slices.Backward(results[:slices.Index(results, r)]) {
		if earlier.Session == r.Session && earlier.Status == session.Waiting {
			if earlier.WaitsFor.Txn != 0 {
				return true
			}
			break
		}
	}
	// A statement that was stepped has reported only its wait for the next step.
	t := b.model(focus.ParseTxn(r.Txn))
	wait := t.LastOfKind(txntrace.Now, engine.TraceWait)
	if wait == nil {
		return false
	}
	waiter := t.LastOfKind(wait.Seq, engine.TraceSubmit)
	return waiter != nil && isSubmitOf(waiter, r.Stmt)
}

// isSubmitOf reports whether a TraceSubmit event can be that of st.
func isSubmitOf(submit *txntrace.Event, st lang.Stmt) bool {
	op, _ := session.OpOf(st)
	hasSameKey := op.Kind == engine.OpScan || submit.Key() == op.Key
	return submit.Statement() == lang.Keyword(st) && hasSameKey
}

// markWounded marks the last result of a transaction that an older one has aborted between two
// statements (wound-wait). Its client learns of the abort only from its next statement.
func (b *sceneBuilder) markWounded(rows []scene.Result) {
	hasLaterRow := map[uint64]bool{}
	for i := range slices.Backward(rows) {
		row := &rows[i]
		txn := focus.ParseTxn(row.Txn)
		// A failed transaction has been aborted, but not yet ended by its client.
		isStillOpen := b.txnView(txn).State == view.TxnFailed
		// Neutral is the status of an ordinary read or write.
		looksSuccessful := row.Status == scene.Neutral && !hasLaterRow[txn]
		if b.fateOf(txn) == engine.TraceWounded && isStillOpen && looksSuccessful {
			row.Answer += ", then wounded"
			row.Status = scene.Failed
			row.IsTrivial = false
		}
		hasLaterRow[txn] = true
	}
}
