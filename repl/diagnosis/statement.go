package diagnosis

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/sql/advisory"
	"conclave/sql/tablelock"
	"conclave/util/text/phrase"
)

// This file writes the sentences of WHY for a waiting statement. An engine.WaitView is the
// statement's request in the queue of a key, and its Holders are the transactions that block it.

// Statement returns the text of ExplainStatement.
func (w *World) Statement(c Client) string { return w.ExplainStatement(c).Text }

// ExplainStatement explains why a client's statement is waiting: which transaction it waits for, why that
// one has not finished, and what would end the wait.
func (w *World) ExplainStatement(c Client) Explanation {
	return w.explain(c.Name, func(e *explanation) { e.addStatement(c) })
}

func (e *explanation) addStatement(c Client) {
	who := phrase.Session(c.Name) + "'s " + phrase.Cut(c.On.Text, 200)
	if c.On.Txn != 0 && e.name(c.On.Txn) != c.Name {
		who += " (" + e.name(c.On.Txn) + ")"
	}
	wait := e.findWait(c.On.Txn)
	_, isPaused := e.Cluster.PausedAt()
	waitsForStep := c.On.For.Reason == view.WaitStep || c.On.For.Reason == view.WaitBreakpoint
	isHolderStuck := wait != nil && !e.Cluster.Reaches(wait.Node, wait.Holders[0].Coordinator)
	switch {
	case waitsForStep && !isHolderStuck, wait == nil && isPaused:
		e.explainPaused(who, c.On.Txn)
	case wait == nil: // the request is in no queue
		e.addf("%s waits %s.", who, WaitNamed(c.On.For, e.namer()))
		e.addf("Its request or the reply is in flight or was lost; the request is resent every %s (inquiry).",
			e.Inquiry)
		e.explainRanges(c.On.Txn)
	default:
		e.addf("%s waits on %s for %s, %s.", who, wait.Node, e.quoteKey(wait.Key), e.describeHolder(wait))
		if wait.Behind != 0 {
			e.addf("It could share the lock, but %s is ahead of it in the queue for an exclusive lock. "+
				"Without a higher priority, a reader does not overtake a waiting writer, which could otherwise starve.",
				e.txnWithOwner(wait.Behind))
		}
		e.explainPriorities(wait)
		e.explainHolder(wait)
		e.explainOtherBlockers(wait)
	}
	if e.account == nil && c.On.Txn != 0 {
		if a := e.accountOf(c.On.Txn); len(a.Faults) > 0 {
			e.addAccount(a)
		}
	}
	e.addTimeAxes(c.On.Txn)
	if wait != nil && c.On.For.Reason == view.WaitLock {
		e.addRuleOfWait(wait)
	}
}

// listTxns names transactions, as in "T2 and T3 of alice". A long list ends in their number.
func (e *explanation) listTxns(txns []uint64) string {
	const maxNames = 8
	var names []string
	for i, txn := range txns {
		if i == maxNames-1 && len(txns) > maxNames {
			return phrase.And(append(names, fmt.Sprintf("%d more", len(txns)-i)))
		}
		names = append(names, e.txnWithOwner(txn))
	}
	return phrase.And(names)
}

// findWait returns the queued request of a transaction, or nil. If there are several, it prefers
// one whose lock holder is blocked in doubt.
func (e *explanation) findWait(txn uint64) (found *engine.WaitView) {
	views := e.Cluster.Waits()
	blocked := func(v *engine.WaitView) bool {
		d := e.findInDoubt(v.Holders[0].Txn, v.Node)
		return d != nil && d.Stage == view.StageBlocked
	}
	for i := range views {
		v := &views[i]
		if v.Txn == txn && len(v.Holders) > 0 && (found == nil || blocked(v) && !blocked(found)) {
			found = v
		}
	}
	return found
}

// describeHolder says how the first holder has locked the key that a request waits for.
func (e *explanation) describeHolder(wait *engine.WaitView) string {
	h := wait.Holders[0]
	mode := ""
	locks, _ := e.Cluster.LockViews(wait.Node)
	for _, l := range locks {
		if l.Txn == h.Txn && l.Key == wait.Key {
			mode = l.Mode
		}
	}
	what := "which " + e.txnWithOwner(h.Txn) + " has locked"
	switch {
	case mode == view.LockIntent && e.modelOf(h.Txn).Protocol == protocol.Percolator: // its term for an intent is "lock"
	case h.Prepared && mode == view.LockIntent:
		what = "on which " + e.txnWithOwner(h.Txn) + " has a write intent"
	case mode == view.LockShared:
		what = "on which " + e.txnWithOwner(h.Txn) + " has a shared lock"
	case h.Prepared && e.modelOf(h.Txn).HasRead(wait.Key):
		what = "which " + e.txnWithOwner(h.Txn) + " has read and holds until it is decided"
	case h.Prepared:
		what = "which " + e.txnWithOwner(h.Txn) + " holds until it is decided"
	}
	return what
}

