package account

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/protocol/timestamp"
)

// summary returns the first sentence of an account.
func (h *history) summary(end *ending, events []*event) string {
	txn := h.txnName()
	switch end.state {
	case Committed:
		return h.summaryOfCommit(end, events)
	case Aborted:
		return h.summaryOfAbort(end)
	case Split:
		return h.summaryOfSplit(end, events)
	case InDoubt:
		text := txn + " " + h.describeDoubt(h.preferRunning(end.uninformed))
		if h.lastRecord(view.RecordPreparedTxn) != nil && end.commit == nil && end.abort == nil {
			return text + ", because it is prepared, and no client has decided it."
		}
		return text + because(h.origins(h.whyAllUninformed(end)...)) + "."
	case Unknown:
		return h.summaryOfUnknown(end)
	case Waiting:
		wait := h.coordinator.wait
		return fmt.Sprintf("%s waits for %s on %s.", txn, quote(wait.Says.Key), wait.Node)
	case Committing:
		return h.summaryOfCommitting()
	}
	return h.summaryOfOpen(events)
}

func (h *history) summaryOfUnknown(end *ending) string {
	txn := h.txnName()
	causes := h.whyUndecided(now)
	if crash := h.coordinator.crash; crash != nil {
		causes = append(causes, crash.event)
	}
	text := "No running node knows the outcome of " + txn
	if len(end.committed) > 0 && !h.hasHeuristic() {
		text = txn + " committed on " + h.names(actorsOf(end.committed)) + ", and its outcome elsewhere is unknown"
	}
	return text + because(h.origins(causes...)) + "."
}

func (h *history) summaryOfCommitting() string {
	txn := h.txnName()
	if origins := h.origins(h.whyUndecided(now)...); origins != nil {
		return txn + " is undecided" + because(origins) + "."
	}
	for _, p := range h.voters() {
		if p.hasRejected() && p.vote.msg.is(view.MsgVote) {
			return txn + " is not decided yet, but " + h.render(h.rejectionClause(p.vote.msg)) + "."
		}
	}
	return txn + " is committing, and is not decided yet."
}

func (h *history) summaryOfOpen(events []*event) string {
	txn := h.txnName()
	isPending := func(p *participant) bool { return p.pending != nil && p.pending.sent.Seq > h.lastAnswerSeq() }
	if origins := h.origins(h.whyUndecided(now)...); origins != nil && slices.ContainsFunc(h.participants, isPending) {
		return txn + " is waiting for a reply" + because(origins) + "."
	}
	if answer := h.coordinator.lastAnswer; answer != nil && answer.Word == view.ReplyError {
		return txn + " is open, and its last statement failed" + because(h.origins(answer)) + "."
	}
	if unseen := findKind(events, kindUnseenVersion); unseen != nil {
		return txn + " is open, and " + h.describeUnseen(unseen, "does") + "."
	}
	return txn + " is open."
}

// describeDoubt says where a transaction is in doubt. A participant is so only once PREPARED is durable.
func (h *history) describeDoubt(participants []*participant) string {
	isSyncing := func(p *participant) bool { return !p.prepared.isDurable && !p.prepared.wasUnsynced }
	if durable := slices.DeleteFunc(slices.Clone(participants), isSyncing); len(durable) > 0 {
		return "is in doubt on " + h.names(actorsOf(durable))
	}
	return "is about to be in doubt on " + h.names(actorsOf(participants))
}

// preferRunning returns those of the participants whose nodes are up, or all if there are none.
func (h *history) preferRunning(participants []*participant) []*participant {
	isDown := func(p *participant) bool { return h.node(p.node).crash != nil }
	if running := slices.DeleteFunc(slices.Clone(participants), isDown); len(running) > 0 {
		return running
	}
	return participants
}

// lastAnswerSeq returns the sequence number of the latest reply to the client, or 0.
func (h *history) lastAnswerSeq() uint64 {
	if h.coordinator.lastAnswer == nil {
		return 0
	}
	return h.coordinator.lastAnswer.Seq
}

// describeUnseen words an event of kindUnseenVersion. auxiliary gives the tense: "does" or "did".
func (h *history) describeUnseen(e *event, auxiliary string) string {
	return fmt.Sprintf("its snapshot %s %s not see %s's write of %s", timestamp.Format(e.Payload.Snapshot),
		auxiliary, h.writerName(e.Payload.Other), quote(e.Payload.Key))
}

func findKind(events []*event, k kind) *event {
	if i := slices.IndexFunc(events, func(e *event) bool { return e.kind == k }); i >= 0 {
		return events[i]
	}
	return nil
}

