package why

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/verdict"
)

func (w *writer) summaryOfCommit() string {
	commit := w.decisiveCommit()
	lagging := w.laggingClause()
	contention, ruleOfContention := w.describeContention()
	sawChange := w.ReadResult() != nil && w.ReadResult().Change.CommitTS != 0
	switch {
	case lagging != nil && commit != nil && commit.Backup != nil:
		return w.describeCommit(commit) + "; " + w.render(lagging) + "."
	case lagging != nil && w.MayStillAbort():
		return w.fullName + " committed, but " + w.render(lagging) + w.whyLagging(lagging) +
			"; a participant without PRECOMMIT may still abort."
	case lagging != nil:
		return w.fullName + " committed, but " + w.render(lagging) + w.whyLagging(lagging) + "."
	case w.anomaly != nil && ruleOfContention == ruleReadAgain:
		return w.fullName + " committed" + contention + ", but " + w.describeAnomaly() + "."
	case w.anomaly != nil && verdict.AnomalyName(&w.anomaly.Anomaly) == verdict.Phantom && sawChange:
		return w.summaryOfRead("committed, but ")
	case w.anomaly != nil:
		return w.fullName + " committed, but " + w.describeAnomaly() + "."
	case len(txntrace.Writers(w.Participants)) > 0 && w.ReadResult() != nil && contention == "":
		return w.summaryOfRead("committed, and ")
	case commit != nil && len(w.Voters()) > 0: // COMMIT PREPARED always logs a record
		return w.describeCommit(commit) + "."
	case ruleOfContention == ruleReadAgain:
		return w.fullName + " committed without writing" + contention + "."
	case w.ReadResult() == nil:
		return w.fullName + " committed, and wrote nothing."
	case w.Events[0].Statement() != "BEGIN":
		return w.summaryOfRead("")
	}
	return w.summaryOfRead("committed without writing, and ")
}

// decisiveCommit returns the record because of which the transaction has committed, or nil if there is none. That
// is the commit point, unless a backup coordinator has decided before the client or any participant knew of the
// coordinator's COMMIT record.
func (w *writer) decisiveCommit() *txntrace.Record {
	isReport := func(e *txntrace.Event) bool {
		return e.EventKind() == engine.TraceReply && e.ReplyType() == view.ReplyCommitted
	}
	first := slices.IndexFunc(w.Records, func(r *txntrace.Record) bool {
		return r.RecordType() == view.RecordCommitted && r.IsDurable && !r.IsHeuristic
	})
	if first >= 0 {
		if r := w.Records[first]; r.Backup != nil && w.Last(r.Seq, isReport) == nil {
			return r
		}
	}
	return w.Ending.Commit.Record
}

// describeCommit says why a transaction has reached the record that commits it.
func (w *writer) describeCommit(commit *txntrace.Record) string {
	if contention, _ := w.describeContention(); contention != "" {
		return w.fullName + " committed" + contention
	}
	if reason := w.reasonOfOmission(); reason != "" {
		return w.fullName + " committed, because " + reason
	}
	needsQuorum := commit.IsEntry() && !w.Omits(safety.CommitQuorum)
	if outage := find(w.lineage, txntrace.EventNoQuorum); outage != nil && needsQuorum && w.hasEndedBy(outage, commit) {
		return fmt.Sprintf("%s committed once a quorum of %s could be reached again", w.fullName, outage.Range)
	}
	first, faults := w.briefFaults()
	if faults == "" {
		return w.fullName + " committed, because " + cmp.Or(w.reasonForCommit(commit), w.describeVotes())
	}
	reason := cmp.Or(w.describeQuorum(commit), w.reasonForCommit(commit), w.describeVotesDespiteFaults())
	isEarlier := first > commit.DurableAt.Seq && !commit.IsUnforced()
	if isEarlier && commit.Backup == nil && w.Protocol != protocol.None {
		reason = w.describeEarlierCommit(commit)
	} else if first == 0 {
		reason = "a duplicate changes nothing, and " + reason
	}
	return fmt.Sprintf("%s committed although %s, because %s", w.fullName, faults, reason)
}

// hasEndedBy reports whether a fault of an EventNoQuorum was repaired before a record became durable.
func (w *writer) hasEndedBy(outage *txntrace.Event, r *txntrace.Record) bool {
	return slices.ContainsFunc(outage.QuorumFaults, func(f *txntrace.Fault) bool {
		return f.End != nil && f.End.Seq < r.DurableAt.Seq
	})
}

// describeContention returns what follows "committed" if no fault, but another transaction, was in the way, and the
// rule that settled that. It returns "" otherwise, and for a key that was only skipped.
func (w *writer) describeContention() (string, *rule) {
	if txntrace.FaultsAmong(w.lineage) != nil {
		return "", nil
	}
	if wait := w.Coordinator.Wait; wait != nil {
		if text, r := w.describeWait(wait); r != nil {
			return text, r
		}
	}
	if !w.IsReadCommitted() {
		return "", nil
	}
	if v := w.Overwritten(); v.CommitTS != 0 {
		return fmt.Sprintf(" although %s had meanwhile committed %s %s, because read committed lets the last writer win",
			w.writerName(v.Txn), w.quote(v.Key), timestamp.Format(v.CommitTS)), ruleConditionalWrite
	}
	return "", nil
}

