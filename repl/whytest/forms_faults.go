package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// failedMessages is the subject of a sentence such as "the votes of n2 and n3 were lost".
const failedMessages = "(the $word (to|(?P<of>of))|(a )?Raft messages? to) $whom {was|were} "

// messagesIn selects the messages that failedMessages names.
func (c *claim) messagesIn(es events, kind engine.TraceKind) events {
	switch {
	case !c.has("word"):
		return es.of(kind).where(isRaft).to(c.whom)
	case c.has("of"):
		return es.of(kind, c.types()...).by(c.whom)
	}
	return es.of(kind, c.types()...).to(c.whom)
}

var faultForms = []form{
	{failedMessages + "lost", func(c *claim) events {
		return c.messagesIn(c.scope, engine.TraceLost).where(not(c.crossesPartition))
	}},
	{failedMessages + "lost in (that partition|the partition( $sides)?)", func(c *claim) events {
		return c.messagesIn(c.scope, engine.TraceLost).where(c.crossesPartition).where(func(v *event) bool {
			return !c.has("sides") || c.args["sides"] == c.sidesAt(v)
		})
	}},
	{failedMessages + "lost in that crash", func(c *claim) events {
		sends := c.messagesIn(c.own, engine.TraceSend)
		return c.scope.crashes(c.whom.node).where(func(crash *event) bool {
			return sends.before(crash).where(func(v *event) bool { return c.faultOf(v) == crash }).exist()
		})
	}},
	{failedMessages + "delayed by $time", func(c *claim) events {
		return c.messagesIn(c.scope, engine.TraceSend).where(func(v *event) bool {
			return c.linkFaultAt("delay", v).Payload.Link.Delay.String() == c.args["time"]
		})
	}},
	{"the link from $node to $whom was delayed by $time", func(c *claim) events {
		isInEffect := func(at *event) bool {
			link := c.linkFaultAt("delay", &event{Seq: at.Seq + 1, Node: c.args["node"], Peer: c.whom.node}).Payload.Link
			return link.Delay.String() == c.args["time"]
		}
		return fact(isInEffect(c.all.last()) || isInEffect(c.own.of(engine.TraceTimeout).last()))
	}},
	{`got (an? |the )?$word( "(?P<status>[a-z]+)")? twice`, func(c *claim) events {
		return c.scope.arrivals(c.types()...).on(c.who.node).where(func(v *event) bool {
			lacksOutcome := v.MessageType() == "OUTCOME" && !events{v}.saying("committed", "aborted").exist()
			hasStatus := c.args["status"] == v.Status() || (!lacksOutcome && !c.has("status"))
			return hasStatus && c.own.arrivals().ofMessage(v).before(v).exist()
		})
	}},
	{"{was|were} down", func(c *claim) events {
		return c.sentInVain(c.who.node).provided(c.isDownAt(c.who.node, c.own.first()))
	}},
	{"{was|were} down, and did not get (the )?$word", func(c *claim) events { return c.sentInVain(c.who.node, c.types()...) }},
	{"the oracle on $node was down", func(c *claim) events { return c.sentInVain(c.args["node"], "GET_TS") }},
	{"the directory on $node was down", func(c *claim) events { return c.sentInVain(c.args["node"], "LOOKUP") }},
	{"(the network was partitioned( into $sides)?|the partition changed to $sides)", func(c *claim) events {
		return c.shared.named("partition").where(func(v *event) bool { return !c.has("sides") || c.args["sides"] == sidesOf(v) })
	}},
	{"the partition was healed", func(c *claim) events {
		return c.scope.named("heal").where(func(v *event) bool { return c.sidesAt(v) != "" })
	}},
	{`(stopped waiting for $nodes|\(the coordinator\) stopped waiting for the range $range)`, func(c *claim) events {
		return c.did(engine.TraceTimeout).on(c.coordinator).where(c.namesTheUnanswered)
	}},
	{"gave up resending its request", func(c *claim) events {
		return c.did(engine.TraceTimeout).provided(len(c.own.of(engine.TraceRefused)) > 1)
	}},
	{"stepped down as leader", did(engine.TraceStepsDown)},
	{timePattern, func(c *claim) events { return fact(true) }}, // see checkTime

	{"crashed(?P<sync> when a sync of {its|their} disk failed)?", func(c *claim) events {
		return c.did(engine.TraceCrash).after(c.own.first()).where(func(v *event) bool {
			return !c.has("sync") || c.shared.on(v.Node).before(v).last().EventKind() == engine.TraceSyncFailed
		})
	}},
	{"was the coordinator", func(c *claim) events { return fact(c.who.node == c.coordinator) }},
	{"crashed later", func(c *claim) events {
		first := c.shared.of(engine.TraceCrash).after(c.own.first()).first()
		return c.did(engine.TraceCrash).after(first).where(func(v *event) bool { return v.Time > first.Time })
	}},
	{"restarted(?P<doubt> in doubt)?", func(c *claim) events {
		return c.did(engine.TraceRecover).where(func(v *event) bool {
			isInDoubt := slices.Contains(view.Items(c.startOf(v).Payload.InDoubt), c.txn)
			hasDecision := c.logAt(v).appends("COMMIT", "ABORT").in("").exist() && !c.logAt(v).appends("END").exist()
			return c.has("doubt") == (isInDoubt && !hasDecision)
		})
	}},
	{"with $word in its log", func(c *claim) events {
		return c.previous.where(func(v *event) bool { return c.logAt(v).in("").last().RecordType() == c.args["word"] })
	}},
	{"with no decision in its log", func(c *claim) events {
		return c.previous.on(c.coordinator).where(func(v *event) bool {
			return !c.logAt(v).in("").appends("COMMIT", "ABORT", "ABORTED", view.RecordPreparedTxn).exist()
		})
	}},
	{"without (the $word record|that record, which it took for a torn write)", func(c *claim) events {
		return c.previous.on(c.who.node).where(func(v *event) bool {
			lost := c.records.where(func(r *event) bool { return r.RecordType() != "END" && c.lossOf(r) == c.startOf(v) }).last()
			return lost != noEvent && (slices.Contains(c.types(), lost.RecordType()) || !c.has("word"))
		})
	}},
	{"the $word {record|records} (on|of) $whom {was|were} corrupted(?P<dropped>, and recovery dropped it)?", func(c *claim) events {
		return c.shared.named("corrupt").on(c.whom.node).where(func(v *event) bool {
			record := c.records.on(v.Node).before(v).where(func(r *event) bool { return r.LSN == v.AffectedLSN() }).last()
			return slices.Contains(c.types(), record.RecordType()) && (!c.has("dropped") || c.lossOf(record) != noEvent)
		})
	}},
	{"became leader of $range", func(c *claim) events { return electionsOf(c.scope, c.args["range"]).by(c.who) }},
	{"took over $range in a move", func(c *claim) events { return movesOf(c).by(c.who) }},
	{"$range was moved to $node", func(c *claim) events { return movesOf(c).on(c.args["node"]) }},
	{"$range got a new leader", func(c *claim) events { return electionsOf(c.scope, c.args["range"]) }},
	{"the {range|ranges} $ranges had no quorum( in the partition $sides)?(,? with $nodes down)?", outage},
	{"reached no quorum", func(c *claim) events { // the summary has the ranges and the partition
		return fact(c.who.node == c.coordinator && c.isReplicated() && c.shared.named("partition").exist())
	}},
	{"could not reach a quorum of the {range|ranges} $ranges in the partition $sides", func(c *claim) events {
		return outage(c).provided(c.who.node == c.coordinator)
	}},
}

