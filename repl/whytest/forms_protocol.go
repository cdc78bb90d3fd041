package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// claim is what a clause says of one subject and one object.
type claim struct {
	*facts
	clause
	who, whom actor
	scope     events // those of the step, or those that the summary may name
	previous  events // the evidence of the previous clause
}

const nounPattern = `vote|acknowledgement|inquir(?:y|ie)|answer|state|request|decision|repl(?:y|ie)`

// nouns maps the words for messages and records to their types.
var nouns = map[string][]string{
	"PREWRITE": {"PREPARE", "PREPARED"}, "vote": {"VOTE"}, "acknowledgement": {"ACK", "PREACK"},
	"inquiry": {"INQUIRE", "ASK"}, "answer": {"OUTCOME"}, "state": {"STATE"}, "request": {"ONEPHASE", "GET_TS"},
	"decision": {"DECIDE"}, "reply": {"ENDED", "DECIDED", "VALIDATED", "VALUE", "PAIRS", "GRANTED", "WAITING", "TS"},
}

// types returns the types that $word stands for. Only Percolator says PREWRITE, and it always does.
func (c *claim) types() []string {
	word := strings.Replace(c.args["word"], "ie", "y", 1)
	isFirstPhase := word == "PREWRITE" || slices.Contains(nouns["PREWRITE"], word)
	if isFirstPhase && (word == "PREWRITE") != (c.protocol == protocol.Percolator) {
		return []string{}
	}
	return append([]string{word}, nouns[word]...)
}

func (c *claim) did(kind engine.TraceKind, words ...string) events {
	return c.scope.of(kind, words...).by(c.who)
}
func (c *claim) sent(kinds ...string) events { return c.did(engine.TraceSend, kinds...).to(c.whom) }
func (c *claim) appended() events            { return c.did(engine.TraceAppend, c.types()...) }
func (c *claim) itself() actor               { return actor{node: c.who.node} }

// fact is the evidence of a claim that is about no particular event.
func fact(holds bool) events { return events{noEvent}.provided(holds) }

func sent(kinds ...string) func(*claim) events {
	return func(c *claim) events { return c.sent(kinds...) }
}

func sentToItself(kind string) func(*claim) events {
	return func(c *claim) events { return c.sent(kind).to(c.itself()) }
}

func sentUnder(id protocol.ID, kind string) func(*claim) events {
	return func(c *claim) events { return c.sent(kind).provided(c.protocol == id) }
}

func answered(status string, kinds ...string) func(*claim) events {
	return func(c *claim) events { return c.sent(kinds...).saying(status) }
}

func did(kind engine.TraceKind, words ...string) func(*claim) events {
	return func(c *claim) events { return c.did(kind, words...) }
}

