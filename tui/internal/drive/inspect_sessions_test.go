package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/waitfor"
	"conclave/repl"
	"conclave/repl/diagnosis"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

func (in *inspection) checkHeader() {
	s, open := in.s, in.unfinished(in.s.Txn)
	isolation := cmp.Or(open.Isolation, in.d.sess.Setting("isolation"))
	mode := cmp.Or(open.Mode, in.d.sess.Setting("mode"))
	id, _ := protocol.Lookup(in.d.sess.Setting("protocol"))
	isDefault := open.Txn == 0
	defaults := newSettings(id, in.d.sess.Setting("isolation"), in.d.sess.Setting("mode"))
	firstRequest, hasBegin := "", false
	isInFocus := func(e *engine.TraceView) bool { return s.Txn != 0 && e.Txn == s.Txn }
	for _, e := range in.events(0, isInFocus) {
		isCommitRequest := isOneOf(e.MessageType(), view.MsgPrepare, view.MsgOnePhase)
		if e.EventKind() == engine.TraceSubmit {
			id = protocol.ID(e.Payload.Protocol)
			isolation, mode = e.Payload.Isolation, e.Payload.Mode
			hasBegin = hasBegin || e.Statement() == "BEGIN"
			isDefault = !hasBegin && newSettings(id, isolation, mode) == defaults
		} else if e.EventKind() == engine.TraceSend && isCommitRequest {
			firstRequest = cmp.Or(firstRequest, e.MessageType())
		}
	}
	isOnePhase := firstRequest == view.MsgOnePhase && id != protocol.None && hasBegin
	if isDefault || in.followsSet() {
		id = defaults.protocol
		isolation, mode = defaults.level, defaults.mode
		isDefault = true
		isOnePhase = false
	}
	timestamps := in.d.sess.Setting("timestamps")
	cluster := onlyIf(in.c.Replicas() > 1, fmt.Sprintf(", %d replicas", in.c.Replicas())) +
		onlyIf(timestamps != "oracle", ", "+timestamps)
	title := cmp.Or(onlyIf(isOnePhase, "one-phase commit"), id.Describe().Title)
	in.equal("the protocol", s.Protocol, title+cluster)
	abbrev := cmp.Or(onlyIf(isOnePhase, "1PC"), id.Describe().Abbrev)
	in.equal("the short protocol", s.Step.ShortProtocol, abbrev+cluster)
	level := cmp.Or(onlyIf(mode == "locking", "two-phase locking"), isolation)
	in.equal("the isolation level", s.Isolation, level)
	in.equal("has the defaults", s.Step.IsDefault, isDefault)
	in.equal("the seed and the time",
		[]any{s.Seed, s.Now}, []any{in.d.sess.Seed(), time.Duration(in.c.Now())})
	breakpoint, _ := in.c.PausedAt()
	in.equal("the mode", s.Mode, cmp.Or(onlyIf(breakpoint.Now, scene.Held), scene.Free))
}

// followsSet reports whether a change of the defaults is newer than the transaction in focus.
func (in *inspection) followsSet() (follows bool) {
	isOver := in.unfinished(in.s.Txn).Txn == 0 && !in.isInStep(in.s.Txn)
	for i, r := range in.d.recentResults {
		set, _ := r.Stmt.(lang.Set)
		if r.Error == nil && isOneOf(set.Name, "protocol", "isolation", "mode", "dialect") {
			follows = isOver || len(in.d.recentResults)-i <= in.d.numStepResults
		} else if focus.IsPartOfTxn(r.Stmt) || r.Subject != "" {
			follows = false
		}
	}
	return follows && in.chosen == 0
}

// hasWaited reports whether the statement of the ith recent result has waited for a transaction.
func (in *inspection) hasWaited(i int) bool {
	r := in.d.recentResults[i]
	if !r.Resumed || r.Error != nil {
		return false
	}
	var running, blocked string
	for _, e := range in.events(0, func(e *engine.TraceView) bool { return e.Txn == idOf(r.Txn) }) {
		switch e.EventKind() {
		case engine.TraceSubmit:
			running = e.Detail
		case engine.TraceWait:
			blocked = running
		}
	}
	report := lastOf(where(in.d.recentResults[:i], func(earlier *session.Result) bool {
		return earlier.Session == r.Session && earlier.Status == session.Waiting
	}))
	// The trace writes the bounds of a SCAN in another way, and adds the amount that an INCR omits.
	areScans := strings.HasPrefix(blocked, "SCAN") && strings.HasPrefix(r.Statement, "SCAN")
	return areScans || blocked == r.Statement || blocked == r.Statement+" 1" || (report != nil && report.WaitsFor.Txn != 0)
}

