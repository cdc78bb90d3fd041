package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// endingForms has the phrases that only the first sentence uses.
var endingForms = []form{
	{`\(a lost commit\)`, func(c *claim) events {
		hasWrites := func(v *event) bool { return c.requests.in(v.Range).first().Payload.NumWrites > 0 }
		return fact(!c.committedParts().where(hasWrites).exist() || c.hasNewLeader() || c.shared.named("corrupt").exist())
	}},
	{"($self|$split) committed", func(c *claim) events { return fact(c.commitPoint() != noEvent || c.hasReplied(view.ReplyCommitted)) }},
	{"$self committed(, and wrote nothing| without writing)", func(c *claim) events {
		return fact(!c.isUndecided() && !c.committedParts().exist() && !c.lacksWrites(actor{}))
	}},
	{"$self committed, because ($nodes|every participant) voted yes", func(c *claim) events {
		votes := c.own.sends("VOTE")
		voters := votes.where(func(v *event) bool { return votes.in(v.Range).last() == v }).nodes()
		isNamed := isListOf(c.args["nodes"], "", voters) || (len(voters) == 1 && !c.has("nodes"))
		return fact(isNamed && c.commitPoint() != noEvent)
	}},
	{"every vote was yes", func(c *claim) events {
		return fact(slices.Equal(c.own.sends("VOTE").saying("yes").ranges(), c.requests.ranges()))
	}},
	{"a duplicate changes nothing", func(c *claim) events { return fact(c.duplicates().exist()) }},
	{"got several messages twice", func(c *claim) events {
		duplicates := c.duplicates().on(c.who.node)
		return duplicates.provided(len(duplicates) > 1)
	}},
	{"every yes vote arrived before the timeout", func(c *claim) events {
		timeout := c.own.of(engine.TraceTimeout).on(c.coordinator).first()
		return fact(slices.Equal(c.own.arrivals("VOTE").saying("yes").before(timeout).ranges(), c.requests.ranges()))
	}},
	{"had voted yes before its crash", func(c *claim) events {
		votes := c.own.sends("VOTE").saying("yes").on(c.who.node)
		return c.shared.crashes(c.who.node).after(votes.first()).provided(votes.exist() || c.isReplicated())
	}},
	{"a quorum of $range could be reached again", func(c *claim) events {
		return c.shared.named("recover", "heal", "partition").after(c.own.first()).provided(isEntry(c.commitPoint())).asFact()
	}},
	{"had already logged $word", func(c *claim) events {
		return c.appended().where(func(v *event) bool {
			needsMajority := isEntry(v) && v.Settings.Without != safety.CommitQuorum
			return v == c.commitPoint() && c.isLogged(v) && !needsMajority
		})
	}},
	{"a majority of $range (had already )?logged $word", func(c *claim) events {
		commit := c.commitPoint()
		hasMajority := 2*len(c.replicasOf(commit).nodes()) > c.cluster.Replicas()
		return events{commit}.appends(c.types()...).in(c.args["range"]).provided(hasMajority)
	}},
	{"(had already )?committed the primary lock", func(c *claim) events {
		return events{c.commitPoint()}.on(c.who.node).in(c.anchor()).provided(c.protocol == protocol.Percolator)
	}},
	{"a quorum of $range elected $node as its leader", func(c *claim) events {
		return electionsOf(c.shared, c.args["range"]).on(c.args["node"]).after(c.own.first())
	}},
	{"the {range|ranges} $ranges still had a quorum", func(c *claim) events {
		return fact(isEntry(c.commitPoint()) && c.forEachRange(func(rng string) bool { return c.requests.in(rng).exist() }))
	}},
	{"the unsynced $word record survived the crash", func(c *claim) events {
		return events{c.commitPoint()}.appends(c.types()...).where(not(c.isLogged))
	}},
	{"(its only participant, $node,|the leader $node) found no conflict", func(c *claim) events {
		return fact(c.commitPoint().Payload.IsOnePhase && c.commitPoint().Node == c.args["node"])
	}},
	{"no participant refused a write", func(c *claim) events {
		return fact(c.protocol == protocol.None && !c.lacksWrites(actor{}))
	}},
	{`$self \(the statement (?P<statement>GET|SCAN)( $key)?\) aborted`, func(c *claim) events {
		first := c.own.of(engine.TraceSubmit).first()
		return fact(c.commitPoint() == noEvent && first.Statement() == c.args["statement"] && first.Key() == c.args["key"])
	}},
	{"$self aborted", func(c *claim) events { return fact(c.commitPoint() == noEvent) }},
	{"($self was rolled back, and changed nothing|it was rolled back)", func(c *claim) events {
		return fact(c.own.of(engine.TraceSubmit, "ROLLBACK").exist() || c.hasReplied(view.ReplyRolledBack))
	}},

	{"($self|$split) committed( only)? on $nodes( only)?", func(c *claim) events {
		return fact(isListOf(c.args["nodes"], "", c.committedParts().nodes()) || c.hasNewLeader())
	}},
	{"($self )?aborted on $whom([,.]|$|" + lostCommitPattern + ")", func(c *claim) events {
		isUncommitted := func(v *event) bool { return !c.committedParts().in(v.Range).exist() }
		return fact(c.lacksWrites(c.whom) || c.requests.to(c.whom).where(isUncommitted).exist())
	}},
	{"($self committed|aborted) on its coordinator $node", func(c *claim) events { return fact(c.args["node"] == c.coordinator) }},
	{"its writes on $whom are (missing|lost)", func(c *claim) events {
		return fact(c.lacksWrites(c.whom))
	}},
	{`its writes in r\d+((, | and )r\d+)* are lost`, func(c *claim) events { return fact(c.lacksWrites(actor{})) }},
	{"(its writes remain on $nodes|its writes on $nodes are lost|(?P<readers>except) on $nodes, where it had no writes)" +
		"(" + lostCommitPattern + ")?, because an operator (?P<verb>committed|aborted) it there", func(c *claim) events {
		isMeant := func(v *event) bool {
			return (c.requests.in(v.Range).first().Payload.NumWrites == 0) == c.has("readers")
		}
		heuristics := c.records.appends(strings.ToUpper(c.args["verb"])).where(isHeuristic).where(isMeant)
		return fact(isListOf(c.args["nodes"], "", heuristics.nodes()) || c.hasNewLeader())
	}},
	{"operators decided differently", func(c *claim) events {
		heuristics := c.records.where(isHeuristic)
		return fact(heuristics.appends("COMMITTED").exist() && heuristics.appends("ABORTED").exist())
	}},
	{"its outcome elsewhere is unknown", func(c *claim) events { return fact(c.lacksWrites(actor{})) }},

	{"$self is in doubt on $whom", func(c *claim) events {
		isOmitted := func(v *event) bool { return c.isPreparedOn(v.Node) && !strings.Contains(c.args["whom"], v.Node) }
		omitted := c.records.appends("PREPARED").where(not(isEntry)).where(c.isDurable).where(isOmitted)
		return fact(c.isUninformed(c.whom) && (!omitted.exist() || strings.HasSuffix(c.text, "more")))
	}},
	{"$self is about to be in doubt on $whom", func(c *claim) events {
		return fact(c.own.appends("PREPARED").by(c.whom).where(not(c.isDurable)).exist())
	}},
	{ignorancePattern, func(c *claim) events {
		outcomes := slices.Concat(c.own.arrivals("COMMIT", "ABORT"), c.own.arrivals("OUTCOME").saying("committed", "aborted"),
			c.own.sends("COMMIT", "ABORT"), c.own.sends("OUTCOME").saying("committed", "aborted"),
			c.own.appends("COMMITTED", "ABORTED")).on(c.who.node)
		prepared := c.records.appends("PREPARED").by(c.who)
		restart := c.shared.appends("START").on(c.who.node).last()
		knew := func(v *event) bool {
			isLost := func(outcome *event) bool { return c.crashThatLost(outcome) != noEvent }
			return (restart != noEvent && outcomes.after(v).before(restart).exist()) || outcomes.appends().where(isLost).exist()
		}
		isPastRight := (!c.has("forgotten") || prepared.where(knew).exist()) && (!c.has("yet") || prepared.where(not(knew)).exist())
		return fact(isPastRight && c.isUninformed(c.who) && !c.hasOutcomeInLog(c.who.node))
	}},
	{"a participant without PRECOMMIT may still abort", func(c *claim) events {
		return fact(c.own.sends("PRECOMMIT").exist() && len(c.records.appends("PRECOMMITTED").ranges()) < len(c.plan()))
	}},
	{`the {range|ranges} $ranges \(on $nodes\) ` + ignorancePattern, func(c *claim) events {
		return fact(c.forEachRange(func(rng string) bool {
			isNamed := func(a actor) bool { return c.records.appends("PREPARED").in(rng).on(a.node).exist() }
			return c.isUninformed(actor{rng: rng}) && slices.ContainsFunc(actorsIn(c.args["nodes"], ""), isNamed)
		}))
	}},
	{"it is prepared, and no client has decided it", func(c *claim) events {
		return fact(c.records.appends(view.RecordPreparedTxn).exist() && c.isUndecided())
	}},
	{"No running node knows the outcome of $self", func(c *claim) events {
		isKnown := c.protocol != protocol.None && slices.ContainsFunc(c.cluster.LiveNodes(), c.hasOutcomeInLog)
		return fact(c.isUndecided() && !isKnown && (c.hasReplied(view.ReplyUnknown) || c.hasCoordinatorCrashed()))
	}},
	{"$self is (undecided|(committing, and is )?not decided yet)", func(c *claim) events {
		return fact(c.isUndecided() && !c.hasCoordinatorCrashed())
	}},
	{"$self is open", func(c *claim) events {
		isCommitting := c.requests.exist() || c.records.appends("PREPARING").exist()
		return fact(c.isUndecided() && !isCommitting && !c.hasCoordinatorCrashed())
	}},
	{"$self is waiting for a reply", func(c *claim) events {
		return fact(c.unansweredAt(noEvent).after(c.own.of(engine.TraceReply).last()).exist())
	}},
	{"$self waits for $key on $node", func(c *claim) events {
		wait := c.own.of(engine.TraceWait).after(c.own.of(engine.TraceReply).last()).last()
		return events{wait}.on(c.args["node"]).forKey(c.args["key"])
	}},
	{omission, func(c *claim) events { return fact(true) }},
}

