package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// omissionForms has the phrases about a rule that SET without leaves out.
var omissionForms = []form{
	// The steps.
	{"appended $word without forcing it", func(c *claim) events {
		return c.appended().where(func(v *event) bool { return !v.Forced && c.omissionOf(v) != noEvent })
	}},
	{"which Raft committed", func(c *claim) events { return c.previous.where(c.isOverwrittenCommit) }},
	{"had forgotten {its|their} vote", abortedAfter(func(c *claim, past events) bool {
		isLost := func(v *event) bool { return c.crashThatLost(v) != noEvent }
		return past.sends(view.MsgVote).saying(view.VoteYes).exist() && past.appends(view.RecordPrepared).where(isLost).exist()
	})},
	{"went on without a vote from $whom", func(c *claim) events {
		return omitted(safety.AllVotes)(c).where(c.lackedVoteOf)
	}},
	{"did not wait for the ACKs", omitted(safety.AllAcks)},
	{"could not learn the outcome", func(c *claim) events {
		return c.did(engine.TraceOmission).where(func(v *event) bool {
			return c.own.sends("INQUIRE").on(v.Node).before(v).exist()
		})
	}},
	{"aborted alone", omitted(safety.WaitBeforeAbort)},
	{"aborted alone without the rule wait-before-abort", omitted(safety.WaitBeforeAbort)},
	{"had no record of $self, so {it|they} acknowledged without committing", func(c *claim) events {
		return c.did(engine.TraceSend).sends(view.MsgAck).where(func(ack *event) bool {
			return !c.committedParts().in(ack.Range).exist()
		})
	}},
	{"committed alone", omitted(safety.WaitBeforeCommit)},
	{"left {its|their} keys unlocked", omitted(safety.HeldLocks)},
	{"ignored the newer version of $key, which $other wrote", func(c *claim) events {
		return omitted(safety.ConflictCheck)(c).forKey(c.args["key"]).provided(c.hasWritten(c.number("other"), c.args["key"]))
	}},
	{"did not commit the primary first", omitted(safety.PrimaryFirst)},
	{"voted for $whom, whose log of $range was older", func(c *claim) events {
		return omitted(safety.ElectionRestriction)(c).where(func(v *event) bool {
			return v.Payload.Node == c.whom.node && v.Payload.Group == c.args["range"]
		})
	}},
	{"answered a read without asking a quorum", omitted(safety.ReadQuorum)},
	{"skipped the commit wait", omitted(safety.CommitWait)},

	// The outcome, and the damage.
	{"a missing vote counts as yes without the rule all-votes", func(c *claim) events {
		return c.own.of(engine.TraceOmission).saying(safety.AllVotes.String()).asFact()
	}},
	{"needs no majority without the rule commit-quorum", func(c *claim) events {
		return fact(c.cluster.Tooling().Without() == safety.CommitQuorum)
	}},
	{"a blocked site commits without the rule wait-before-commit", func(c *claim) events {
		return c.own.of(engine.TraceOmission).saying(safety.WaitBeforeCommit.String()).before(c.commitPoint()).asFact()
	}},
	{"$self aborted, but its writes remain on $nodes, because " + missingRulePattern, hasKeptWrites},
	{"($self|$split) aborted, but committed on $nodes", hasKeptWrites},
	{"$self is about to commit without its writes on $whom", func(c *claim) events {
		isKept := func(record *event) bool { return c.crashThatLost(record) == noEvent }
		isPrepared := c.records.appends(view.RecordPrepared).by(c.whom).where(isKept).exist()
		return fact(c.records.appends(view.RecordCommit).exist() && !c.hasDecision() && !isPrepared)
	}},
	{"where it had no writes", func(c *claim) events { return fact(!c.lacksWrites(actor{})) }},
	{"(is )?in doubt on $whom", func(c *claim) events { return fact(c.isUninformed(c.whom)) }},
	{"$node has no decision to tell", func(c *claim) events {
		hasEnded := c.records.appends(view.RecordEnd).exist()
		isHolder := c.args["node"] == c.coordinator || c.anchor() != ""
		return fact(isHolder && (hasEnded || !c.hasDecision()))
	}},
	{"no decision to commit is logged", func(c *claim) events { return fact(!c.hasDecision()) }},
	{`($self )?is part of an anomaly \([^)]+\)`, func(c *claim) events { return fact(c.hasAnomaly()) }},
	{"in which $txn missed the write of $key by $other", func(c *claim) events {
		return fact(c.readsOf(c.number("txn"), c.args["key"]).exist() && c.hasWritten(c.number("other"), c.args["key"]))
	}},
	{missingRulePattern, func(c *claim) events {
		return fact(c.cluster.Tooling().Without().String() == c.args["rule"])
	}},

	// The causes, which may be steps of another transaction.
	{"voted yes on $txn before $word was durable, and lost that record in a crash", lostAfter(view.MsgVote)},
	{"announced the commit of $txn before $word was durable, and lost that record in a crash", lostAfter("")},
	{"acknowledged $txn before $word was durable, and lost that record in a crash", lostAfter(view.MsgAck)},
	{"committed $txn without a vote from $whom", func(c *claim) events {
		return omittedIn(safety.AllVotes)(c).provided(c.sourceFacts().own.of(engine.TraceOmission).where(func(v *event) bool {
			return v.Payload.Node == c.whom.node || v.Payload.Node == c.who.node
		}).exist())
	}},
	{"forgot $txn without waiting for the ACKs", omittedIn(safety.AllAcks)},
	{"aborted $txn alone while in doubt", omittedIn(safety.WaitBeforeAbort)},
	{"committed $txn alone while in doubt", omittedIn(safety.WaitBeforeCommit)},
	{"released the keys of $txn before {it|they} knew the decision", omittedIn(safety.HeldLocks)},
	{"let $txn write $key, although $other had committed that key first", omittedIn(safety.ConflictCheck)},
	{"sent COMMIT to the secondaries of $txn before the primary had committed", omittedIn(safety.PrimaryFirst)},
	{"became leader of $range without a committed entry of $txn", func(c *claim) events {
		source := c.sourceFacts()
		isLeader := electionsOf(c.shared, c.args["range"]).on(c.who.node).exist()
		return fact(isLeader && source.records.in(c.args["range"]).where(source.isOverwrittenCommit).exist())
	}},
	{"answered a read of $txn without confirming that {it|they} still led", omittedIn(safety.ReadQuorum)},
	{"committed $txn before its timestamp had passed on every clock", omittedIn(safety.CommitWait)},
}