// checkLine checks the driver's record of a line that has run at once, on which the other checks
// rely.
func (in *inspection) checkLine(
	results []session.Result, before *scene.Scene, from uint64, wereActive []string,
) {
	in.equal("the first event of the line",
		[]uint64{in.s.NewFrom, in.s.Step.Start}, []uint64{from, from})
	in.equal("changes are marked against the scene before the line",
		in.d.action.before == before, true)
	latest := tail(in.d.recentResults, in.d.numStepResults)
	kept := mapped(latest, func(r *session.Result) session.Result { return *r })
	want := slices.Clone(tail(results, 24))
	for i := range min(len(want), len(kept)) {
		// A resumed statement also has the warnings that came with its wait.
		if numEarlier := len(kept[i].Warnings) - len(want[i].Warnings); want[i].Resumed && numEarlier > 0 {
			want[i].Warnings = slices.Concat(kept[i].Warnings[:numEarlier], want[i].Warnings)
		}
		// An autocommit write has the count of WHY, which begins at the commit.
		if r := &want[i]; r.HasAuto && r.Auto.CommitTS != 0 {
			if n := int64(txntrace.Of(in.c, idOf(r.Txn)).Cost().Messages); n > 0 {
				r.Cost.Messages = min(r.Cost.Messages, n)
			}
		}
	}
	in.equal("the results of the line", kept, want)
	omitted := onlyIf(in.shownPlay().Entries == nil, len(results)-len(kept))
	in.equal("the omitted results", in.s.Step.Omitted, omitted)
	last := lastOf(results)
	isPicture := last.Error == nil &&
		(isA[lang.Timeline](last.Stmt) || isA[lang.Diagram](last.Stmt))
	in.equal("the picture was asked for", in.s.Step.IsRequested, isPicture)
	var active []string
	notice := ""
	for i, r := range slices.Backward(results) {
		isOutdated := isA[lang.BreakClear](r.Stmt) && i < len(results)-1
		notes := where(in.d.withTxnNames(&r).Notes, func(note string) bool { return !in.isOnACard(note) && !isOutdated })
		if isA[lang.KillClient](r.Stmt) && r.Told != nil {
			notes = slices.Concat(r.Told[1:], notes)
		}
		text := strings.Join(notes, "; ")
		notice = cmp.Or(notice, onlyIf(r.Precedence == nil && r.File == "-", text))
		isInspection := r.Rows != nil || r.Text != "" || r.Anomalies != nil
		if !isInspection && !isA[lang.Use](r.Stmt) {
			active = append(active, r.Session)
		}
	}
	in.equal("the notice", in.s.Notice, cut(notice, 2*maxDetailLen))
	recent := head(distinct(append(active, wereActive...)), 16)
	in.equal("the most recently active sessions", in.d.recentSessions, recent)
}

func (in *inspection) checkSessions() {
	var want []scene.Session
	var waiting []string
	for _, c := range in.d.sess.Clients() {
		row := in.wantSession(c)
		want = append(want, row)
		waiting = append(waiting, onlyIf(len(c.Waits) > 0, c.Name))
		for _, v := range slices.Backward(in.sagasOf(c.Name)) {
			ofSaga := sagaRow(&v)
			ofSaga.Ago = row.Ago
			ofSaga.Tone = ofSaga.status.Tone()
			want = append(want, ofSaga.Session)
		}
	}
	for _, v := range in.d.sess.Services() {
		row := &want[slices.IndexFunc(want, func(s scene.Session) bool { return s.Name == v.Name })]
		row.Statement = "WHEN " + v.Prefix
		row.Open = v.Doing != ""
		row.More = onlyIf(row.Open, "handling "+v.Doing)
		row.Answer = map[string]string{
			"stopped": "stopped ",
			"waiting": "waits ",
		}[v.State] + "at @" + v.Position
		row.Tone = map[string]diagram.Tone{
			"stopped": diagram.Bad,
			"waiting": diagram.Doubt,
		}[v.State]
		waiting = append(waiting, onlyIf(v.State != "running", v.Name))
	}
	in.equal("the sessions", withoutMarks(in.s.Sessions), tail(want, 100))
	in.equal("the waiting sessions", strings.Join(in.s.Step.Waiting, " "), joined(" ", waiting...))
}