func outage(c *claim) events {
	moments := append(c.shared.after(c.own.first()), c.own.first(), noEvent)
	return fact(c.forEachRange(func(rng string) bool {
		return moments.where(func(at *event) bool { return c.namesTheOutageAt(rng, at) }).exist()
	}))
}

// sentInVain returns the sends that a crash of their receiver has kept from arriving.
func (c *claim) sentInVain(node string, kinds ...string) events {
	return c.scope.sends(kinds...).to(actor{node: node}).where(func(v *event) bool { return c.faultOf(v).EventKind() == engine.TraceCrash })
}

// startOf returns the START record of a restart.
func (f *facts) startOf(restart *event) *event {
	return f.shared.appends("START").on(restart.Node).after(restart).first()
}

// logAt returns the records that a restart has found.
func (f *facts) logAt(restart *event) events {
	return f.records.on(restart.Node).before(restart).where(func(v *event) bool {
		return f.lossOf(v) == noEvent || f.lossOf(v).Seq > f.startOf(restart).Seq
	})
}

// namesTheUnanswered reports whether the claim has the node of a timeout, and every node whose vote was missing.
func (c *claim) namesTheUnanswered(timeout *event) bool {
	requests := c.unansweredAt(timeout)
	if c.has("range") {
		return timeout.Payload.Node == timeout.Node && requests.in(c.args["range"]).exist()
	}
	latest := requests.sends("PREPARE", "PRECOMMIT").where(func(v *event) bool { return requests.in(v.Range).last() == v })
	return isListOf(c.args["nodes"], timeout.Node, sortedSet(append(latest.peers(), timeout.Payload.Node)))
}

