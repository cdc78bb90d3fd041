package accounttest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
)

// endingForms has the phrases that only the first sentence uses.
var endingForms = []form{
	{"($self|half commit:) committed", func(c *claim) events { return fact(c.commitPoint() != noEvent || c.hasReplied(view.ReplyCommitted)) }},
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
	{"had already logged $word", func(c *claim) events {
		return c.appended().where(func(v *event) bool { return v == c.commitPoint() && c.isLogged(v) })
	}},
	{"the unsynced $word record survived the crash", func(c *claim) events {
		return events{c.commitPoint()}.appends(c.types()...).where(not(c.isLogged))
	}},
	{"its only participant, $node, found no conflict", func(c *claim) events {
		return fact(c.commitPoint().Payload.IsOnePhase && c.commitPoint().Node == c.args["node"])
	}},
	{"each participant with writes committed them", func(c *claim) events {
		return fact(c.protocol == protocol.None && !c.lacksWrites(actor{}))
	}},
	{"$self aborted", func(c *claim) events { return fact(c.commitPoint() == noEvent) }},
	{"($self was rolled back, and changed nothing|it was rolled back)", func(c *claim) events {
		return fact(c.own.of(engine.TraceSubmit, "ROLLBACK").exist() || c.hasReplied(view.ReplyRolledBack))
	}},

	{"($self|half commit:) committed( only)? on $nodes( only)?", func(c *claim) events {
		return fact(isListOf(c.args["nodes"], "", c.committedParts().nodes()) || c.hasNewLeader())
	}},
	{"($self )?aborted on $whom([,.]|$)", func(c *claim) events {
		isUncommitted := func(v *event) bool { return !c.committedParts().in(v.Range).exist() }
		return fact(c.lacksWrites(c.whom) || c.requests.to(c.whom).where(isUncommitted).exist())
	}},
	{"($self committed|aborted) on its coordinator $node", func(c *claim) events { return fact(c.args["node"] == c.coordinator) }},
	{"its writes on $whom are (missing|lost)", func(c *claim) events {
		return fact(c.lacksWrites(c.whom))
	}},
	{"(its writes remain on $nodes|its writes on $nodes are lost|(?P<readers>except) on $nodes, where it had no writes)" +
		", because an operator (?P<verb>committed|aborted) it there", func(c *claim) events {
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
		isOmitted := func(v *event) bool { return c.isInDoubtOn(v.Node) && !strings.Contains(c.args["whom"], v.Node) }
		omitted := c.records.appends("PREPARED").where(not(isEntry)).where(c.isDurable).where(isOmitted)
		return fact(c.isUninformed(c.whom) && (!omitted.exist() || strings.HasSuffix(c.text, "more")))
	}},
	{"$self is about to be in doubt on $whom", func(c *claim) events {
		return fact(c.own.appends("PREPARED").by(c.whom).where(not(c.isDurable)).exist())
	}},
	{"{does|do} not know that yet", func(c *claim) events { return fact(c.isUninformed(c.who)) }},
	{"it is prepared, and no client has decided it", func(c *claim) events {
		return fact(c.records.appends(view.RecordPreparedTxn).exist() && c.isUndecided())
	}},
	{"No running node knows the outcome of $self", func(c *claim) events {
		return fact(c.isUndecided() && (c.hasReplied(view.ReplyUnknown) || c.hasCoordinatorCrashed()))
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
