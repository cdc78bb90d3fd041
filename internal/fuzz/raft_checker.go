package fuzz

import (
	"fmt"
	"maps"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// raftChecker checks the invariants of replicated ranges.
//
//	always          replicas commit the same entries, and the same entries give the same state
//	in the trace    one vote per term, synced before it is sent; one leader per term (Q1)
//	with a quorum   no statement times out, except after a split vote; after a quiet period there
//	                is a leader and nothing is in doubt
//	after healing   every replica has every entry, and no MOVE is in progress
type raftChecker struct {
	votedFor map[replicaTerm]string // the candidate that each replica voted for
	leaders  map[replicaTerm]string // the leader of each term; the key has no node
	termLSN  map[replicaTerm]uint64 // the LSN of each replica's last TERM record; the key has no term

	partitioned, lossy bool             // network faults since the last HEAL
	severe             bool             // the run has had a fault worse than one node down
	down               int              // number of nodes that are down
	lastCrash          int64            // time of the last crash
	splitVoteUntil     int64            // until this time, a split vote explains a timeout
	timedOut           map[uint64]int64 // time of each transaction's last timeout
	isNamed            map[string]bool  // transactions, such as T7, that have run PREPARE name
}

type replicaTerm struct {
	node, group string
	term        uint64
}

// longWait is longer than all timeouts, delays and backoffs of a run combined.
const longWait = "ADVANCE 40s"

const (
	covElection          = "a replica won an election"
	covDeposed           = "a leader stepped down"
	covVoteTaken         = "a vote was denied because it was already cast"
	covOlderLog          = "a vote was denied because the candidate's log was stale"
	covSnapshot          = "a replica received a snapshot"
	covMoved             = "a replica was moved"
	covProgressWhileDown = "nothing stayed in doubt while a node was down"
)

var raftEvents = []string{
	covElection, covDeposed, covVoteTaken, covOlderLog, covSnapshot, covMoved, covProgressWhileDown,
}

func newRaftChecker() checker {
	c := &raftChecker{
		votedFor: map[replicaTerm]string{}, leaders: map[replicaTerm]string{},
		termLSN: map[replicaTerm]uint64{}, timedOut: map[uint64]int64{}, isNamed: map[string]bool{},
	}
	return checker{onResult: c.onResult, onEnd: c.onEnd,
		onTrace: func(sim *simulation, e *engine.TraceView) {
			c.checkElection(sim, e)
			c.trackFaults(sim, e)
			if name := raftEventOf(e); name != "" {
				sim.covered[name]++
			}
		}}
}

func raftEventOf(e *engine.TraceView) string {
	switch {
	case e.EventKind() == engine.TraceElected:
		return covElection
	case e.EventKind() == engine.TraceStepsDown:
		return covDeposed
	case e.Event == view.PointMoveSwitched:
		return covMoved
	case e.EventKind() != engine.TraceDeliver:
	case e.Reason() == view.ReasonAlreadyVoted:
		return covVoteTaken
	case e.Reason() == view.ReasonStaleLog:
		return covOlderLog
	case e.MessageType() == view.MsgInstallSnapshot:
		return covSnapshot
	}
	return ""
}

// checkElection checks that each replica votes once per term, durably, and that each term has one
// leader (rule Q1 in docs/internals/protocol.md).
func (c *raftChecker) checkElection(sim *simulation, e *engine.TraceView) {
	// For a Raft event, the trace gives the range in Who and the term in Count. Word is the kind of
	// the message or record.
	group, term := e.Payload.Group, e.Term()
	switch {
	case e.EventKind() == engine.TraceAppend && e.RecordType() == view.RecordTerm:
		c.termLSN[replicaTerm{e.Node, e.Range, 0}] = e.LSN
	case e.EventKind() == engine.TraceCrash:
		maps.DeleteFunc(c.termLSN, func(key replicaTerm, _ uint64) bool { return key.node == e.Node })
	case e.EventKind() == engine.TraceElected:
		if other := c.leaders[replicaTerm{"", group, term}]; other != "" {
			sim.fail("Q1", "%s and %s both lead %s in term %d", other, e.Node, group, term)
		}
		c.leaders[replicaTerm{"", group, term}] = e.Node
	case e.EventKind() != engine.TraceSend:
	case e.MessageType() == view.MsgRequestVote:
		c.recordVote(sim, replicaTerm{e.Node, group, term}, e.Node)
	case e.MessageType() == view.MsgRequestVoteReply && e.Status() == view.VoteYes:
		c.recordVote(sim, replicaTerm{e.Node, group, term}, e.Peer)
	}
}

func (c *raftChecker) recordVote(sim *simulation, voter replicaTerm, candidate string) {
	if other := c.votedFor[voter]; other != "" && other != candidate {
		sim.fail("Q1", "%s votes for %s and for %s in term %d of %s", voter.node, other, candidate,
			voter.term, voter.group)
	}
	c.votedFor[voter] = candidate
	if lsn := c.termLSN[replicaTerm{voter.node, voter.group,
		0}]; lsn > sim.protocol.synced[voter.node] {
		sim.fail("Q1", "%s votes for %s before its TERM record at LSN %d is durable", voter.node,
			candidate, lsn)
	}
}

// trackFaults tracks the active faults, and checks that no statement times out while at most one
// node is down.
func (c *raftChecker) trackFaults(sim *simulation, e *engine.TraceView) {
	switch e.Event {
	case view.EventPartition:
		c.partitioned, c.severe = true, true
	case view.EventDrop, view.EventDelay:
		c.lossy, c.severe = true, true
	case view.EventDisk:
		c.severe = true
	case view.EventHeal:
		c.partitioned, c.lossy = false, false
	}
	switch e.EventKind() {
	case engine.TraceLost: // without replication, requests are not retransmitted
		c.severe = c.severe || sim.Cluster().Replicas() == 1
	case engine.TraceCrash:
		c.down++
		c.lastCrash, c.severe = e.Time, c.severe || c.down > 1 || sim.Cluster().Replicas() == 1
	case engine.TraceRecover:
		c.down--
	case engine.TraceCampaign:
		// The replica has voted in its current term, and that term has no leader. Raft does not
		// bound the number of such split votes, so a few in a row can outlast a statement.
		group, term := e.Payload.Group, e.Term()
		if c.votedFor[replicaTerm{e.Node, group, term}] != "" &&
			c.leaders[replicaTerm{"", group, term}] == "" {
			c.splitVoteUntil = e.Time + int64(time.Second)
		}
	case engine.TraceTimeout:
		c.timedOut[e.Txn] = e.Time
	case engine.TraceReply:
		at, hasTimedOut := c.timedOut[e.Txn]
		failsByTimeout := hasTimedOut && at == e.Time && e.Reason() != ""
		if failsByTimeout && !c.severe && e.Time > c.splitVoteUntil {
			sim.fail("availability", "every range has a quorum, but %s fails: %s",
				phrase.Txn(e.Txn), e.Detail)
		}
	}
}

func (c *raftChecker) onResult(sim *simulation, r *session.Result) {
	_, prepares := r.Stmt.(lang.Prepare)
	_, isCheck := r.Stmt.(lang.Check)
	_, isCheckpoint := r.Stmt.(lang.Checkpoint)
	switch {
	case prepares:
		c.isNamed[r.Txn] = true
	case isCheck, isCheckpoint:
		if err := sim.Cluster().CheckReplicas(); err != nil {
			sim.fail("Q3", "%v", err)
		}
	case r.Statement == longWait:
		sim.processTrace()
		if !c.lossy && sim.Cluster().Replicas() > 1 &&
			time.Duration(sim.Cluster().Now()-c.lastCrash) > 30*time.Second {
			c.checkProgress(sim)
		}
	}
}

// checkProgress checks that, when every range has a quorum, each has a leader and no transaction is
// blocked by a node that is down (Q8).
func (c *raftChecker) checkProgress(sim *simulation) {
	allHaveQuorum := !c.partitioned
	for _, g := range sim.Cluster().Groups() {
		// An uncommitted configuration entry may be changing the set of voters.
		if g.Majority == nil || g.MovesTo != "" && !g.Serves {
			allHaveQuorum = false
		} else if !g.Serves {
			sim.fail("no leader", "%v are a quorum of %s, but it has no leader", g.Majority, g.Range)
		}
	}
	if !allHaveQuorum {
		return
	}
	for _, d := range sim.Cluster().InDoubt() {
		// PREPARE name keeps the decision in the coordinator's log, which is not replicated (C7).
		if c.isNamed[phrase.Txn(d.Txn)] && d.Anchor == "" && !d.Reachable {
			continue
		}
		// A Percolator lock outlives its coordinator (E2).
		if d.Stage == view.StageBlocked || !d.Reachable && !sim.ledger.usedPercolator() {
			sim.fail("blocked", "every range has a quorum, but %s is in doubt on %s: %s",
				phrase.Txn(d.Txn), d.Node, d.Stage)
		}
	}
	sim.covered.countIf(covProgressWhileDown, c.down > 0)
}

func (c *raftChecker) onEnd(sim *simulation) {
	sim.exec("ADVANCE 1s") // lets followers learn the last commit index
	for _, g := range sim.Cluster().Groups() {
		if problem := describeUnconverged(&g, sim.Cluster().Replicas()); problem != "" {
			sim.fail("group", "after healing, %s %s", g.Range, problem)
		}
	}
}

// describeUnconverged says why a group has not converged, or returns "" if it has.
func describeUnconverged(g *engine.GroupView, replicas int) string {
	switch {
	case !g.Serves:
		return "has no leader"
	case g.MovesTo != "":
		return "is still being moved"
	case len(g.Copies) != replicas:
		return fmt.Sprintf("has %d replicas", len(g.Copies))
	}
	for _, c := range g.Copies {
		if c.Term != g.Term || c.Last != g.Committed || c.Committed != g.Committed {
			return fmt.Sprintf("has committed #%d in term %d, but a replica is at %+v", g.Committed, g.Term,
				c)
		}
	}
	return ""
}