func (in *inspection) wantSession(c session.ClientView) scene.Session {
	row := scene.Session{Name: c.Name, Current: c.Current, Open: c.Txn != "", Ago: 16}
	isOfLastTxn := c.LastTxn != 0 && (c.Last == nil || focus.IsPartOfTxn(c.Last.Stmt))
	row.Txn = cmp.Or(c.Txn, onlyIf(isOfLastTxn, phrase.Txn(c.LastTxn)))
	if i := slices.Index(in.d.recentSessions, c.Name); i >= 0 {
		row.Ago = i
	}
	if len(c.Waits) == 0 {
		if c.Last != nil {
			row.Statement = cut(c.Last.Statement, maxTextLen)
			last := in.d.withTxnNames(c.Last)
			row.Answer, row.Tone = Answer(last)
			row.More = answerDetail(last)
			if last.Begun != nil {
				row.Answer = in.name(idOf(last.Txn)) + " began"
			}
		}
		if c.Failed && row.Answer == "ok" {
			row.Answer, row.Tone = in.name(idOf(c.Txn))+" has failed", diagram.Bad
		}
		return row
	}
	w := lastOf(c.Waits)
	attempt := in.d.sess.TxnOf(c.Name)
	row.Txn = cmp.Or(onlyIf(w.Txn != "" && attempt != 0, phrase.Txn(attempt)), w.Txn, c.Txn)
	row.Statement = cut(w.Statement, maxTextLen)
	row.Tone = diagram.Doubt
	request := waitfor.Find(in.c.Waits(), row.Txn, w.For.Key)
	switch {
	case request != nil && isOneOf(w.For.Reason, view.WaitLock, view.WaitStep):
		row.Answer = "waits " + waitfor.Describe(request, in.name)
	case w.For.Key != "" && w.For.Txn == 0:
		row.Answer = "waits for a reply"
	case w.For.Reason == view.WaitStep:
		row.Answer, row.Tone = "in progress", diagram.Plain
		row.More = onlyIf(!in.d.UnderWay(), "AUTO is OFF: RUN finishes it")
	default:
		row.Answer = cmp.Or(map[string]string{
			view.WaitBreakpoint: "at a breakpoint",
			view.WaitTTL: "waits for " + literal(w.For.Key) +
				": ttl of " + in.name(w.For.Txn),
			view.WaitInDoubt: onlyIf(w.For.Key != "",
				"waits for "+literal(w.For.Key)+": "+in.name(w.For.Txn)+" in doubt"),
		}[w.For.Reason], "waits "+diagnosis.Wait(w.For))
	}
	return row
}

func (in *inspection) allSagas() (views []sagaView) {
	for _, snapshot := range in.d.sess.Sagas() {
		views = append(views, *in.d.newSagaView(snapshot))
	}
	return views
}

// sagasOf returns a session's latest saga, and those that it has not finished.
func (in *inspection) sagasOf(owner string) []sagaView {
	return where(in.allSagas(), func(v sagaView) bool {
		return v.Owner == owner && (v.Latest || !v.State.Over())
	})
}

// sagaWrittenBy returns the saga whose record a transaction has written, or the zero value.
func (in *inspection) sagaWrittenBy(txn uint64) sagaView {
	return find(in.allSagas(), func(v sagaView) bool {
		return in.events(0, func(e *engine.TraceView) bool {
			return e.Txn == txn && e.Statement() == "PUT" && e.Key() == saga.Key(v.Name)
		}) != nil
	})
}