const missingRulePattern = "the rule (?P<rule>[a-z-]+) is left out: "

// hasKeptWrites is the evidence that $nodes have committed a transaction that no decision has committed.
func hasKeptWrites(c *claim) events {
	lacksCommit := func(a actor) bool { return !c.committedParts().on(a.node).exist() }
	hasCommitted := !slices.ContainsFunc(actorsIn(c.args["nodes"], ""), lacksCommit) || c.hasNewLeader()
	return fact(hasCommitted && !c.hasReplied(view.ReplyCommitted) && !c.hasDecision())
}

// omitted returns the evidence of a step: an omission of a rule by the subject.
func omitted(r safety.Rule) func(*claim) events {
	return func(c *claim) events { return c.did(engine.TraceOmission).saying(r.String()) }
}

// omittedIn is like omitted, for a step of $txn.
func omittedIn(r safety.Rule) func(*claim) events {
	return func(c *claim) events {
		return c.sourceFacts().own.of(engine.TraceOmission).on(c.who.node).saying(r.String()).asFact()
	}
}

// lostAfter returns the evidence that the subject has lost the unforced $word of $txn after it had sent a message.
// A kind of "" stands for any announcement.
func lostAfter(kind string) func(*claim) events {
	return func(c *claim) events {
		source := c.sourceFacts()
		return source.records.appends(c.types()...).on(c.who.node).where(func(record *event) bool {
			crash := source.crashThatLost(record)
			between := source.own.on(record.Node).after(record).before(crash)
			hasTold := between.sends(kind).exist() || (kind == "" && (between.sends().exist() || between.of(engine.TraceReply).exist()))
			return crash != noEvent && hasTold
		}).asFact()
	}
}

