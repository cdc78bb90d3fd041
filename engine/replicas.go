package engine

import (
	"conclave/engine/internal/client"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/fault"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/node"
	"conclave/engine/view"
)

type (
	// ReplicaView describes one replica of a range. [view.Replica] has the fields.
	ReplicaView = view.Replica
	// GroupView describes a range's Raft group. [view.Group] has the fields.
	GroupView = view.Group
)

// The kinds of trace event of a replica. Payload.Group is the range, and Term the term.
const (
	TraceCampaign    = effect.Campaigned
	TraceElected     = effect.Elected
	TraceLeaderReady = effect.LeaderReady // the leader's no-op entry is committed
	TraceStepsDown   = effect.SteppedDown
	TraceNotLeader   = effect.NotLeader // a non-leader rejects a request
)

// Replicas returns the number of replicas of each range.
func (c *Cluster) Replicas() int { return worldOf(c).Shared.Directory.Replicas }

// ReplicaViews returns the replicas of the range that contains key, or of all ranges for "".
func (c *Cluster) ReplicaViews(key string) []ReplicaView {
	defer lock(c).Unlock()
	return inspect.Replicas(schedOf(c), key)
}

// Groups returns the ranges that are Raft groups: all of them in a replicated cluster, and
// otherwise those that have been moved.
func (c *Cluster) Groups() []GroupView {
	defer lock(c).Unlock()
	return inspect.Groups(schedOf(c))
}

// NewLeaders returns the groups whose leader has changed since the last call.
func (c *Cluster) NewLeaders() []GroupView {
	defer lock(c).Unlock()
	return inspect.NewLeaders(schedOf(c))
}

// Leader returns the live node that leads the range of key in the highest term. It returns
// ErrNodeDown if there is none.
func (c *Cluster) Leader(key string) (string, error) {
	defer lock(c).Unlock()
	return fault.Leader(schedOf(c), key)
}

// SubmitLead starts [Cluster.Lead], and returns its ticket without running events.
func (c *Cluster) SubmitLead(key, on string) *Ticket {
	return submitAdminOp(c, key, func() (*node.AdminOp, error) {
		return fault.Lead(schedOf(c), key, on)
	})
}

// SubmitMove starts [Cluster.MoveReplica], and returns its ticket without running events.
func (c *Cluster) SubmitMove(key, from, to string) *Ticket {
	return submitAdminOp(c, key, func() (*node.AdminOp, error) {
		return fault.Move(schedOf(c), key, from, to)
	})
}

// Lead transfers the leadership of key's range to its replica on a node, and returns when that
// replica serves requests. If the node can reach no leader, its replica starts an election at once,
// and Lead returns when any replica wins.
func (c *Cluster) Lead(key, on string) error { return c.await(c.SubmitLead(key, on)) }

// MoveReplica moves a replica of key's range to a node that has none, while transactions continue.
// from may be "" if the range has one replica. After ErrUnavailable the move may still complete.
func (c *Cluster) MoveReplica(key, from, to string) error {
	return c.await(c.SubmitMove(key, from, to))
}

// await runs events until the ticket is done, and returns its error.
func (c *Cluster) await(ticket *Ticket) error {
	defer lockToRun(c).Unlock()
	worldOf(c).BeginInline()
	defer worldOf(c).EndInline()
	schedOf(c).Settle(ticketOf(ticket))
	return ticketOf(ticket).Result().Err
}

// submitAdminOp starts the LEAD or MOVE that plan returns. If plan returns no operation, the ticket
// ends at once with plan's error, which is nil if there is nothing to do.
func submitAdminOp(c *Cluster, key string, plan func() (*node.AdminOp, error)) *Ticket {
	defer lock(c).Unlock()
	ticket := clientsOf(c).NewAdminTicket()
	var op *node.AdminOp
	err := clienterr.CheckKey(key)
	if err == nil {
		op, err = plan()
	}
	if op == nil {
		ticket.End(err)
		return (*Ticket)(ticket.Handle())
	}
	op.Owner = adminTicket{ticket, worldOf(c)}
	worldOf(c).StartAdminOp(op)
	schedOf(c).AfterChange()
	return (*Ticket)(ticket.Handle())
}

// adminTicket lets the nodes complete the ticket of a LEAD or MOVE.
type adminTicket struct {
	*client.Ticket
	world *node.World
}

func (t adminTicket) AdminOpEnded(op *node.AdminOp) { t.End(fault.AdminError(t.world, op)) }

// CheckReplicas returns an error if two replicas of a range have committed different entries, or
// have reached different states from the same entries. It reads all data of every live replica.
func (c *Cluster) CheckReplicas() error {
	defer lock(c).Unlock()
	return inspect.CheckReplicas(schedOf(c))
}