// wantSaga returns the saga of the picture and of the verdict, and whether it has run in the step.
func (in *inspection) wantSaga() (v sagaView, hasRun bool) {
	writers := map[uint64]bool{}
	for _, e := range in.trace {
		if e.Statement() == "PUT" && strings.HasPrefix(e.Key(), "saga/") {
			writers[e.Txn] = in.sagaWrittenBy(e.Txn).Name != ""
		}
	}
	if last := lastOf(in.recent(0, func(e *engine.TraceView) bool { return writers[e.Txn] })); last != nil {
		v = in.sagaWrittenBy(last.Txn)
		hasRun = last.Seq >= in.s.Step.Start
	}
	owner := find(in.d.recentSessions, func(name string) bool {
		return name == v.Owner || in.sagasOf(name) != nil
	})
	if hasRun || isOneOf(owner, "", v.Owner) {
		return v, hasRun
	}
	return in.sagasOf(owner)[0], false
}

func (in *inspection) checkSaga() {
	v, _ := in.wantSaga()
	row := sagaRow(&v)
	terms := strings.NewReplacer("undoing", "compensating", "undone", "compensated")
	deadline := cmp.Or(onlyIf(v.Expired, "expired at "+v.Deadline.String()),
		onlyIf(v.isOverdue || (v.Timeout > 0 && v.State == saga.Open), "deadline "+v.Deadline.String()))
	deadline += onlyIf(v.isExpiryDisabled, ", cannot expire")
	in.equal("the saga's deadline", in.s.Step.Facts.SagaDeadline, deadline)
	state := terms.Replace(strings.TrimSuffix(row.Answer, ", "+deadline))
	want := scene.Saga{Name: v.Name, Owner: v.Owner, State: state, Tone: row.status.Tone()}
	add := func(key, compensation, state string, tone diagram.Tone) {
		if state != "compensated" {
			want.Current = len(want.Steps)
		}
		want.Steps = append(want.Steps, scene.SagaStep{
			Number:       len(want.Steps) + 1,
			Key:          key,
			Node:         in.rangeOf(key).Node,
			State:        state,
			Compensation: compensation,
			Status:       statusOfTone[tone],
			Tone:         tone,
		})
	}
	isCanceled := isOneOf(v.State, saga.Undoing, saga.Stuck, saga.Undone)
	for i, step := range v.Steps {
		switch {
		case i >= v.Standing:
			add(step.Label, step.Undo, "compensated", diagram.Doubt)
		case isCanceled && i+1 == v.Standing:
			add(step.Label, step.Undo, terms.Replace(string(v.State)), row.status.Tone())
		default:
			add(step.Label, step.Undo, "committed", diagram.Good)
		}
	}
	last := in.d.lastStatementOn(&v)
	if v.Running != "" {
		add(v.Running, "", "running", diagram.Plain)
	} else if do, isStep := last.Stmt.(lang.Do); isStep && isCanceled && last.Error != nil {
		add(do.Writes.Keys()[0], "", "failed", diagram.Bad)
	}
	// This comparison leaves out the texts of the actions and the failures.
	got := *in.s.Saga
	got.Steps = mapped(got.Steps, func(step scene.SagaStep) scene.SagaStep {
		step.Action, step.Failure = "", ""
		return step
	})
	in.equal("the saga", got, want)
}

var statusOfTone = map[diagram.Tone]scene.Status{
	diagram.Good: scene.Succeeded, diagram.Doubt: scene.Unresolved, diagram.Bad: scene.Failed,
}