// whyAllUninformed returns the events that still keep the prepared participants from learning the outcome.
func (h *history) whyAllUninformed(end *ending) (causes []*event) {
	for _, p := range end.uninformed {
		causes = append(causes, h.whyUninformed(p, now)...)
	}
	// A fault that is over does not explain why the participants are still waiting.
	// But under some protocols, a coordinator that has restarted cannot decide.
	descriptor := h.protocol.Describe()
	cannotDecideAfterRestart := (descriptor.CanTerminate || descriptor.UsesAnchor) && h.loggedDecision() == nil
	isOver := func(e *event) bool {
		outlastsRestart := cannotDecideAfterRestart && e.fault == h.coordinator.crash
		return e.fault != nil && e.fault.end != nil && !outlastsRestart
	}
	// While the only node with the decision is down, it does not matter that one in doubt is down too.
	needsCoordinator := !descriptor.CanTerminate && !descriptor.UsesAnchor && end.state == InDoubt
	if needsCoordinator && h.node(h.coordinator.node).crash != nil {
		causes = slices.DeleteFunc(causes, func(e *event) bool {
			isItsCrash := func(p *participant) bool { return e.fault != nil && e.fault == h.node(p.node).crash }
			return e.fault != h.coordinator.crash && slices.ContainsFunc(end.uninformed, isItsCrash)
		})
	}
	if active := slices.DeleteFunc(slices.Clone(causes), isOver); len(active) > 0 {
		return active
	}
	return causes
}

func (h *history) summaryOfAbort(end *ending) string {
	origins := h.origins(end.abort)
	if origins == nil { // a participant has aborted on the coordinator's request
		origins = h.origins(h.coordinator.abort, h.coordinator.lastAnswer)
	}
	text := h.txnName() + " aborted" + because(origins)
	if slices.Equal(origins, []string{originRollback}) {
		text = h.txnName() + " was rolled back, and changed nothing"
	}
	if lagging := h.laggingClause(end); lagging != nil {
		return text + "; " + h.render(lagging) + "."
	}
	return text + "."
}

// laggingClause says which participants a fault keeps from learning the outcome. It returns nil if there
// are none.
func (h *history) laggingClause(end *ending) *clause {
	var lagging []*participant
	for _, p := range end.uninformed {
		isResolvedLazily := h.protocol.Describe().ResolvesLazily && h.coordinator.crash != nil
		if isResolvedLazily || len(h.whyUninformed(p, now)) > 0 {
			lagging = append(lagging, p)
		}
	}
	if lagging == nil {
		return nil
	}
	return &clause{template: "{does|do} not know that yet", who: actorsOf(lagging)}
}

// whyLagging returns the ", because ..." that follows a laggingClause, or "".
func (h *history) whyLagging(end *ending, lagging *clause) string {
	cause := because(h.origins(h.whyAllUninformed(end)...))
	if len(h.nodeNames(lagging.who)) > 1 { // the sentence has just listed them
		cause = strings.Replace(cause, " to "+h.names(lagging.who)+" ", " to them ", 1)
	}
	return cause
}

func (h *history) summaryOfCommit(end *ending, events []*event) string {
	txn := h.txnName()
	if lagging := h.laggingClause(end); lagging != nil {
		cause := h.whyLagging(end, lagging)
		return txn + " committed, but " + h.render(lagging) + cause + "."
	}
	if end.commit.rec == nil {
		if unseen := findKind(events, kindUnseenVersion); unseen != nil {
			return txn + " committed without writing, and " + h.describeUnseen(unseen, "did") + "."
		}
		return txn + " committed, and wrote nothing."
	}
	first, faults := h.briefFaults(events)
	if faults == "" {
		return txn + " committed, because " + h.reasonForCommit(end.commit.rec, false) + "."
	}
	isBeforeFaults := first > end.commit.Seq && !end.commit.rec.wasUnsynced
	reason := h.reasonForCommit(end.commit.rec, isBeforeFaults)
	if strings.HasSuffix(reason, " voted yes") { // a second list of nodes would read badly
		reason = "every vote was yes"
	}
	return fmt.Sprintf("%s committed although %s, because %s.", txn, faults, reason)
}

