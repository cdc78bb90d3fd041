package client

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/history"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/transition"
)

// Clients is the client side of a cluster: the open transactions, their pending operations, and the
// recorded history. It implements node.Client, through which the nodes report on operations. Each
// operation has a Ticket, a future for its result.
type Clients struct {
	Mutex        scheduler.Locker // held by every caller
	History      history.Store
	ReadOnlyTxns transition.ReadOnlyTxns

	sched          *scheduler.Scheduler
	prepared       preparedIndex
	lastID         base.TxnID     // the serial number of the most recently begun transaction
	chosenID       base.TxnID     // the reserved ID for the next transaction, or 0
	lastStagedID   base.TxnID     // the transactions up to it are writes of LOGS
	first          *Txn           // oldest in the list of transactions not ended by their client
	last           *Txn           // tail of that list
	lostCount      int            // transactions in the list whose coordinator crashed
	finished       []*Ticket      // ended after a wait, and not yet returned by Finished
	blockingTicket *Ticket        // shared by the blocking methods; may be nil
	settledTicket  *Ticket        // for the next SubmitAndSettle; may be nil
	freeAuto       *autoStatement // released by Take, for reuse; may be nil
	outcomes       outcomeCounts
	retries        retryLog

	handles      slab.Slab[Txn]             // never reused, because clients may keep them
	freeTxns     []*node.Txn                // coordinator state, for reuse
	participants clienterr.ParticipantCache // participant lists that commit results share
}

// Init connects the zero Clients to a cluster.
func (c *Clients) Init(sched *scheduler.Scheduler, mu scheduler.Locker) {
	c.sched, c.Mutex = sched, mu
	c.History.World, c.History.OldestStartTS = sched.World, c.oldestStartTS
	c.History.IsOpen = c.isOpen
	sched.WaitsForEvents = c.hasRunningOp
}

// StartAfter continues the numbering of a cluster that was recovered from its data folder, and
// makes its prepared transactions known by name.
func (c *Clients) StartAfter(lastTS base.TS, lastID base.TxnID) {
	c.lastID = lastID
	c.History.StartAfter(lastTS, lastID)
	for _, n := range c.sched.World.Nodes[1:] {
		for _, t := range n.Coordinators() {
			if t.AwaitsClient() {
				c.prepared.add(&preparedEntry{name: t.Name(), id: t.ID, node: n.ID, acknowledged: true})
			}
		}
	}
}

// LastTxnID returns the serial number of the most recently begun transaction. No ID is larger.
func (c *Clients) LastTxnID() base.TxnID { return c.lastID }

// HasLostTxn reports whether a client holds a transaction whose coordinator has crashed.
func (c *Clients) HasLostTxn() bool { return c.lostCount > 0 }

// Now returns the virtual time.
func (c *Clients) Now() base.Time { return c.sched.World.Sim.Now() }

// HasFinished reports whether Finished would return a ticket.
func (c *Clients) HasFinished() bool { return len(c.finished) > 0 }

// HasOpenTxn implements node.Client.
func (c *Clients) HasOpenTxn() bool { return c.first != nil }

// HasShortTxns reports whether transactions are open and all of them are among the last 1,024
// begun, so that they are likely to end soon.
func (c *Clients) HasShortTxns() bool { return c.first != nil && c.lastID-c.first.id < 1<<10 }

// link appends t to the list of open transactions.
func (c *Clients) link(t *Txn) {
	t.prev = c.last
	if c.last == nil {
		c.first = t
	} else {
		c.last.next = t
	}
	c.last = t
}

// end marks t as ended by its client and removes it from the list of open transactions.
func (c *Clients) end(t *Txn) {
	if t.state == ended {
		return
	}
	t.state = ended
	if t.context != nil {
		t.context.Stop()
	}
	if t.options.RetryOf != 0 {
		delete(c.sched.World.Shared.Ages, t.id)
	}
	if t.lost {
		c.lostCount--
	}
	if t.prev == nil {
		c.first = t.next
	} else {
		t.prev.next = t.next
	}
	if t.next == nil {
		c.last = t.prev
	} else {
		t.next.prev = t.prev
	}
	t.prev, t.next = nil, nil
}

// findOpen returns the transaction with the given ID if its client has not ended it, or nil.
func (c *Clients) findOpen(id base.TxnID) *Txn {
	t := c.first
	for t != nil && t.id != id {
		t = t.next
	}
	return t
}

func (c *Clients) isOpen(id base.TxnID) bool { return c.findOpen(id) != nil }

// oldestStartTS returns the start timestamp of the oldest transaction that its client has not
// ended, or the latest timestamp if there is none.
func (c *Clients) oldestStartTS() base.TS {
	oracle := c.sched.World.Shared.Oracle
	if c.first != nil && !oracle.IsRemote() && oracle.Source == nil {
		return c.first.start
	}
	oldest := oracle.Last()
	// The order of BEGIN is not that of the timestamps if clocks differ, or the oracle is placed.
	for t := c.first; t != nil; t = t.next {
		if t.coord != nil && t.coord.Start != 0 {
			oldest = min(oldest, t.coord.Start)
		}
	}
	return oldest
}

// hasRunningOp reports whether an operation is waiting for events to be run.
func (c *Clients) hasRunningOp() bool {
	for t := c.first; t != nil; t = t.next {
		if t.ticket.state == running {
			return true
		}
	}
	return false
}

// maxFreeTxns bounds the free list of coordinator state.
const maxFreeTxns = 1 << 10

// allocTxn returns zeroed coordinator state, from the free list if possible.
func (c *Clients) allocTxn() *node.Txn {
	n := len(c.freeTxns)
	if n == 0 {
		return new(node.Txn)
	}
	t := c.freeTxns[n-1]
	c.freeTxns = c.freeTxns[:n-1]
	return t
}

// Recycle is called when no node needs a transaction's coordinator state any more. If the client
// has ended the transaction too, that state goes to the free list. Tests set base.Poison to disable
// the reuse.
func (c *Clients) Recycle(coord *node.Txn) {
	t, ok := coord.Owner.(*Txn)
	if !ok || t.state != ended {
		return
	}
	t.snapshot, t.hasWritten, t.coord = coord.Snapshot(), coord.HasWritten(), nil
	coord.Clear()
	if len(c.freeTxns) < maxFreeTxns && !base.Poison {
		c.freeTxns = append(c.freeTxns, coord)
	}
}