const ignorancePattern = "({does|do} not know that(?P<yet> yet)?|{has|have} (?P<forgotten>forgotten) that)"

const lostCommitPattern = ` \(a lost commit\)`

const omission = "TRACE has further steps"

func (f *facts) hasReplied(words ...string) bool {
	return f.own.of(engine.TraceReply, words...).exist()
}
func (f *facts) hasNewLeader() bool {
	return f.shared.of(engine.TraceLeaderReady).after(f.own.first()).exist()
}
func (f *facts) hasCoordinatorCrashed() bool {
	return f.shared.crashes(f.coordinator).after(f.own.first()).exist()
}

func (f *facts) duplicates() events {
	arrivals := f.own.arrivals()
	return arrivals.where(func(v *event) bool { return arrivals.ofMessage(v).before(v).exist() })
}

func (f *facts) isUndecided() bool {
	hasCommitted := f.commitPoint() != noEvent && f.protocol != protocol.None
	return !hasCommitted && !f.hasReplied(view.ReplyCommitted, view.ReplyAborted, view.ReplyRolledBack)
}

// lacksWrites reports whether an actor has writes that it has not committed.
func (f *facts) lacksWrites(a actor) bool {
	return slices.ContainsFunc(f.plan(), func(p view.PlannedParticipant) bool {
		isMeant := a.matches(p.Node, p.Range) || f.hasNewLeader()
		return isMeant && p.NumWrites > 0 && !f.committedParts().in(p.Range).exist()
	})
}