var messageForms = []form{
	{"sent $word to $whom", func(c *claim) events { return c.sent(c.types()...).sends("PREPARE", "PRECOMMIT", "COMMIT", "ABORT") }},
	{"resent (the )?$word to $whom", func(c *claim) events { return c.sent(c.types()...).where(c.isRepeat) }},
	{"in vain", func(c *claim) events { return c.previous.where(c.isUnreachable) }},
	{"(asked $whom|tried) to read $key", func(c *claim) events { return c.sent("READ").forKey(c.args["key"]) }},
	{"(asked $whom|tried) to lock $key", func(c *claim) events { return c.sent("LOCK").forKey(c.args["key"]) }},
	{"(asked $whom|tried) to scan its keys", sent("SCAN")},
	{"asked the oracle on $whom for a timestamp", sent("GET_TS")},
	{"asked its oracle for a timestamp", sentToItself("GET_TS")},
	{"asked $whom to commit, without a vote", sentUnder(protocol.None, "ONEPHASE")},
	{"asked $whom to commit in one phase", sent("ONEPHASE")},
	{"was the only participant", func(c *claim) events {
		return c.sent("ONEPHASE").to(c.itself()).provided(len(c.requests.ranges()) == 1)
	}},
	{"asked $whom to withdraw the request, unless it had committed", sent("WITHDRAW")},
	{"asked $whom to confirm its locks", sent("VALIDATE")},
	{"had all votes,( and)? asked $whom to commit the primary lock", sentUnder(protocol.Percolator, "DECIDE")},
	{"had all votes,( and)? asked $whom to log the decision", sentUnder(protocol.Anchored, "DECIDE")},
	{"then asked $whom to (log the decision|(?P<primary>commit the primary lock))", func(c *claim) events {
		followsOtherStep := c.own.of(engine.TraceCommitWait).exist() || c.own.of(engine.TraceOmission).exist()
		return c.sent("DECIDE").provided(followsOtherStep && c.has("primary") == (c.protocol == protocol.Percolator))
	}},
	{"had all votes", sentToItself("DECIDE")},
	{"received $word from a client", func(c *claim) events { return c.did(engine.TraceSubmit, c.types()...) }},
	{"told the client that the outcome is unknown", did(engine.TraceReply, view.ReplyUnknown)},
	{`told the client "committed"`, did(engine.TraceReply, view.ReplyCommitted)},
	{"aborted $self", func(c *claim) events {
		return c.did(engine.TraceReply, view.ReplyAborted).provided(c.commitPoint() == noEvent)
	}},
	{"reported the failure to the client", func(c *claim) events {
		return c.did(engine.TraceReply, view.ReplyAborted).provided(c.protocol == protocol.None && c.requests.exist())
	}},

	{"voted yes", answered("yes", "VOTE")},
	{"voted yes again", func(c *claim) events { return c.sent("VOTE").saying("yes").where(c.isRepeat) }},
	{"{It was|They were} then in doubt", func(c *claim) events {
		return c.previous.provided(c.protocol != protocol.Percolator && !c.previous.where(c.followsOutcome).exist())
	}},
	{"{Its|Their} keys were then locked", func(c *claim) events {
		return c.previous.provided(c.protocol == protocol.Percolator && !c.previous.where(c.followsOutcome).exist())
	}},
	{"(had learned the outcome while the vote|the vote had only) waited for the log", func(c *claim) events {
		return c.previous.provided(!c.previous.where(not(c.followsOutcome)).exist())
	}},
	{"It had decided before the yes of $whom arrived", func(c *claim) events {
		decision := slices.Concat(c.own.appends("ABORT"), c.own.sends("ABORT")).first()
		return fact(c.own.sends("VOTE").saying("yes").by(c.whom).where(func(v *event) bool {
			return decision != noEvent && c.own.arrivals().ofMessage(v).first().Seq > decision.Seq
		}).exist())
	}},
	{"voted no", answered("no", "VOTE")},
	{"refused to commit", answered("aborted", "ENDED")},
	{"refused the lock", answered("no", "GRANTED")},
	{"refused", func(c *claim) events { return c.sent().saying("no", "aborted", "refused") }},
	{"checked the reads again", func(c *claim) events { return c.sent("VALIDATED").saying(view.ReasonWriteConflict) }},
	{"confirmed them", answered("yes", "VALIDATED")},
	{"acknowledged", func(c *claim) events { return c.sent("ACK", "PREACK").where(not(c.isRepeat)) }},
	{"acknowledged again", func(c *claim) events { return c.sent("ACK").where(c.isRepeat) }},
	{"had not committed $self, so it aborted", answered(view.ReasonWithdrawn, "ENDED")},
	{"answered that {it|they} had committed", answered("committed", "ENDED")},

	{"asked $whom for the outcome", func(c *claim) events { return c.sent("INQUIRE").where(not(c.isUnreachable)) }},
	{"sent $whom an inquiry, which was lost(?P<cut> in (that partition|the partition( $sides)?))?", func(c *claim) events {
		return c.sent("INQUIRE", "ASK").where(func(v *event) bool {
			fault := c.faultOf(v)
			hasFault := c.has("cut") == (fault.Event == "partition") && (!c.has("sides") || c.args["sides"] == sidesOf(fault))
			return hasFault && c.own.ofMessage(v).of(engine.TraceLost).exist()
		})
	}},
	{"could not reach $whom", func(c *claim) events { return c.sent("INQUIRE").where(c.isUnreachable) }},
	{"asked $whom", func(c *claim) events { return c.sent("ASK").provided(!c.protocol.Describe().UsesAnchor) }},
	{"asked the anchor range on $whom", sentUnder(protocol.Anchored, "ASK")},
	{"asked the anchor range, which it led", sentToItself("ASK")},
	{"checked the primary lock on $whom", sentUnder(protocol.Percolator, "ASK")},
	{"checked its own primary lock", func(c *claim) events { return c.sent("ASK").by(actor{rng: c.anchor()}) }},
	{"had (no COMMIT record of|forgotten) $self(?P<ended> after its END record)?, so it answered abort", func(c *claim) events {
		hasCommitted := c.records.appends("COMMIT").where(c.isDurable).exist()
		return c.sent("OUTCOME").saying("aborted").on(c.coordinator).provided(hasCommitted == c.has("ended"))
	}},
	{"asked (the coordinator|(?P<peers>(the coordinator and )?the other sites)), but learned nothing", func(c *claim) events {
		isToPeer := func(v *event) bool { return v.Peer != v.Node && v.Peer != c.coordinator }
		questions := c.own.sends("ASK", "POLL").on(c.who.node).where(isToPeer)
		return c.did(engine.TraceBlocked).where(func(v *event) bool { return c.has("peers") == questions.before(v).exist() })
	}},
	{"(got no answer from the anchor range|(?P<primary>could not reach the primary lock))", func(c *claim) events {
		return c.did(engine.TraceBlocked).provided(c.anchor() != "" && c.has("primary") == (c.protocol == protocol.Percolator))
	}},
	{"{It was|They were} blocked", did(engine.TraceBlocked)},
	{`{It was|They were} blocked, although $nodes knew the outcome \(ask-peers is off\)`, func(c *claim) events {
		return c.did(engine.TraceBlocked).where(func(blocked *event) bool {
			past := c.own.before(blocked)
			isIgnorant := func(peer actor) bool {
				there := past.on(peer.node)
				hasVotedNo := there.sends(view.MsgVote).saying(view.VoteNo).exist()
				return !hasVotedNo && !there.arrivals(view.MsgCommit, view.MsgAbort, view.MsgOutcome).exist() &&
					!there.appends(view.RecordAborted, view.RecordCommitted).exist()
			}
			return blocked.Settings.NoPeerInquiry && !slices.ContainsFunc(actorsIn(c.args["nodes"], ""), isIgnorant)
		})
	}},
	{"{became the|each became a} backup coordinator", did(engine.TracePoint)},
	{"When $txn needed $key", func(c *claim) events {
		return fact(c.scope.sends("INQUIRE", "ASK").where(func(inquiry *event) bool {
			waits := c.all.of(engine.TraceWait).on(inquiry.Node).before(inquiry)
			wait := waits.where(func(v *event) bool { return slices.Contains(view.Items(v.Payload.Holders), c.txn) }).last()
			isCause := wait.Time == inquiry.Time || c.protocol == protocol.Percolator // it waits for lock-ttl
			return isCause && wait.Txn == c.number("txn") && wait.Key() == c.args["key"]
		}).exist())
	}},
}

