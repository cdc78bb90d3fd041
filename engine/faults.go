package engine

import (
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/fault"
	"conclave/engine/internal/sim"
	"conclave/engine/tooling"
)

// Kill crashes a node, such as "n1". Its memory is lost, and its unsynced disk writes are cut off
// at a random byte. [Cluster.Recover] restarts it.
func (c *Cluster) Kill(name string) error {
	defer lock(c).Unlock()
	return fault.Kill(schedOf(c), name)
}

// KillAt arms a crash point: the node crashes, once, the n-th time that it reaches the point. The
// node may be down when the point is armed. A crash point is a named place in the protocol. These
// are the main ones of two-phase commit, in order:
//
//	prepare.sent       the coordinator has sent a PREPARE
//	prepare.logged     a participant's PREPARED record is durable, and its vote not sent
//	vote.sent          a participant has voted yes, and is in doubt
//	votes.in           the coordinator has all votes, and has logged nothing
//	decision.logged    the coordinator's COMMIT record is durable: the commit point
//	decision.received  a participant has the decision, and has not logged it
//
// With replicas and under Percolator, a participant holds the transaction record, and reaches
// decision.received before the commit point.
//
// A commit may never reach a point. For example, "alice" and "bob" are in one range by default, so
// their commit has one phase, and reaches none of the points above. [Cluster.Verify] then fails,
// and [Cluster.ArmedCrashPoints] lists the point.
//
// `conclave -e "HELP POINTS"` lists all, with those of one-phase commit, which a transaction on one
// range uses, and of Raft. KillAt returns ErrNoSuchPoint for any other name. The coordinator is the
// first live node, unless TxnOptions.Node names another.
func (c *Cluster) KillAt(name, point string, n int) error {
	defer lock(c).Unlock()
	return fault.KillAt(schedOf(c), name, point, n)
}

// DisarmCrashPoint removes the armed crash point with the given ArmedCrashPointView.Number. It
// reports whether that was still set.
func (c *Cluster) DisarmCrashPoint(number int) bool {
	defer lock(c).Unlock()
	return worldOf(c).DisarmCrashPoint(number)
}

// KillClear removes all armed crash points.
func (c *Cluster) KillClear() {
	defer lock(c).Unlock()
	fault.KillClear(schedOf(c))
}

// Break sets a breakpoint: the cluster pauses whenever the node, or any node for "", reaches the
// crash point. Run resumes it.
func (c *Cluster) Break(name, point string) error {
	defer lock(c).Unlock()
	return fault.Break(schedOf(c), name, point)
}

// BreakClear removes all breakpoints. A paused cluster stays paused until Run.
func (c *Cluster) BreakClear() {
	defer lock(c).Unlock()
	fault.BreakClear(schedOf(c))
}

// SubmitRecover starts [Cluster.Recover], and returns its ticket without running events.
func (c *Cluster) SubmitRecover(names ...string) *Ticket {
	return submitAdmin(c, func(tk *client.Ticket) error {
		return fault.Recover(schedOf(c), names, tk.Succeed)
	})
}

// Recover restarts the named nodes from their logs. It also makes every node retransmit its pending
// messages at once, including its inquiries, the messages that ask for a transaction's outcome. It
// returns when the inquiries are answered or have timed out. Without names it restarts no node, and
// only retransmits.
//
// It returns ErrNodeUp for a node that is not down, and ErrCorrupt for one whose log is damaged,
// which stays down with its disk unchanged. The other nodes start all the same, but Recover does
// not wait for them.
func (c *Cluster) Recover(names ...string) error {
	return c.await(c.SubmitRecover(names...))
}

// Restart describes the recovery from a node's latest crash or, if the node is down, the recovery
// to come. It reports false if the node has never crashed, or has been removed.
func (t Tooling) Restart(node string) (_ tooling.Restart, exists bool) {
	defer lock(t.cluster).Unlock()
	n, err := schedOf(t.cluster).Node(node)
	if err != nil || n.Restart() == nil {
		return tooling.Restart{}, false
	}
	return *n.Restart(), true
}

// TornTails describes the partly written log records that recovery has truncated since the last
// call (rule W2 in protocol.md).
func (c *Cluster) TornTails() []string {
	defer lock(c).Unlock()
	return fault.TornTails(schedOf(c))
}

// Split splits a range at key. If to names a node, the right half moves there and must be empty. It
// returns ErrBusy if the range has a lock, an intent or a waiter, or if the half to be moved has
// data.
func (c *Cluster) Split(key, to string) error {
	if err := clienterr.CheckKey(key); err != nil {
		return err
	}
	defer lock(c).Unlock()
	return fault.Split(schedOf(c), key, to)
}

