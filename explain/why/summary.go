package why

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// summary returns the first sentence of an account.
func (w *writer) summary() string {
	if w.harm != nil {
		return w.summaryOfHarm()
	}
	switch w.Ending.State {
	case txntrace.Committed:
		return w.summaryOfCommit()
	case txntrace.Aborted:
		return w.summaryOfAbort()
	case txntrace.Split:
		return w.summaryOfSplit()
	case txntrace.InDoubt:
		text := w.fullName + " " + w.describeDoubt(w.participantsInDoubt())
		if w.LastRecord(view.RecordPreparedTxn) != nil && !w.Ending.IsDecided() {
			return text + ", because it is prepared, and no client has decided it."
		}
		return text + w.because(w.origins(w.WhyAllUninformed()...)) + "."
	case txntrace.Unknown:
		return w.summaryOfUnknown()
	case txntrace.Waiting:
		wait := w.Coordinator.Wait
		return fmt.Sprintf("%s waits for %s on %s.", w.fullName, w.quote(wait.Key()), wait.Node)
	case txntrace.Committing:
		return w.summaryOfCommitting()
	}
	return w.summaryOfOpen()
}

func (w *writer) summaryOfUnknown() string {
	causes := w.WhyUndecided(txntrace.Now)
	if crash := w.Coordinator.Crash; crash != nil {
		causes = append(causes, crash.Event)
	}
	text := "No running node knows the outcome of " + w.fullName
	if len(w.Ending.Committed) > 0 && !w.HasHeuristic() {
		text = w.fullName + " committed on " + w.names(actorsOf(w.Ending.Committed)) + ", and its outcome elsewhere is unknown"
	} else if w.Coordinator.Crash == nil && w.hasUncommittedEntry() {
		text = w.fullName + " is undecided"
	}
	return text + w.because(w.origins(causes...)) + "."
}

func (w *writer) summaryOfCommitting() string {
	if origins := w.origins(w.WhyUndecided(txntrace.Now)...); origins != nil {
		return w.fullName + " is undecided" + w.because(origins) + "."
	}
	for _, p := range w.Voters() {
		if p.HasRejected() && p.Vote.Msg.Is(view.MsgVote) {
			return w.fullName + " is not decided yet, but " + w.render(w.rejectionClause(p.Vote.Msg)) + "."
		}
	}
	if w.LastRecord(view.RecordPreparedTxn) != nil && w.LastRecord(view.RecordCommit) == nil {
		return w.fullName + " is undecided, because it is prepared, and no client has decided it."
	}
	return w.fullName + " is committing, and is not decided yet."
}

func (w *writer) summaryOfOpen() string {
	answer := w.Coordinator.LastAnswer
	isAwaited := func(m *txntrace.Message) bool { return answer == nil || m.Sent.Seq > answer.Seq }
	origins := w.origins(w.WhyUndecided(txntrace.Now)...)
	if origins != nil && slices.ContainsFunc(w.Unanswered(txntrace.Now), isAwaited) {
		return w.fullName + " is waiting for a reply" + w.because(origins) + "."
	}
	if w.HasFailedLastStatement() {
		return w.fullName + " is open, and its last statement failed" + w.because(w.origins(answer)) + "."
	}
	if w.ReadResult() != nil {
		return w.summaryOfRead("is open, and ")
	}
	if _, rule := w.describeContention(); rule == ruleWoundWait {
		return w.fullName + " is open, and " + w.describeWound() + "."
	}
	return w.fullName + " is open."
}

// describeDoubt says where a transaction is in doubt. A participant is so only once PREPARED is durable.
func (w *writer) describeDoubt(participants []*txntrace.Participant) string {
	isSyncing := func(p *txntrace.Participant) bool { return !p.Prepared.IsDurable && !p.Prepared.WasUnsynced }
	if durable := slices.DeleteFunc(slices.Clone(participants), isSyncing); len(durable) > 0 {
		return "is in doubt on " + w.names(actorsOf(durable))
	}
	return "is about to be in doubt on " + w.names(actorsOf(participants))
}