// namesTheOutageAt reports whether the claim has the faults just before an event, and those leave no majority
// of a range, or none on the side of the node that could not reach one.
func (c *claim) namesTheOutageAt(rng string, at *event) bool {
	groups := c.cluster.Groups()
	group := groups[slices.IndexFunc(groups, func(g view.Group) bool { return g.Range == rng })]
	var up, down []string
	for _, replica := range group.Copies {
		if c.isDownAt(replica.Node, at) {
			down = append(down, replica.Node)
		} else {
			up = append(up, replica.Node)
		}
	}
	isOfOneSide := strings.HasPrefix(c.text, "could")
	origins := up
	if isOfOneSide {
		origins = []string{c.who.node}
	}
	for _, a := range origins {
		reached := slices.DeleteFunc(slices.Clone(up), func(b string) bool { return separates(c.args["sides"], a, b) })
		if len(reached) > len(group.Copies)/2 {
			return false
		}
	}
	hasCrashes := isListOf(c.args["nodes"], "", sortedSet(down)) || (down == nil && !c.has("nodes"))
	return (hasCrashes || isOfOneSide) && (!c.has("sides") || c.args["sides"] == c.sidesAt(at))
}

// situation is a claim about a crash. past has the transaction's earlier events on that node.
type situation struct {
	*claim
	crash *event
	past  events
}

func atCrash(holds func(situation) bool) func(*claim) events {
	return func(c *claim) events {
		return c.previous.crashes(c.who.node).where(func(v *event) bool {
			return holds(situation{c, v, c.own.on(v.Node).before(v)})
		})
	}
}

// owes reports whether a request of one of the kinds was sent to the node, which had not replied.
func (s situation) owes(reply string, kinds ...string) bool {
	return s.own.sends(kinds...).to(s.itself()).before(s.crash).where(func(v *event) bool {
		return !s.past.sends(reply).in(v.Range).after(v).exist()
	}).exist()
}

// unasked returns the nodes of the participants to which the coordinator had sent no commit request.
func (s situation) unasked() (nodes []string) {
	for _, p := range s.plan() {
		if !s.past.sends("PREPARE", "ONEPHASE").in(p.Range).exist() {
			nodes = append(nodes, p.Node)
		}
	}
	return sortedSet(nodes)
}

func (s situation) hasDecided() bool {
	return s.past.appends("COMMIT", "ABORT", "ABORTED").in("").exist() || s.past.sends("ABORT", "DECIDE").exist()
}