// sourceFacts returns the facts of $txn.
func (c *claim) sourceFacts() *facts { return newFacts(c.cluster, c.all, c.number("txn")) }

// lackedVoteOf reports whether the coordinator had no vote from one of the ranges of $whom at an omission.
func (c *claim) lackedVoteOf(omission *event) bool {
	return omission.Payload.Node == c.whom.node && c.requests.to(c.whom).where(func(request *event) bool {
		return !c.own.arrivals(view.MsgVote).in(request.Range).before(omission).exist()
	}).exist()
}

// omissionOf returns the event at which the protocol has gone on without the sync of a record.
func (f *facts) omissionOf(record *event) *event {
	later := f.own.of(engine.TraceOmission).on(record.Node).after(record).before(f.shared.crashes(record.Node).after(record).first())
	return later.where(func(v *event) bool { return v.Settings.Without.IsOfForcedWrite() && v.AffectedLSN() == record.LSN }).first()
}

// crashThatLost returns the crash that came between the omission of a record's sync and the next sync.
func (f *facts) crashThatLost(record *event) *event {
	if f.omissionOf(record) == noEvent || f.syncOf(record) != noEvent {
		return noEvent
	}
	return f.shared.crashes(record.Node).after(record).first()
}

// isOverwrittenCommit reports whether a leader has begun to serve without an entry that was committed.
func (f *facts) isOverwrittenCommit(entry *event) bool {
	if !entry.Settings.Without.GuardsRaftLog() || !isEntry(entry) || !f.isLogged(entry) {
		return false
	}
	return electionsOf(f.shared, entry.Range).where(func(ready *event) bool {
		noOp := f.noOpOf(ready)
		return noOp.Payload.Term > entry.Payload.Term && noOp.Payload.Index <= entry.Payload.Index
	}).exist()
}

// noOpOf returns the no-op of a leader that is ready to serve, or the omission that takes its place.
func (f *facts) noOpOf(ready *event) *event {
	earlier, group := f.shared.on(ready.Node).before(ready), ready.Payload.Group
	if ready.Settings.Without == safety.OwnTermCommit {
		return earlier.of(engine.TraceOmission).where(func(v *event) bool { return v.Payload.Group == group }).last()
	}
	return earlier.appends(view.RecordNoOp).in(group).last()
}

// hasDecision reports whether a coordinator or an anchor has a COMMIT record.
func (f *facts) hasDecision() bool {
	return f.records.appends(view.RecordCommit).where(f.isDurable).exist()
}

// hasAnomaly reports whether the checker finds an anomaly for the missing rule.
func (f *facts) hasAnomaly() bool {
	return len(f.cluster.Check(txntrace.LevelOfRule(f.cluster.Tooling().Without()))) > 0
}

// checkHarm checks that an account blames the missing rule exactly if it ends with the purpose of that rule.
func (r *review) checkHarm() {
	blames := strings.Contains(r.account.Summary, " is left out: ")
	isImpending := strings.Contains(r.account.Summary, " is about to commit ")
	r.require((blames && !isImpending) == r.account.IsHarmed, "IsHarmed is %t", r.account.IsHarmed)
	if blames {
		purpose := r.cluster.Tooling().Without().Describe().Purpose
		if strings.HasSuffix(purpose, "even if every site has voted yes.") && !r.hasOnlyYesVotes() {
			purpose = "A site that has voted yes waits for the decision, because another site may have voted no, or not at all."
		}
		r.require(r.account.Rule == purpose, "the account must end with the purpose of the missing rule")
	}
}