// participantsInDoubt returns the uninformed participants, be they up or down. If others remain, it leaves out a
// participant that is down and will not restart in doubt: its log has the outcome, lacks PREPARED, or is a replica.
func (w *writer) participantsInDoubt() []*txntrace.Participant {
	unaware := w.Unaware()
	inDoubt := slices.DeleteFunc(slices.Clone(w.Ending.Uninformed), func(p *txntrace.Participant) bool {
		restartsInDoubt := slices.Contains(unaware, p) && !p.Prepared.IsEntry() && !w.IsMissingOnDisk(p.Prepared)
		return w.IsDown(p.Node) && !restartsInDoubt
	})
	if len(inDoubt) == 0 {
		return w.Ending.Uninformed
	}
	return inDoubt
}

// find returns the first event of a type, or nil.
func find(events []*txntrace.Event, typ txntrace.EventType) *txntrace.Event {
	if i := slices.IndexFunc(events, func(e *txntrace.Event) bool { return e.Type == typ }); i >= 0 {
		return events[i]
	}
	return nil
}

// has reports whether an event of the lineage satisfies a predicate.
func (w *writer) has(matches func(*txntrace.Event) bool) bool {
	return slices.ContainsFunc(w.lineage, matches)
}

func (w *writer) summaryOfAbort() string {
	origins := w.origins(w.abortOrigins()...)
	if lone := w.loneAborts(); lone != nil {
		origins = append(origins, &clause{who: lone, template: "aborted alone without the rule wait-before-abort"})
	}
	text := w.fullName + w.describeAutocommitRead() + " aborted" + w.because(origins)
	if w.isRolledBack() {
		text = w.fullName + " was rolled back, and changed nothing"
	}
	if lagging := w.laggingClause(); lagging != nil {
		return text + "; " + w.render(lagging) + "."
	}
	return text + "."
}

// describeAutocommitRead names the statement of an autocommit read, whose result shows no transaction. It returns ""
// for any other transaction.
func (w *writer) describeAutocommitRead() string {
	switch first := w.Events[0]; first.Statement() {
	case "GET":
		return " (the statement GET " + w.quote(first.Key()) + ")"
	case "SCAN":
		return " (the statement SCAN)"
	}
	return ""
}

// abortOrigins returns the causes of an abort: those of the first of abortCandidates that has any.
func (w *writer) abortOrigins() []*txntrace.Event {
	for _, events := range w.abortCandidates() {
		if origins := slices.DeleteFunc(w.originEvents(events...), w.hasOnlyDelayedVote); len(origins) > 0 {
			return origins
		}
	}
	return nil
}