// SubmitSplit is Cluster.Split with a ticket, which is done when the right half is in its place.
func (t Tooling) SubmitSplit(key, to string) *Ticket {
	return submitAdmin(t.cluster, func(tk *client.Ticket) error {
		if err := clienterr.CheckKey(key); err != nil {
			return err
		}
		fault.SubmitSplit(schedOf(t.cluster), key, to, tk.End)
		return nil
	})
}

// Checkpoint writes a checkpoint of a node, or of all live nodes for "".
func (c *Cluster) Checkpoint(name string) error {
	defer lock(c).Unlock()
	return fault.Checkpoint(schedOf(c), name)
}

// KillAtEffect makes a node crash just before the n-th effect (a message, a log append, a reply,
// ...) that it would apply from now on. It is for tests; no statement calls it.
func (c *Cluster) KillAtEffect(name string, n int) error {
	defer lock(c).Unlock()
	return fault.KillAtEffect(schedOf(c), name, n)
}

// RestartOracle restarts the timestamp oracle from its persisted state. It then skips timestamps
// but never reuses one (rule O1). It is for tests; no statement calls it.
func (c *Cluster) RestartOracle() {
	defer lock(c).Unlock()
	fault.RestartOracle(schedOf(c))
}

// Partition splits the network into the given groups, plus one group of all other nodes. Messages
// sent between groups from then on are lost; those already in flight are delivered.
func (c *Cluster) Partition(groups [][]string) error {
	defer lock(c).Unlock()
	return fault.Partition(schedOf(c), groups)
}

// SubmitHeal starts [Cluster.Heal], and returns its ticket without running events.
func (c *Cluster) SubmitHeal() *Ticket {
	defer lock(c).Unlock()
	ticket := clientsOf(c).NewAdminTicket()
	fault.Heal(schedOf(c), ticket.Succeed)
	return (*Ticket)(ticket.Handle())
}

// Heal removes every partition, drop, duplication and delay, and makes every node retransmit its
// pending messages and inquiries at once. It returns when the inquiries are answered or have timed
// out. It restarts no node.
func (c *Cluster) Heal() { _ = c.await(c.SubmitHeal()) } // it cannot fail

// ClearLinkFaults cancels the pending drops and duplications, and removes the delays. Unlike Heal,
// it keeps the partitions and retransmits nothing.
func (c *Cluster) ClearLinkFaults() {
	defer lock(c).Unlock()
	fault.ClearLinks(schedOf(c))
}

// Drop drops the next n messages from one node to another.
func (c *Cluster) Drop(from, to string, n int) error {
	defer lock(c).Unlock()
	return fault.Drop(schedOf(c), from, to, n)
}

// Duplicate delivers the next n messages from one node to another twice.
func (c *Cluster) Duplicate(from, to string, n int) error {
	defer lock(c).Unlock()
	return fault.Duplicate(schedOf(c), from, to, n)
}

// Delay adds d to the latency of every message from one node to another. 0 removes the delay.
func (c *Cluster) Delay(from, to string, d time.Duration) error {
	defer lock(c).Unlock()
	return fault.Delay(schedOf(c), from, to, base.Time(d))
}

// DropMessage drops a message in flight.
func (c *Cluster) DropMessage(id uint64) error {
	defer lock(c).Unlock()
	return fault.DropMessage(schedOf(c), id)
}

// DuplicateMessage delivers a message in flight twice.
func (c *Cluster) DuplicateMessage(id uint64) error {
	defer lock(c).Unlock()
	return fault.DuplicateMessage(schedOf(c), id)
}

// Deliver delivers a message in flight now, ahead of all other events. An event that is paused at a
// breakpoint finishes first; if it hits another breakpoint, the message is not delivered yet.
func (c *Cluster) Deliver(id uint64) error {
	defer lock(c).Unlock()
	return fault.Deliver(schedOf(c), id)
}

// DiskMode is the injected fault of a node's disk.
type DiskMode uint8

// The disk modes.
const (
	DiskOK   DiskMode = iota
	DiskFull          // appends fail, except decisions, which have reserved space
	DiskFail          // syncs fail, which crashes the node
)

// Disk sets the mode of a node's disk.
func (c *Cluster) Disk(name string, mode DiskMode) error {
	defer lock(c).Unlock()
	return fault.Disk(schedOf(c), name, sim.DiskMode(mode))
}

// Corrupt flips a bit of a record in a node's log. The node detects that when it restarts. A second
// call flips the bit back. With a data folder it returns ErrUnsupported.
func (c *Cluster) Corrupt(name string, lsn uint64) error {
	defer lock(c).Unlock()
	return fault.Corrupt(schedOf(c), name, lsn)
}

// Resolve makes a heuristic decision on a transaction that is in doubt on a node, as an operator
// does who cannot wait (rule D7). If the real decision turns out to differ, atomicity is violated,
// and the node logs both.
func (c *Cluster) Resolve(txn uint64, commit bool, name string) error {
	defer lock(c).Unlock()
	return fault.Resolve(schedOf(c), txn, commit, name)
}