func (in *inspection) checkResults() {
	var want []scene.Result
	hasSchedule, order := in.shownPlay().Entries != nil, in.order()
	for i, r := range in.d.recentResults {
		isNew := len(in.d.recentResults)-i <= in.d.numStepResults
		hasReason := r.Error != nil &&
			(r.Error.Code != errcode.Deadlock || isA[lang.Status](r.Stmt))
		isShownBySchedule := r.By == play.By && r.Subject != "" && !hasReason
		switch {
		case r.Status == session.Waiting, r == order, isShownBySchedule, hasSchedule && !isNew:
		default:
			row := in.wantResult(r, isNew)
			if r.Error != nil {
				d := result.DiagnosisOf(r.Error)
				row.Repair = d.Instruction()
			}
			if isRecoveryOfOneNode(r) {
				row.Detail = sanitizeTo(strings.Join(in.d.withTxnNames(r).Told, "; "), maxDetailLen)
			}
			// The cards have no note on a restart that began before the latest step.
			if replay := cmp.Or(in.wantReplay(r), describeReplay(r)); replay != "" && isNew {
				row.Answer = replay
				row.Detail = strings.Replace(row.Detail, ": "+replay, "", 1)
				row.IsTrivial = false
			}
			if in.hasWaited(i) {
				row.Answer += ", after waiting"
				row.IsTrivial = false
			}
			if r.Warnings != nil && r.Error == nil && !isScheduleAnalysis(r) {
				row.Answer += ", with a warning"
				row.Tone, row.IsTrivial = diagram.Doubt, false
			}
			want = append(want, row)
		}
	}
	for i := range want {
		row, txn := &want[i], idOf(want[i].Txn)
		isLast := !slices.ContainsFunc(want[i+1:], func(later scene.Result) bool {
			return later.Txn == row.Txn
		})
		isWounded := isLast && in.unfinished(txn).State == view.TxnFailed &&
			in.wantBox(txn).Fate == "wounded"
		if isWounded && row.Tone == diagram.Plain {
			row.Answer, row.Tone = row.Answer+", then wounded", diagram.Bad
			row.IsTrivial = false
		}
		row.Status = statusOfTone[row.Tone]
	}
	in.equal("the sessions replace the results",
		in.s.Step.Results == nil, want == nil && !hasSchedule)
	in.equal("the results", in.s.Step.Results, want)
}

func (in *inspection) wantResult(r *session.Result, isNew bool) scene.Result {
	isRequestedPicture := (isA[lang.Diagram](r.Stmt) && in.d.isDiagramRequested) ||
		(isA[lang.Timeline](r.Stmt) && in.d.timeline.isRequested) || isA[lang.Raft](r.Stmt)
	isShown := slices.Contains(in.d.tables, r) || (isNew && isRequestedPicture && in.s.Step.Tables == nil)
	r = in.d.withTxnNames(r)
	row := scene.Result{
		Session:   r.Session,
		Statement: cut(r.Statement, maxDetailLen),
		Detail:    answerDetail(r),
		IsNew:     isNew,
	}
	row.Answer, row.Tone = Answer(r)
	row.IsTrivial = row.Answer == "ok" || r.Begun != nil
	switch {
	case r.By == play.By && r.Subject != "":
		row.Statement = r.Subject
	case isA[play.Stmt](r.Stmt) && r.HasValue, r.Precedence != nil:
		row.Statement = strings.Fields(r.Statement)[0]
	case lang.RowOf(r.Stmt).Does.Has(lang.Begins | lang.Transactional | lang.Ends):
		row.Txn = r.Txn
	}
	switch {
	case r.Error != nil:
		isVictim := slices.ContainsFunc(in.deadlocks(), func(e *engine.TraceView) bool {
			return e.Txn == idOf(r.Txn)
		})
		hasReminder := slices.ContainsFunc(in.s.Step.Facts.Warnings, func(warning string) bool {
			// The advice to retry is outdated once a crash or a wound has aborted the transaction.
			if txn := idOf(r.Txn); in.unfinished(txn).State == view.TxnFailed {
				return strings.HasPrefix(warning, in.name(txn)+" is lost")
			}
			return strings.Contains(warning, " is still open without ") && strings.Contains(warning, r.Statement)
		})
		isFailedWrite := strings.Contains(r.Error.Advice, "without this write") ||
			strings.Contains(r.Error.Advice, "is lost, with all its writes")
		if hasReminder && isFailedWrite {
			row.Detail = cut(strings.TrimSuffix(r.Error.Message, r.Error.Advice), maxDetailLen) + result.DiagnosisOf(r.Error).Text()
		}
		row.Detail = onlyIf(!isVictim, row.Detail)
		isUnknown := r.Error.Code == errcode.OutcomeUnknown && idOf(r.Txn) == in.s.Step.Subject
		row.Advice = onlyIf(isUnknown, cut(strings.TrimSpace(r.Error.Advice), maxDetailLen))
	case r.Begun != nil:
		row.Answer = in.name(idOf(r.Txn)) + " began"
	case row.IsTrivial && r.Text != "":
		row.Answer, row.Detail = cmp.Or(onlyIf(isShown, "shown above"), row.Answer), ""
		row.IsShownAbove = isShown
	case row.IsTrivial && r.File == "-" && !isTableResult(r):
		summary := onlyIf(repl.Summary(r) != r.Statement, repl.Summary(r))
		row.Detail = cmp.Or(row.Detail, cut(summary, maxDetailLen))
	}
	return row
}