// abortCandidates returns the sets of events that can explain an abort, the most decisive first. The first event
// after which the transaction could only abort is not always among those.
func (w *writer) abortCandidates() (candidates [][]*txntrace.Event) {
	c := &w.Coordinator
	abort := w.Ending.Abort
	switch {
	case c.FirstRequest == nil:
	// Without a commit protocol, it takes the failure of every part.
	case w.Protocol == protocol.None && len(w.Voters()) > 1:
		failures := w.FailedRequests(txntrace.Now)
		if c.Crash != nil && slices.ContainsFunc(w.Voters(), isUnasked) {
			failures = append(failures, c.Crash.Event)
		}
		candidates = append(candidates, failures)
	// The coordinator's crash is no cause if a commit of one phase could go on without it, or if a request had failed before.
	case c.Crash != nil && c.AbortReason == "" && c.FirstRequest.Msg.Is(view.MsgOnePhase):
		candidates = append(candidates, w.FailedRequests(txntrace.Now))
	case c.Crash != nil && c.AbortReason == "":
		candidates = append(candidates, w.FailedRequests(c.Crash.Event.Seq))
		// The crash alone leaves a lock of Percolator in doubt, so a fault that has prevented that lock is a cause too.
		if abort == c.Crash.Event && w.Protocol.Describe().ResolvesLazily {
			candidates = append(candidates, append([]*txntrace.Event{abort}, w.FailedRequests(txntrace.Now)...))
		}
	}
	// A participant that learns of a no vote from a peer aborts for that vote, whichever fault has made it ask.
	for _, p := range w.Voters() {
		if abort != nil && abort != c.Abort && p.HasRejected() && p.Vote.Seq < abort.Seq {
			candidates = append(candidates, []*txntrace.Event{p.Vote})
		}
	}
	// A participant that has aborted before the coordinator timed out has only anticipated that abort.
	// The fault that has made it act early is then no cause, if that is only a delay or has only let it decide alone.
	isEarly := w.loneAborts() != nil || slices.ContainsFunc(w.originEvents(abort), (*txntrace.Event).IsDelay)
	if isEarly && c.AbortReason == view.ReasonTimeout {
		candidates = append(candidates, []*txntrace.Event{c.Abort})
	}
	// If the abort has no origin, a participant has aborted on the coordinator's request.
	return append(candidates, []*txntrace.Event{abort}, []*txntrace.Event{c.Abort, c.LastAnswer})
}

// hasOnlyDelayedVote reports whether an origin is a failure of PREPARE or a vote, although the coordinator then got
// every vote, and crashed. Such a failure has made a participant ask early, but has not caused the abort.
func (w *writer) hasOnlyDelayedVote(origin *txntrace.Event) bool {
	crash := w.Coordinator.Crash
	if crash == nil || origin.Type != txntrace.EventFailure || !origin.Msg.Is(view.MsgPrepare, view.MsgVote) {
		return false
	}
	isPrepare := func(m *txntrace.Message) bool { return m.Is(view.MsgPrepare) }
	return w.Coordinator.AbortReason == "" && !slices.ContainsFunc(w.Unanswered(crash.Event.Seq), isPrepare)
}

// loneAborts returns the blocked participants that have aborted alone, or nil if the transaction had aborted before.
func (w *writer) loneAborts() (actors []txntrace.Actor) {
	if !slices.ContainsFunc(w.Ancestry(w.Ending.Abort), (*txntrace.Event).IsLoneDecision) {
		return nil
	}
	for _, e := range w.Omissions {
		actors = append(actors, txntrace.Actor{Node: e.Node})
	}
	return actors
}

func isUnasked(p *txntrace.Participant) bool { return p.Request == nil }

// isRolledBack reports whether the transaction has aborted only because its client asked for that.
func (w *writer) isRolledBack() bool {
	origins := w.abortOrigins()
	return w.Ending.State == txntrace.Aborted && len(origins) == 1 && isRollback(origins[0])
}

// laggingClause says which participants a fault keeps from learning the outcome. It returns nil if there
// are none.
func (w *writer) laggingClause() *clause {
	var lagging []*txntrace.Participant
	for _, p := range w.Unaware() {
		isResolvedLazily := w.Protocol.Describe().ResolvesLazily && w.Coordinator.Crash != nil
		if isResolvedLazily || len(w.WhyUninformed(p, txntrace.Now)) > 0 {
			lagging = append(lagging, p)
		}
	}
	switch {
	case lagging == nil:
		return nil
	case !lagging[0].Prepared.IsEntry():
		return &clause{template: w.describeIgnorance(lagging), who: actorsOf(lagging)}
	}
	// The node of a replica may have the decision in the log of another range.
	c := sentence("the {range|ranges} {whom} (on %s) " + w.describeIgnorance(lagging))
	var leaders []txntrace.Actor
	for _, p := range lagging {
		c.whom = append(c.whom, asActor(p.Range))
		leaders = append(leaders, txntrace.Actor{Node: p.Prepared.Node})
	}
	c.args = []any{w.names(leaders)}
	return c
}