// explainHolder says why the first holder of a lock has not finished. The most serious reason comes first.
func (e *explanation) explainHolder(wait *engine.WaitView) {
	holder := wait.Holders[0]
	name := e.name(holder.Txn)
	doubt := e.findInDoubt(holder.Txn, wait.Node)
	holderWait := e.findWait(holder.Txn)
	switch {
	case doubt != nil && e.explainPreparedByName(holder.Txn):
		e.warnOfConflict(wait)
	case doubt != nil:
		e.explainInDoubt(doubt)
	case !e.Cluster.Reaches(wait.Node, holder.Coordinator):
		e.addf("%s's coordinator %s is %s, so %s cannot tell whether %[1]s is still running.", name, holder.Coordinator,
			e.whyUnreachable(holder.Coordinator), wait.Node)
		e.addf("%s releases the lock when the lock-lease (%s) expires: %s.", wait.Node, e.LockLease, advance(e.LockLease+e.Inquiry))
		if line := e.planFor([]string{wait.Node, holder.Coordinator}, nil).Line(); line != "" {
			e.addf("After %s, it can ask %s instead; if %s is still open, its session must then end it.",
				line, holder.Coordinator, name)
		}
	case e.explainDisconnected(holder.Txn):
	case holderWait != nil:
		e.addf("%s is also waiting, on %s for %s, %s.", name, holderWait.Node, e.quoteKey(holderWait.Key),
			e.describeHolder(holderWait))
		next := holderWait.Holders[0]
		if e.modelOf(next.Txn).Ending.State == txntrace.Open && !e.explainDisconnected(next.Txn) {
			e.explainHolderOpen(holderWait)
		}
		e.explainOtherBlockers(holderWait)
		e.addf("%s continues once it has that lock, and must then end too.", name)
	default:
		e.explainHolderOpen(wait)
		e.warnOfConflict(wait)
	}
}

// warnOfConflict applies if a write waits for another writer, whose commit would make its snapshot stale.
func (e *explanation) warnOfConflict(wait *engine.WaitView) {
	t, holder := e.modelOf(wait.Txn), wait.Holders[0].Txn
	isExplicit := e.ownerState(t.ID).Txn == t.ID // an autocommit statement is retried
	// A commit from a slow local clock can fall below the snapshot.
	isSnapshotOlder := t.KeepsSnapshot() && t.TimestampSource() != engine.LocalClocks
	hasTwoWriters := t.HasWritten(wait.Key) && e.modelOf(holder).HasWritten(wait.Key)
	if isExplicit && isSnapshotOlder && hasTwoWriters {
		e.addf("If %s commits a write of that key, %s aborts, because its snapshot is older.", e.name(holder), e.name(t.ID))
	}
}

// explainHolderOpen explains a holder that finishes when a client, or its own commit, ends it.
func (e *explanation) explainHolderOpen(wait *engine.WaitView) {
	txn := wait.Holders[0].Txn
	name, c := e.name(txn), e.ownerState(txn)
	switch {
	case c.On != nil && c.On.Txn == txn:
		e.addf("%s is running %s of %s, which waits %s.", name, c.On.Text, phrase.Session(c.Name),
			WaitNamed(c.On.For, e.namer()))
	case c.Txn == txn:
		t := e.modelOf(txn)
		grant := t.Last(txntrace.Now, func(v *txntrace.Event) bool { return v.EventKind() == engine.TraceGrant && v.Key() == wait.Key })
		rollback := t.Last(txntrace.Now, func(v *txntrace.Event) bool { return v.Statement() == "ROLLBACK TO" })
		if grant != nil && rollback != nil && grant.Seq < rollback.Seq {
			e.addf("%s", why.RuleOfKeptLock(e.IsPostgres || t.HasUnlockedEarly()))
		}
		e.addf("%s is open and idle: COMMIT or ROLLBACK in session %s ends it.", name, c.Name)
	case c.Name != "" && tablelock.TableOfWaitKey(wait.Key) != "":
		e.addf("That key stands for the table %s, which %s has locked or has asked for first: "+
			"COMMIT or ROLLBACK in %[2]s releases it.", tablelock.TableOfWaitKey(wait.Key),
			phrase.Session(c.Name))
	case c.Name != "" && advisory.IsKey(wait.Key):
		e.addf("That is an advisory lock: %s keeps it until it calls pg_advisory_unlock, or disconnects.",
			phrase.Session(c.Name))
	case e.explainPreparedByName(txn):
	default:
		e.explainHolderWithoutClient(txn)
	}
}