// checkNames checks the name and the owner of each transaction that the scene has only as an ID.
func (in *inspection) checkNames() {
	step := &in.s.Step
	drawn := mapped(step.Diagrams, func(d *diagram.Diagram) uint64 { return d.Txn })
	drawable := where(step.Focus.Txns, func(txn uint64) bool {
		return isOneOf(txn, drawn...) || !in.d.Picture(phrase.Txn(txn)).Empty()
	})
	in.equal("the transactions of the diagrams", drawn, drawable)
	in.equal("the names in the diagrams", step.Names, mapped(drawn, in.wantBox))
	named := slices.Concat(
		[]uint64{step.Subject},
		mapped(step.Results, func(r scene.Result) uint64 { return idOf(r.Txn) }),
		mapped(in.s.Sessions, func(s scene.Session) uint64 { return idOf(s.Txn) }),
	)
	owned := drawn
	for _, n := range in.s.Nodes {
		roles := mapped(n.Roles, func(r scene.Role) uint64 { return r.Txn })
		owned = append(owned, roles...)
		named = append(named, roles...)
		summary, _ := in.c.NodeSummary(n.Name, engine.SummaryLimits{})
		for _, p := range summary.Parts {
			if !p.Coordinator && p.Phase != view.PhasePrepared && p.Phase != view.PhaseWaiting {
				named = append(named, p.Txn)
			}
		}
	}
	for _, txn := range distinct(named) {
		in.equal("the name of a transaction", step.TxnNames[txn], in.name(txn))
	}
	for _, txn := range distinct(owned) {
		box := in.wantBox(txn)
		owner := joined(" ", onlyIf(box.Label != "", box.Name), box.Attempt)
		in.equal("the owner of a transaction", step.Owners[txn], owner)
	}
}

// isOnACard reports whether a note says why a node is down, on a screen without a caption.
func (in *inspection) isOnACard(note string) bool {
	hasNote := func(n scene.Node) bool { return note == n.Name+" "+n.Reason }
	return len(in.d.caption.lines) == 0 && slices.ContainsFunc(in.s.Nodes, hasNote)
}

// hasOtherRecoverOf reports whether a statement of the latest step, other than that of r, has restarted a node by name.
func (in *inspection) hasOtherRecoverOf(node string, r *session.Result) bool {
	results := in.d.recentResults
	return slices.ContainsFunc(results[max(0, len(results)-in.d.numStepResults):], func(other *session.Result) bool {
		return other != r && isRecoveryOfOneNode(other) && other.Restarts[0].Node == node
	})
}

// wantReplay returns the answer to a RECOVER from the cards' notes, which are checked against the
// trace.
func (in *inspection) wantReplay(r *session.Result) string {
	stmt, isRecover := r.Stmt.(lang.Recover)
	if !isRecover || r.Error != nil {
		return ""
	}
	isOfSeveral := stmt.All || stmt.Others != ""
	var parts []string
	for _, n := range in.s.Nodes {
		notes := where(n.Story, func(note string) bool {
			return strings.Contains(note, "replayed")
		})
		if len(notes) != 1 || in.hasOtherRecoverOf(n.Name, r) {
			continue
		}
		_, records, _ := strings.Cut(notes[0], "replayed ")
		switch {
		case isOfSeveral && parts == nil:
			parts = append(parts, "replayed "+records+" on "+n.Name)
		case isOfSeveral:
			parts = append(parts, strings.Fields(records)[0]+" on "+n.Name)
		case n.Name == stmt.Node.String():
			return strings.Replace(notes[0], "loaded checkpoint", "loaded a checkpoint", 1)
		}
	}
	return strings.Join(parts, ", ")
}