// describeIgnorance returns the predicate of participants that lack the outcome.
func (w *writer) describeIgnorance(lagging []*txntrace.Participant) string {
	neverInformed := slices.DeleteFunc(slices.Clone(lagging), w.HasForgotten)
	switch len(neverInformed) {
	case 0:
		return "{has|have} forgotten that"
	case len(lagging):
		return "{does|do} not know that yet"
	}
	return "{does|do} not know that"
}

// whyLagging returns the ", because ..." that follows a laggingClause, or "".
func (w *writer) whyLagging(lagging *clause) string {
	origins := w.origins(w.WhyAllUninformed()...)
	listed := w.nodeNames(lagging.who)
	for _, c := range origins {
		namesReceivers := c.source().Type == txntrace.EventFailure && !w.nounOf(c.source().Msg).isOfSender
		if namesReceivers && len(listed) > 1 && slices.Equal(w.nodeNames(c.whom), listed) {
			c.pronoun = "them"
		}
	}
	return w.because(origins)
}

// summaryOfCorruption names the participants whose writes a corrupt record has lost, or returns "".
func (w *writer) summaryOfCorruption() string {
	var damaged []*txntrace.Participant
	var origins []*clause
	for _, p := range w.Voters() {
		if lost := w.LostWrites(p); lost != nil && lost.Corruption != nil {
			damaged = append(damaged, p)
			origins = addOrigin(origins, sentence("%s", w.describeCorruptLoss(lost)))
		}
	}
	if damaged == nil || w.Ending.Commit == nil {
		return ""
	}
	return fmt.Sprintf("%s committed, but its writes%s are lost%s%s.", w.fullName, w.placeOfWrites(damaged), w.noteOnLostCommit(),
		w.because(origins))
}

// summaryOfWrongHeuristic names the heuristic decisions that contradict the outcome. It returns "" if there are
// none, or if they do not explain the damage to the data.
func (w *writer) summaryOfWrongHeuristic() string {
	end := w.Ending
	// A logged no vote rules out a commit before the coordinator hears of it.
	hasAbortedItself := func(p *txntrace.Participant) bool { return p.Heuristic == nil }
	cannotCommit := end.Abort != nil || (end.Commit == nil && slices.ContainsFunc(end.Aborted, hasAbortedItself))
	var commits, aborts []*txntrace.Participant
	for _, p := range w.Voters() {
		switch {
		case p.Heuristic == nil:
		case p.Heuristic.IsCommit() && cannotCommit:
			commits = append(commits, p)
		case !p.Heuristic.IsCommit() && end.Commit != nil:
			aborts = append(aborts, p)
		}
	}
	kept := txntrace.Writers(commits)
	lost := txntrace.Writers(aborts)
	switch {
	case len(kept) > 0:
		return fmt.Sprintf("%s aborted%s, but its writes remain%s, because an operator committed it there.",
			w.fullName, w.onNodes(end.Lacking), w.onNodes(kept))
	case len(lost) > 0:
		return fmt.Sprintf("%s committed, but its writes%s are lost%s, because an operator aborted it there.",
			w.fullName, w.onNodes(lost), w.noteOnLostCommit())
	case end.HasDamagedData():
		return ""
	case aborts != nil:
		return fmt.Sprintf("%s committed, except%s, where it had no writes, because an operator aborted it there.",
			w.fullName, w.onNodes(aborts))
	case commits != nil && end.Commit == nil:
		return fmt.Sprintf("%s aborted, except%s, where it had no writes, because an operator committed it there.",
			w.fullName, w.onNodes(commits))
	}
	return ""
}