// isUninformed reports whether an actor has appended PREPARED, and no durable outcome follows.
func (f *facts) isUninformed(a actor) bool {
	return f.own.appends("PREPARED").by(a).where(func(v *event) bool {
		return !f.records.appends("COMMIT", "COMMITTED", "ABORTED").in(v.Range).after(v).where(f.isDurable).exist()
	}).exist()
}

// hasOutcomeInLog reports whether the log of a node has the protocol's outcome, other than in a Raft entry.
func (f *facts) hasOutcomeInLog(node string) bool {
	log, _ := f.cluster.Records(node, 0)
	return slices.ContainsFunc(log, func(r engine.RecordView) bool {
		isOutcome := slices.Contains([]string{"COMMIT", "COMMITTED", "ABORT", "ABORTED"}, r.Type) && !r.Heuristic
		return r.Txn == f.txn && isOutcome && r.Synced && r.Payload.Index == 0
	})
}

// forEachRange reports whether a condition holds for each range of $ranges.
func (c *claim) forEachRange(holds func(rng string) bool) bool {
	return !slices.ContainsFunc(rangeName.FindAllString(c.args["ranges"], -1), func(rng string) bool { return !holds(rng) })
}

// isPreparedOn reports whether a node is in doubt, or will be when it restarts.
func (f *facts) isPreparedOn(node string) bool {
	log, _ := f.cluster.Records(node, 0)
	has := func(matches func(engine.RecordView) bool) bool {
		return slices.ContainsFunc(log, func(r engine.RecordView) bool { return r.Txn == f.txn && matches(r) })
	}
	isPrepared := has(func(r engine.RecordView) bool { return r.Type == view.RecordPrepared })
	hasOutcome := has(func(r engine.RecordView) bool { return r.Heuristic }) || f.hasOutcomeInLog(node)
	isDown := !slices.Contains(f.cluster.LiveNodes(), node)
	return f.isInDoubtOn(node) || (isDown && isPrepared && !hasOutcome)
}
