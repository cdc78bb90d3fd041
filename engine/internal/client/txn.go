package client

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/history"
	"conclave/engine/internal/node"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/txn"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
)

// Options configures a transaction. The fields are documented at engine.TxnOptions.
type Options struct {
	Isolation   base.Isolation
	ReadOnly    bool
	Pessimistic bool
	NoWait      bool
	Node        string
	AsOf        uint64
	Priority    base.Priority
	Locking     bool
	RetryOf     uint64
}

// isReadOnly reports whether the transaction cannot write.
func (o *Options) isReadOnly() bool { return o.ReadOnly || o.AsOf != 0 }

// isLocking reports whether the transaction uses two-phase locking. The past needs no locks.
func (o *Options) isLocking() bool { return o.Locking && o.AsOf == 0 }

// txnOptions is the part of Options that a Txn keeps. Each transaction allocates a new Txn, so its
// size matters.
type txnOptions struct {
	Isolation   base.Isolation
	Priority    base.Priority
	ReadOnly    bool // also with AsOf
	HasAsOf     bool
	Pessimistic bool
	NoWait      bool
	Locking     bool
	// OmitsDiagnosis means that the errors of the transaction name no fault and no repair.
	OmitsDiagnosis bool
	RetryOf        uint64
}

// txnState is the state of a transaction as its client sees it.
type txnState uint8

const (
	open   txnState = iota
	failed          // aborted by an error, and not yet ended by its client
	ended
)

// Txn is a client's handle on a transaction. It is used by one goroutine at a time.
//
// The client may keep the handle indefinitely. The coordinator state, which is many times larger,
// is recycled as soon as the transaction has finished on every node and has no message in flight.
// Each operation reports its result through a Ticket, which is a future.
type Txn struct {
	handle     Handle
	clients    *Clients
	options    txnOptions
	id         base.TxnID
	start      base.TS
	node       base.NodeID
	state      txnState
	lost       bool           // its coordinator has crashed
	needsMutex bool           // its writes cannot use BufferWrite
	hasWritten bool           // saved when coord is recycled
	snapshot   base.TS        // saved when coord is recycled
	commitAt   base.Time      // when its COMMIT was submitted
	coord      *node.Txn      // the coordinator state; nil once recycled
	ticket     *Ticket        // of its last operation; idleTicket after a blocking method returns
	log        history.TxnLog // its operations, if the history is being recorded
	next       *Txn           // links in the list of open transactions
	prev       *Txn

	context *Context // nil unless it can be cancelled
}

// Begin starts a transaction. It runs no events.
func (c *Clients) Begin(o *Options) (*Txn, error) {
	t := slab.New(&c.handles)
	t.clients = c
	if err := t.begin(o, false); err != nil {
		return nil, err
	}
	return t, nil
}

// IsDown reports whether the named node is down or recovering.
func (c *Clients) IsDown(name string) bool {
	id := c.sched.World.NodeID(name)
	isNamedAndDown := func(n *node.Node) bool { return n.State != node.Up && n.ID == id }
	return slices.ContainsFunc(c.sched.World.Members(), isNamedAndDown)
}

// OmitDiagnosis makes the errors of the transaction name no fault and no repair.
func (t *Txn) OmitDiagnosis() { t.options.OmitsDiagnosis = true }

// begin initializes t as the cluster's next transaction. It fills t in place, because copying a
// struct right after writing its fields stalls on the CPU's store buffer.
func (t *Txn) begin(o *Options, auto bool) error {
	c := t.clients
	coordNode, err := c.sched.CoordinatorNode(o.Node)
	if err != nil && auto && c.sched.IsRetired(o.Node) {
		// It may be a retry, or serve a transaction that the draining node is waiting for.
		coordNode, err = c.sched.CoordinatorNode("")
	}
	if err != nil {
		return err
	}
	if o.Isolation > base.Serializable {
		return clienterr.Limitf("isolation level %d does not exist.", o.Isolation)
	}
	if !o.Priority.IsValid() {
		return clienterr.Limitf("priority %d does not exist.", o.Priority)
	}
	if o.AsOf != 0 {
		if err := c.checkAsOf(base.TS(o.AsOf), coordNode.ID); err != nil {
			return err
		}
	}
	if o.RetryOf > uint64(c.lastID) {
		return clienterr.Limitf("%s has not begun, so it cannot be retried.", base.TxnID(o.RetryOf))
	}
	c.lastID++
	if o.RetryOf != 0 {
		c.sched.World.Shared.Ages[c.lastID] = c.History.Reserved.Serial(base.TxnID(o.RetryOf))
		c.retries.add(c.lastID, base.TxnID(o.RetryOf))
	}
	t.handle.target = t
	t.id, t.node = c.lastID, coordNode.ID
	if c.chosenID != 0 {
		t.id = c.chosenID
		c.History.Reserved[t.id], c.sched.World.Shared.Ages[t.id] = c.lastID, c.lastID
	}
	t.options = txnOptions{
		Isolation: o.Isolation, Priority: o.Priority, ReadOnly: o.isReadOnly(), HasAsOf: o.AsOf != 0,
		Pessimistic: o.Pessimistic, NoWait: o.NoWait, Locking: o.Locking, RetryOf: o.RetryOf,
	}
	t.coord, t.ticket = c.allocTxn(), idleTicket
	t.coord.Owner = t
	coordNode.Begin(t.coord, t.id, protocolOptions(o, auto))
	t.start = t.coord.Start
	t.log = c.History.Begin(&t.coord.Txn)
	if o.isReadOnly() && !o.isLocking() && c.chosenID == 0 {
		c.ReadOnlyTxns.Add(t.id, t.start)
	}
	t.needsMutex = auto || t.writesNeedMutex()
	c.link(t)
	return nil
}