func (w *writer) summaryOfSplit() string {
	if text := cmp.Or(w.summaryOfCorruption(), w.summaryOfWrongHeuristic()); text != "" {
		return text
	}
	end := w.Ending
	causes := []*txntrace.Event{end.Abort}
	for _, p := range end.Aborted {
		causes = append(causes, p.Learned)
	}
	if crash := w.Coordinator.Crash; crash != nil && slices.ContainsFunc(end.Lacking, isUnasked) {
		causes = append(causes, crash.Event)
	}
	// A part that was refused is missing whether or not that refusal arrives.
	isFailedRefusal := func(e *txntrace.Event) bool { return e.Type == txntrace.EventFailure && e.Msg.IsRejection() }
	causes = w.originEvents(append(causes, w.FailedRequests(txntrace.Now)...)...)
	origins := w.origins(slices.DeleteFunc(causes, isFailedRefusal)...)
	for _, p := range end.Aborted {
		if p.Learned == nil || len(origins) == maxOrigins {
			continue
		}
		if unreached, state := w.UnreachedPrecommits(p.Learned.Record); len(unreached) > 0 {
			c := sentence("%s could not reach {whom}, which {was|were} %s", p.Learned.Node, state)
			c.whom = actorsOf(unreached)
			origins = append(origins, c)
			break
		}
	}
	if w.HasHeuristic() && !end.IsDecided() {
		origins = []*clause{sentence("operators decided differently")}
	}
	where := w.onNodes(end.Committed) + " but aborted" + w.onNodes(end.Aborted)
	switch {
	case len(end.Committed) == 0:
		where = " on its coordinator " + w.Coordinator.Node + where
	case len(end.Lacking) > len(txntrace.Writers(end.Aborted)):
		where = " only" + w.onNodes(end.Committed) + ", and its writes" + w.onNodes(end.Lacking) + " are missing"
	case len(end.Committed) == len(w.Voters()):
		where += " on its coordinator " + w.Coordinator.Node
	case len(end.Aborted) == 0:
		where = " only" + w.onNodes(end.Committed)
	}
	return w.fullName + " committed" + where + w.noteOnLostCommit() + w.because(origins) + "."
}

// noteOnLostCommit returns the term that follows the damage in a summary if no site has committed, or else "". It
// also returns "" if a site in doubt will commit its writes, once it gets the decision that is still in the log.
func (w *writer) noteOnLostCommit() string {
	hasDecision := w.LastRecord(view.RecordCommit) != nil && w.LastRecord(view.RecordEnd) == nil
	willCommit := hasDecision && len(txntrace.Writers(w.Ending.Uninformed)) > 0
	if kind := w.SplitKind(); kind == txntrace.LostCommit && !willCommit {
		return " (a " + kind.String() + ")"
	}
	return ""
}

// onNodes returns " on n2 and n3", or "" if there are no participants.
func (w *writer) onNodes(participants []*txntrace.Participant) string {
	if len(participants) == 0 {
		return ""
	}
	return " on " + w.names(actorsOf(participants))
}

// truncatedAccount is the account of a transaction whose beginning the trace does not have. It gives the
// outcome that the logs show, and no cause.
func (w *writer) truncatedAccount() *Account {
	a := &Account{Txn: w.ID, IsTruncated: true}
	var status engine.StatusView
	if w.Cluster != nil {
		status, _ = w.Cluster.Status(w.ID)
	}
	state := "has no known outcome"
	switch {
	case status.Split:
		a.State = txntrace.Split
		state = "committed on some participants only"
	case status.Outcome == view.OutcomeCommitted:
		a.State = txntrace.Committed
		state = "committed"
	case status.Outcome == view.OutcomeAborted:
		a.State = txntrace.Aborted
		state = "aborted"
	case status.Outcome == view.OutcomeInDoubt:
		a.State = txntrace.InDoubt
		state = "is in doubt"
	case status.Outcome == view.OutcomeActive:
		a.State = txntrace.Open
		state = "is unfinished"
	}
	a.Summary = fmt.Sprintf("%s %s, but the trace does not reach back far enough to say why.", w.fullName, state)
	return a
}