var situationForms = []form{
	{"(while $self was open|(?P<commit>before it had sent any request))", atCrash(func(s situation) bool {
		isCommitting := s.past.of(engine.TraceSubmit).last().Statement() == "COMMIT"
		return s.who.node == s.coordinator && !s.requests.before(s.crash).exist() && isCommitting == s.has("commit")
	})},
	{"while {it|they} held locks of $self", atCrash(func(s situation) bool {
		past := s.past.after(s.shared.crashes(s.who.node).before(s.crash).last())
		return past.of(engine.TraceGrant).where(func(v *event) bool {
			return !past.of(engine.TraceUnlock).forKey(v.Key()).after(v).exist()
		}).exist()
	})},
	{"while $self was waiting there", atCrash(func(s situation) bool {
		return s.past.of(engine.TraceWait).after(s.own.of(engine.TraceReply).before(s.crash).last()).exist()
	})},
	{"during the commit", atCrash(func(s situation) bool { return s.protocol == protocol.None && s.past.sends("ONEPHASE").exist() })},
	{"before it had asked $nodes to (vote|(?P<commit>commit))", atCrash(func(s situation) bool {
		return isListOf(s.args["nodes"], s.who.node, s.unasked()) && s.has("commit") == (s.protocol == protocol.None)
	})},
	{"before it had (decided|(?P<primary>asked to commit the primary lock))", atCrash(func(s situation) bool {
		return s.has("primary") == (s.protocol == protocol.Percolator) && s.past.sends("PREPARE").exist() && s.unasked() == nil && !s.hasDecided()
	})},
	{"before it had sent $word", atCrash(func(s situation) bool { return !s.past.sends(s.types()...).exist() })},
	{"before it had sent PRECOMMIT to another site", atCrash(func(s situation) bool {
		return slices.Equal(s.past.sends("PRECOMMIT").peers(), []string{s.who.node})
	})},
	{"before it had committed the primary lock", atCrash(func(s situation) bool {
		primary := s.past.in(s.anchor()).provided(s.protocol == protocol.Percolator)
		return primary.appends("PREPARED").exist() && !primary.appends("COMMIT").where(s.isLogged).exist()
	})},
	{"before it had replied to the client", atCrash(func(s situation) bool {
		isOwnLogDecisive := s.past.sends("ONEPHASE").to(s.itself()).exist() && !s.past.sends("ENDED").saying("aborted").exist()
		isAsking := s.past.sends("ONEPHASE", "VALIDATE").exist() && !s.past.of(engine.TraceReply).after(s.requests.first()).exist()
		return isAsking && (!isOwnLogDecisive || s.isReplicated())
	})},
	{"before {it|they} had voted", atCrash(func(s situation) bool { return s.owes("VOTE", "PREPARE") || s.isReplicated() })},
	{"before {it|they} had acknowledged", atCrash(func(s situation) bool {
		// The coordinator may have crashed before it had sent its ABORT to every participant.
		hasLoggedAbort := s.records.appends("ABORT").before(s.crash).exist()
		return s.owes("ACK", "COMMIT", "ABORT") || (hasLoggedAbort && !s.past.sends("ACK").exist())
	})},
	{"before {it|they} had replied", atCrash(func(s situation) bool { return s.unansweredAt(s.crash).to(s.itself()).exist() })},
	{"before {it|they} had logged COMMITTED", atCrash(func(s situation) bool {
		return len(s.past.appends("COMMITTED").where(s.isLogged)) < len(s.requests.sends("ONEPHASE").to(s.itself()))
	})},
	{"before {its|their} $word record was synced", atCrash(func(s situation) bool {
		return s.past.appends(s.types()...).where(not(isEntry)).where(not(s.isLogged)).exist()
	})},
	{"before a majority had confirmed $word", atCrash(func(s situation) bool { return s.past.appends(s.types()...).where(isEntry).exist() })},
	{"after {it|they} had logged $word", atCrash(func(s situation) bool {
		return s.past.appends(s.types()...).where(func(v *event) bool {
			return s.isLogged(v) || s.shared.crashes(v.Node).after(v).before(s.crash).exist() // it has survived a crash
		}).exist()
	})},
	{"after {its yes vote|their yes votes}", atCrash(func(s situation) bool {
		return s.past.sends("VOTE").saying("yes").exist() || s.isReplicated() // an earlier leader may have voted
	})},
	{"after it had sent PRECOMMIT to $nodes", atCrash(func(s situation) bool {
		return isListOf(s.args["nodes"], s.who.node, s.past.sends("PRECOMMIT").peers()) && !s.hasDecided()
	})},
	{"after it had (sent its decision to the anchor range|(?P<primary>asked to commit the primary lock))", atCrash(func(s situation) bool {
		return s.past.sends("DECIDE").exist() && s.has("primary") == (s.protocol == protocol.Percolator)
	})},
}

// movesOf returns the elections in the claim's range that the target of a move has won.
func movesOf(c *claim) events {
	return electionsOf(c.scope, c.args["range"]).where(func(win *event) bool {
		return c.shared.appends().in(c.args["range"]).before(win).where(func(r *event) bool {
			return r.RecordType() == "MEMBERS" && r.Payload.Node == win.Node
		}).exist()
	})
}