// checkAsOf returns an error if ts is in the future of the coordinator.
func (c *Clients) checkAsOf(ts base.TS, coordinator base.NodeID) error {
	oracle := c.sched.World.Shared.Oracle
	switch now := oracle.Now(coordinator); {
	case ts <= now:
		return nil
	case oracle.Source == nil:
		return clienterr.Limitf("AS OF %d is in the future: the latest timestamp is %d.", ts, now)
	default:
		return clienterr.Limitf("AS OF %v is in the future: the clock of %v reads %s.", ts,
			c.sched.World.Name(coordinator),
			timestamp.Millis(timestamp.Reading(uint64(now))))
	}
}

// isUsable reports whether the transaction is open, and has not been aborted between two operations
// by the crash of its coordinator or by a wound (rule L15 in protocol.md).
func (t *Txn) isUsable() bool { return t.state == open && !t.lost && !t.coord.WasWoundedIdle() }

// errors returns a builder for errors about t.
func (t *Txn) errors() clienterr.Builder {
	return clienterr.Builder{World: t.clients.sched.World, Txn: t.id, Node: t.node,
		IsLocking: t.options.Locking}
}

// protocolOptions converts o into the coordinator's options.
func protocolOptions(o *Options, auto bool) txn.Options {
	return txn.Options{
		Isolation:   o.Isolation,
		ReadOnly:    o.isReadOnly(),
		Pessimistic: o.Pessimistic || o.Locking,
		Locking:     o.isLocking(),
		Priority:    o.Priority,
		Autocommit:  auto,
		AsOf:        base.TS(o.AsOf),
	}
}

// Clients returns the client side of the transaction's cluster.
func (t *Txn) Clients() *Clients { return t.clients }

// ID returns the transaction's ID.
func (t *Txn) ID() base.TxnID { return t.id }

// Node returns the transaction's coordinator.
func (t *Txn) Node() base.NodeID { return t.node }

// NodeName returns the name of the coordinator.
func (t *Txn) NodeName() string { return t.clients.sched.World.Name(t.node) }

// Start returns the timestamp allocated at BEGIN.
func (t *Txn) Start() base.TS { return t.start }

// Snapshot returns the timestamp at which the transaction reads.
func (t *Txn) Snapshot() base.TS {
	if t.coord == nil {
		return t.snapshot
	}
	return t.coord.Snapshot()
}

// State returns view.TxnActive, TxnWaiting, TxnFailed or TxnEnded.
func (t *Txn) State() string {
	switch {
	case t.state == failed:
		return view.TxnFailed
	case t.state == ended:
		return view.TxnEnded
	case t.ticket.state == waiting:
		return view.TxnWaiting
	}
	return view.TxnActive
}

// HasWritten reports whether the transaction has buffered a write.
func (t *Txn) HasWritten() bool {
	if t.coord == nil {
		return t.hasWritten
	}
	return t.coord.HasWritten()
}

// FirstBufferedWrite returns the buffered write with the smallest key at or after from.
func (t *Txn) FirstBufferedWrite(from string) (_ base.Write, exists bool) {
	if t.coord == nil {
		return base.Write{}, false
	}
	return t.coord.FirstBufferedWrite(from)
}

// SetIsolation changes the isolation level. It returns ErrTxnOpen if the transaction has already
// read or written. The snapshot remains the one taken at Begin.
func (t *Txn) SetIsolation(level base.Isolation) error {
	if level > base.Serializable {
		return clienterr.Limitf("isolation level %d does not exist.", level)
	}
	return t.changeOptions(func() {
		t.options.Isolation, t.coord.Isolation = level, level
		t.log.SetLevel(&t.coord.Options)
	})
}

// SetReadOnly makes the transaction read-only, under the same condition as SetIsolation.
func (t *Txn) SetReadOnly() error {
	return t.changeOptions(func() { t.options.ReadOnly, t.coord.ReadOnly = true, true })
}

// RenewSnapshot moves the snapshot to the present, under the same condition as SetIsolation. It
// reports whether the snapshot is then at the present.
func (t *Txn) RenewSnapshot() bool {
	// An aborted transaction reports its cause only once, so that is left to its next operation.
	if t.options.HasAsOf || t.options.Locking || !t.isUsable() {
		return false
	}
	if t.start == t.clients.sched.World.Shared.Oracle.Now(t.node) {
		return true
	}
	err := t.changeOptions(func() {
		t.coord.RenewStart()
		t.start = t.coord.Start
		t.log.SetStart(t.start)
	})
	return err == nil
}

func (t *Txn) changeOptions(fn func()) error {
	switch {
	case !t.isUsable():
		return t.rejectClosed(&view.Op{})
	case !t.coord.IsUnused():
		return view.Errorf(view.ErrTxnOpen, "%v has already read or written, and is unchanged. "+
			"SET TRANSACTION must directly follow BEGIN.", t.id)
	}
	t.needsMutex = true
	fn()
	return nil
}