// briefFaults names the first faults among some events, without their circumstances. It also returns the
// sequence number of the first that could have changed the outcome, which a duplicate cannot, or 0.
func (h *history) briefFaults(events []*event) (first uint64, text string) {
	var crashed []actor
	var otherFaults []string // the text of each fault that is not in crashed
	named := map[*fault]bool{}
	for _, e := range events {
		var description string
		switch {
		case e.kind == kindDuplicate:
			description = h.render(h.clauseOf(e))
		case e.fault == nil || named[e.fault]:
			continue
		case e.fault.kind == faultPartition:
			description = "the network was partitioned"
		case e.fault.kind == faultCrash && !e.fault.precedesTxn:
			crashed = append(crashed, actor{node: e.fault.event.Node})
		case e.kind == kindFailure:
			description = h.describeFailure(e)
		default:
			continue
		}
		named[e.fault] = true
		if first == 0 && e.kind != kindDuplicate {
			first = e.Seq
		}
		if description != "" && !slices.Contains(otherFaults, description) {
			otherFaults = append(otherFaults, description)
		}
	}
	if crashed != nil {
		otherFaults = slices.Insert(otherFaults, 0, h.names(crashed)+" crashed")
	}
	return first, strings.Join(otherFaults[:min(len(otherFaults), maxOrigins)], " and ")
}

// reasonForCommit says what allowed the record that is the commit point. isBeforeFaults is true if no
// fault preceded it.
func (h *history) reasonForCommit(r *record, isBeforeFaults bool) string {
	switch {
	case r.backup != nil && h.isPrecommitted(r.Range, r.backup.Seq):
		return "the backup coordinator " + r.Node + " was PRECOMMITTED"
	case r.backup != nil:
		return "the backup coordinator " + r.Node + " found a PRECOMMITTED participant"
	case h.protocol == protocol.None:
		return "each participant with writes committed them"
	case isBeforeFaults:
		return r.Node + " had already logged " + r.Word
	case r.wasUnsynced && !r.isEntry():
		return "the unsynced " + r.Word + " record survived the crash"
	case r.Says.Status == view.StatusOnePhase:
		return "its only participant, " + r.Node + ", found no conflict"
	}
	var voters []actor
	for _, p := range h.voters() {
		if p.vote != nil {
			voters = append(voters, p.vote.msg.from)
		}
	}
	if len(nodesOf(voters)) == 1 && len(voters) > 1 {
		return "every participant voted yes"
	}
	return h.names(voters) + " voted yes"
}

func (h *history) summaryOfSplit(end *ending, events []*event) string {
	txn := h.txnName()
	for _, p := range h.voters() {
		if lost := h.lostWrites(p); lost != nil {
			return fmt.Sprintf("%s committed, but its writes on %s are lost, because %s.", txn, p.node, describeCorruptLoss(lost))
		}
		r := p.heuristic
		switch {
		case r == nil:
		case r.isCommit() && end.abort != nil:
			return fmt.Sprintf("%s aborted, but its writes remain on %s, because an operator committed it there.", txn, p.node)
		case !r.isCommit() && end.commit != nil:
			return fmt.Sprintf("%s committed, but its writes on %s are lost, because an operator aborted it there.", txn, p.node)
		}
	}
	causes := []*event{end.abort}
	for _, p := range end.aborted {
		causes = append(causes, p.learned)
	}
	if crash := h.coordinator.crash; crash != nil && h.protocol == protocol.None {
		causes = append(causes, crash.event)
	}
	origins := h.origins(append(causes, h.whyUndecided(now)...)...)
	if h.hasHeuristic() && end.commit == nil && end.abort == nil {
		origins = []string{"operators decided differently"}
	}
	switch {
	case len(end.committed) == 0:
		return fmt.Sprintf("%s committed on its coordinator %s but aborted on %s%s.", txn, h.coordinator.node,
			h.names(actorsOf(end.aborted)), because(origins))
	case len(end.aborted) == 0:
		return fmt.Sprintf("%s committed only on %s%s.", txn, h.names(actorsOf(end.committed)), because(origins))
	}
	return fmt.Sprintf("%s committed on %s but aborted on %s%s.", txn, h.names(actorsOf(end.committed)),
		h.names(actorsOf(end.aborted)), because(origins))
}

func (h *history) hasHeuristic() bool {
	return slices.ContainsFunc(h.participants, func(p *participant) bool { return p.heuristic != nil })
}

// truncatedAccount is the account of a transaction whose beginning the trace does not have. It gives the
// outcome that the logs show, and no cause.
func (h *history) truncatedAccount() *Account {
	a := &Account{Txn: h.txn, IsTruncated: true}
	status, _ := h.status()
	state := "has no known outcome"
	switch {
	case status.Split:
		a.State = Split
		state = "committed on some participants only"
	case status.Outcome == view.OutcomeCommitted:
		a.State = Committed
		state = "committed"
	case status.Outcome == view.OutcomeAborted:
		a.State = Aborted
		state = "aborted"
	case status.Outcome == view.OutcomeInDoubt:
		a.State = InDoubt
		state = "is in doubt"
	case status.Outcome == view.OutcomeActive:
		a.State = Open
		state = "is unfinished"
	}
	a.Summary = fmt.Sprintf("%s %s, but the trace does not reach back far enough to say why.", h.txnName(), state)
	return a
}