// explainHolderWithoutClient explains a holder that no client has to end. It ends by itself, unless a fault holds it up.
func (e *explanation) explainHolderWithoutClient(txn uint64) {
	if a := e.accountOf(txn); a.Faults != nil {
		e.addf("%s WHY %s gives the steps.", a.Summary, e.namer().Argument(txn))
		return
	}
	e.addf("%s is about to end.", e.name(txn))
}

// explainPaused explains a statement that waits only for STEP or RUN.
func (e *explanation) explainPaused(who string, txn uint64) {
	at, paused := e.Cluster.PausedAt()
	switch {
	case paused && at.Now && at.Txn != 0: // Now is false once STEP has moved past the breakpoint
		e.addf("%s waits because the cluster is paused at a BREAK: %s is at %s of %s.", who, at.Node,
			at.Point,
			e.name(at.Txn))
	case paused && at.Now:
		e.addf("%s waits because the cluster is paused at a BREAK: %s is at %s.", who, at.Node, at.Point)
	case paused:
		e.addf("%s waits because the cluster has been paused since %s hit the BREAK at %s.", who, at.Node,
			at.Point)
	case e.IsPlaybackPaused:
		e.addf("%s waits because playback is paused.", who)
	default:
		e.addf("%s waits because AUTO is OFF: events do not run automatically.", who)
	}
	e.explainCommitPhase(txn)
	e.explainRanges(txn)
	next := "No message is in flight"
	if inFlight := e.Cluster.Messages(); len(inFlight) > 0 {
		m := inFlight[0]
		next = fmt.Sprintf("In flight: %s %s, from %s to %s", m.Message, m.Text, m.From, m.To)
		if more := len(inFlight) - 1; more > 0 {
			next += ", and " + phrase.Count(more, "more message")
		}
	}
	if e.IsPlaybackPaused {
		e.addf("%s. Space resumes playback.", next)
		return
	}
	e.addf("%s. STEP runs one event, RUN continues until the statement completes.", next)
}

// phaseTemplates describes the phases of a commit. $MISSING lists the participants whose replies the
// coordinator $NODE still needs.
var phaseTemplates = map[string]string{
	view.PhaseLoggingParticipants: "$NODE is logging PREPARING for $TXN, and then asks for the votes.",
	view.PhaseVoting:              "Coordinator $NODE has requested votes and is waiting for $MISSING.",
	view.PhasePrecommitting:       "Coordinator $NODE $PRECOMMIT.",
	view.PhaseLoggingPrepare:      "All votes are in, and $NODE is logging PROMISED for $TXN.",
	view.PhaseCommitWait:          "All votes are in, and $NODE waits until it is sure that commit_ts has passed in true time (commit wait).",
	view.PhaseLoggingCommit:       "All votes are in, and $NODE is logging COMMIT for $TXN.",
	view.PhaseAwaitingAnchor:      "All votes are in, and $NODE has asked its anchor range $ANCHOR to store the decision.",
	view.PhaseNotifying:           "$NODE has decided: $TXN commits $TS, $FINALITY.",
	view.PhaseLoggingAbort:        "$NODE is logging its decision to abort $TXN.",
	view.PhaseNotifyingAbort:      "$NODE has decided: $TXN aborts, $FINALITY.",
	view.PhaseValidating:          "$TXN wrote nothing. Coordinator $NODE is waiting for $MISSING to confirm its locks.",
	view.PhaseOnePhase:            "$MISSING alone decides $TXN, in one phase.",
}

// explainCommitPhase says how far a COMMIT has progressed, if a running node coordinates it.
func (e *explanation) explainCommitPhase(txn uint64) {
	progress, _ := e.Cluster.CommitProgress(txn)
	switch {
	case progress.Phase == view.PhaseVoting && len(progress.Missing) == 0:
		e.addf("Coordinator %s has all votes and has not decided yet.", progress.Node)
	case progress.Phase == view.PhaseOnePhase && e.modelOf(txn).Ending.State == txntrace.Committed:
		e.addf("%s has committed %s, and the client has yet to learn that.", phrase.And(progress.Missing), e.name(txn))
	case phaseTemplates[progress.Phase] != "":
		e.addf("%s", expand(phaseTemplates[progress.Phase], map[string]string{
			"NODE": progress.Node, "TXN": e.name(txn), "MISSING": phrase.And(progress.Missing),
			"ANCHOR": progress.Anchor, "TS": timestamp.Format(progress.CommitTS), "PRECOMMIT": describePrecommit(&progress),
			"FINALITY": describeFinality(e.modelOf(txn)),
		}))
	}
}

// describeFinality says whether a coordinator's decision binds every participant.
func describeFinality(t *txntrace.Txn) string {
	switch {
	case t.Ending.State == txntrace.Split:
		return "but a participant already has the opposite outcome"
	case t.MayStillAbort():
		return "but a participant that has missed PRECOMMIT may still abort"
	}
	return "whatever happens now"
}