func (c *clause) has(arg string) bool { return c.args[arg] != "" }

func (f *facts) isUnreachable(send *event) bool {
	return events{f.faultOf(send)}.named("crash", "partition").before(send).exist()
}

// anchor returns the range that logs the decision, or "".
func (f *facts) anchor() string {
	if ranges := view.Items(f.requests.first().Payload.Ranges); len(ranges) > 0 && f.protocol.Describe().UsesAnchor {
		return ranges[0]
	}
	return ""
}

var recordForms = []form{
	{"logged $word", func(c *claim) events { return c.appended().where(c.isLogged).where(not(isHeuristic)) }},
	{".PREPARED in the WAL.", func(c *claim) events { return c.previous.appends("PREPARED") }},
	{"could not reach $whom, which {was|were} $word", func(c *claim) events {
		takeover := c.own.named(view.PointTerminationStarted).on(c.who.node).last()
		hasAborted := c.records.appends("ABORTED").on(c.who.node).after(takeover).exist()
		past := c.records.by(c.whom).before(takeover).where(func(v *event) bool { return c.lossOf(v) == noEvent })
		states := past.appends("PRECOMMITTED", "COMMITTED").where(func(v *event) bool { return past.in(v.Range).last() == v })
		return fact(takeover != noEvent && hasAborted && states.appends(c.types()...).exist())
	}},
	{"appended $word", func(c *claim) events {
		return c.appended().where(func(v *event) bool {
			hasCrashed := c.shared.crashes(v.Node).after(v).exist()
			if isEntry(v) { // a new leader has committed it, or a later step has its majority
				return hasCrashed || v == c.commitPoint()
			}
			return hasCrashed && !c.isLogged(v)
		})
	}},
	{"appended $word, which is not synced yet", func(c *claim) events {
		return c.appended().where(not(c.isDurable)).after(c.shared.crashes(c.who.node).last())
	}},
	{"appended $word, which Raft (has not|(?P<never>never)) committed", func(c *claim) events {
		return c.appended().where(not(c.isLogged)).where(func(v *event) bool {
			return c.has("never") == electionsOf(c.shared, v.Range).after(v).exist()
		})
	}},
	{"has overwritten", func(c *claim) events {
		return c.previous.where(func(entry *event) bool {
			return c.all.appends().on(entry.Node).in(entry.Range).where(func(v *event) bool {
				isAtIndex := v.Payload.Index == entry.Payload.Index || (isEntry(v) && v.Txn == 0)
				return isAtIndex && v.Payload.Term > entry.Payload.Term
			}).exist()
		})
	}},
	{`((on|without waiting for) a majority of $range )?\(the commit point\)`, func(c *claim) events {
		return c.previous.where(func(v *event) bool { return v == c.commitPoint() && c.has("range") == isEntry(v) }).
			where(c.isLogged).by(actor{rng: c.args["range"]})
	}},
	{`had that $word on a majority of $range \(the commit point\)`, func(c *claim) events {
		record := c.commitPoint()
		majority := slices.Concat(c.did(engine.TracePoint), c.did(engine.TraceLeaderReady))
		return majority.after(record).provided(record.RecordType() == c.args["word"] && record.Range == c.args["range"])
	}},
	{"only a client could decide", func(c *claim) events { return c.previous.appends(view.RecordPreparedTxn) }},
	{"for a part without writes", func(c *claim) events {
		return c.previous.by(c.who).where(func(v *event) bool { return v.Payload.NumWrites == 0 })
	}},
	{"aborted", func(c *claim) events {
		hasPrepared := func(v *event) bool { return c.records.appends("PREPARED").in(v.Range).before(v).exist() }
		return c.learned("ABORT", "OUTCOME").arrivals().where(hasPrepared)
	}},
	{"when ABORT arrived", func(c *claim) events { return c.previous.arrivals("ABORT") }},
	{"for the primary lock", func(c *claim) events { return c.previous.in(c.anchor()).provided(c.protocol == protocol.Percolator) }},
	{"on (that answer|$node's (answer|decision))", func(c *claim) events {
		return c.previous.on(c.who.node).where(func(v *event) bool {
			input := c.inputOf(v)
			return input.MessageType() == "OUTCOME" && (input.Peer == c.args["node"] || (input.Peer == v.Node && !c.has("node")))
		})
	}},
	{"rolled {its lock|their locks} (back|(?P<forward>forward))", func(c *claim) events {
		return c.learned("OUTCOME").where(func(v *event) bool { return c.has("forward") == (v.RecordType() == "COMMITTED") })
	}},
	{"an operator (?P<verb>committed|aborted) $self on $whom, without knowing the outcome", func(c *claim) events {
		return c.scope.appends(strings.ToUpper(c.args["verb"])).by(c.whom).where(isHeuristic)
	}},
	{"learned the opposite decision,( and)? left {its|their} data as it was", func(c *claim) events {
		return c.did(engine.TraceAppend, "COMMITTED", "ABORTED").where(func(v *event) bool {
			heuristic := c.records.in(v.Range).where(isHeuristic).before(v).last()
			return heuristic != noEvent && heuristic.RecordType() != v.RecordType()
		})
	}},

	{"had not voted", abortedAfter(func(c *claim, past events) bool { return !past.sends("VOTE").exist() })},
	{"had voted no", abortedAfter(func(c *claim, past events) bool { return past.sends("VOTE").saying("no").exist() })},
	{"had not committed $self", abortedAfter(func(c *claim, past events) bool { return past.arrivals("WITHDRAW").exist() })},
	{"(was the anchor and had no decision|had not committed the primary lock|found it uncommitted)",
		abortedAfter(func(c *claim, past events) bool { return past.last().Range == c.anchor() })},
	{"(reached no PRECOMMITTED participant|did not count a PRECOMMITTED participant that had (?P<crashed>crashed))", func(c *claim) events {
		return c.backupDecisions("ABORTED").where(func(v *event) bool {
			start := c.own.named(view.PointTerminationStarted).on(v.Node).before(v).last()
			states := c.own.arrivals("STATE").on(v.Node).after(start).before(v).saying(view.StatusPrecommitted)
			return c.has("crashed") == states.exist()
		})
	}},
	{"(the backup coordinator $whom )?({was|were} PRECOMMITTED|(?P<found>found) a PRECOMMITTED participant)", func(c *claim) events {
		return c.backupDecisions("COMMITTED").where(func(v *event) bool {
			start := c.own.named(view.PointTerminationStarted).on(v.Node).before(v).last()
			return c.has("found") != c.records.appends("PRECOMMITTED").in(v.Range).before(start).exist()
		})
	}},
}