// briefFaults names the first faults of the lineage, and those that kept replicas away, without their circumstances.
// It also returns the sequence number of the first that could have changed the outcome, which a duplicate cannot, or 0.
func (w *writer) briefFaults() (first uint64, text string) {
	var crashes, others []*clause
	var firstCrashTime int64
	named := map[*txntrace.Fault]bool{}
	events := slices.Clone(w.lineage)
	absences, _ := w.Absences()
	for _, f := range absences {
		events = slices.Insert(events, 0, f.Event)
	}
	for _, e := range events {
		switch {
		case e.Type == txntrace.EventDuplicate:
			c := w.clauseOf(e)
			if w.has(func(d *txntrace.Event) bool { return d.Type == e.Type && d.Node == e.Node && d.Msg.Kind != e.Msg.Kind }) {
				c = says(txntrace.Actor{Node: e.Node}, "got several messages twice")
			}
			others = addOrigin(others, c)
			continue
		case e.Fault == nil || named[e.Fault]:
			continue
		case e.Fault.Kind == txntrace.FaultPartition:
			others = addOrigin(others, sentence("the network was partitioned"))
		case e.Fault.Kind == txntrace.FaultCrash && !e.Fault.PrecedesTxn:
			crash := says(txntrace.Actor{Node: e.Fault.Event.Node}, "crashed")
			if crashes == nil {
				firstCrashTime = e.Fault.Event.Time
			} else if e.Fault.Event.Time > firstCrashTime && !overlaps(crashes[0].who, crash.who) {
				crash.template = "crashed later"
			}
			crashes = addOrigin(crashes, crash)
		case e.Type == txntrace.EventFailure, slices.Contains(absences, e.Fault):
			others = addOrigin(others, w.originClause(e))
		default:
			continue
		}
		named[e.Fault] = true
		first = cmp.Or(first, max(e.Seq, 1))
	}
	faults := slices.Concat(crashes, others)
	return first, w.renderAll(faults[:min(len(faults), maxOrigins)], " and ")
}

// describeQuorum says how the replicas have made up for the faults before a commit, or returns "".
func (w *writer) describeQuorum(commit *txntrace.Record) string {
	for _, e := range slices.Backward(w.lineage) {
		if isElection(e) && cmp.Or(e.Elected, e.TraceView).Seq <= commit.DurableAt.Seq {
			return fmt.Sprintf("a quorum of %s elected %s as its leader", e.Payload.Group, e.Node)
		}
	}
	absences, ranges := w.Absences()
	isOnlyVoterDown := len(absences) == 1 && absences[0].Situation.Stage == txntrace.AfterVote // its vote says more
	if ranges == nil || isOnlyVoterDown || w.Omits(safety.CommitQuorum) {
		return ""
	}
	c := sentence("the {range|ranges} {whom} still had a quorum")
	for _, rng := range ranges {
		c.whom = append(c.whom, asActor(rng))
	}
	return w.render(c)
}

// describeEarlierCommit says that the record of the commit point was durable before any fault.
func (w *writer) describeEarlierCommit(r *txntrace.Record) string {
	switch {
	case r.IsOfAnchor && w.Protocol == protocol.Percolator:
		return r.Node + " had already committed the primary lock"
	case r.IsEntry() && !w.Omits(safety.CommitQuorum):
		return "a majority of " + r.Range + " had already logged " + r.RecordType()
	}
	return r.Node + " had already logged " + r.RecordType()
}

// reasonForCommit says what allowed the record that is the commit point, or returns "" if only the votes did.
func (w *writer) reasonForCommit(r *txntrace.Record) string {
	switch {
	case r.Backup != nil:
		return "the backup coordinator " + w.render(says(txntrace.Actor{Node: r.Node}, w.findingOfBackup(r)))
	case w.Protocol == protocol.None:
		return "no participant refused a write"
	case r.WasUnsynced && !r.IsEntry():
		return "the unsynced " + r.RecordType() + " record survived the crash"
	case r.IsOfAnchor && w.Protocol == protocol.Percolator:
		return r.Node + " committed the primary lock"
	case r.Payload.IsOnePhase && w.Omits(safety.CommitQuorum):
		return "the leader " + r.Node + " found no conflict, and needs no majority without the rule commit-quorum"
	case r.Payload.IsOnePhase && r.IsEntry():
		return "the leader " + r.Node + " found no conflict, and a majority of " + r.Range + " logged COMMITTED"
	case r.Payload.IsOnePhase:
		return "its only participant, " + r.Node + ", found no conflict"
	}
	return ""
}

func (w *writer) describeVotes() string {
	var voters []txntrace.Actor
	for _, p := range w.Voters() {
		if p.Vote != nil {
			voters = append(voters, p.Vote.Msg.From)
		}
	}
	if len(nodesOf(voters)) == 1 && len(voters) > 1 {
		return "every participant voted yes"
	}
	return w.names(voters) + " voted yes"
}

// describeVotesDespiteFaults does not list the voters, because it follows the list of the nodes that have failed.
func (w *writer) describeVotesDespiteFaults() string {
	if w.has(func(e *txntrace.Event) bool { return e.Fault != nil && e.Fault.Kind == txntrace.FaultDelay }) {
		return "every yes vote arrived before the timeout"
	}
	faults := slices.DeleteFunc(slices.Clone(w.lineage), func(e *txntrace.Event) bool { return e.Type != txntrace.EventFault })
	if len(faults) == 1 && faults[0].Fault.Situation.Stage == txntrace.AfterVote {
		return faults[0].Node + " had voted yes before its crash"
	}
	return "every vote was yes"
}