func electionsOf(es events, rng string) events {
	return es.of(engine.TraceLeaderReady).where(func(v *event) bool { return v.Payload.Group == rng })
}

// learned returns the subject's arrivals of some kinds, and the records that it appended on them.
func (c *claim) learned(kinds ...string) events {
	return slices.Concat(c.scope.arrivals(), c.scope.appends()).where(func(v *event) bool {
		return c.who.matches(v.Node, v.Range) && slices.Contains(kinds, typeOf(c.inputOf(v)))
	})
}

// abortedAfter selects the subject's ABORTED records by the earlier events of their ranges.
func abortedAfter(holds func(c *claim, past events) bool) func(*claim) events {
	return func(c *claim) events {
		return c.did(engine.TraceAppend, "ABORTED").where(func(v *event) bool { return holds(c, c.own.in(v.Range).before(v)) })
	}
}

// backupDecisions returns the records that a backup coordinator appended without having been told the outcome.
func (c *claim) backupDecisions(typ string) events {
	backup := c.who
	if c.has("whom") {
		backup = c.whom
	}
	return c.scope.appends(typ).by(backup).where(func(v *event) bool {
		past := c.own.on(v.Node).before(v).after(c.shared.crashes(v.Node).before(v).last())
		isTold := past.arrivals("COMMIT", "ABORT").in(v.Range).exist()
		return past.named(view.PointTerminationStarted).exist() && !isTold
	})
}
