package database

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"

	"conclave/engine"
	"conclave/sql/exec"
	"conclave/sql/sqlerr"
)

// A draw from a sequence is an INCR of its counter, in a transaction of its own. With a data folder
// that costs a sync. As PostgreSQL does, the server therefore stores a counter that is ahead, and
// serves the next draws from memory. A crash skips the values between the two. In all other cases
// they are given back: before anything else uses the counter, and when the server stops.

const (
	// reserveAhead is PostgreSQL's SEQ_LOG_VALS.
	reserveAhead = 32
	// maxReservations bounds the work that each scan has with them.
	maxReservations = 256
)

// reservation is the state of a counter that is stored ahead.
type reservation struct{ drawn, stored int64 }

// reservations has those of one cluster, by key. Its methods need DB's mutex, and keep it during
// their syncs, so that draws stay in order.
type reservations struct {
	cluster *engine.Cluster // nil without a data folder
	byKey   map[string]*reservation
}

// draw returns the result of op, if that is an INCR and can be served without waiting for a lock.
func (s *reservations) draw(op *engine.Op, options engine.TxnOptions) (engine.Result, bool) {
	if s.cluster == nil || op.Kind != engine.OpIncr {
		return engine.Result{}, false
	}
	if r := s.byKey[op.Key]; r == nil || r.stored-r.drawn < op.By {
		if err := s.reserve(*op, options); err != nil {
			return engine.Result{Err: err}, !errors.Is(err, engine.ErrLocked) && err != errNotNow
		}
	}
	r := s.byKey[op.Key]
	r.drawn += op.By
	return engine.Result{Value: strconv.FormatInt(r.drawn, 10), Found: true}, true
}

var errNotNow = errors.New("no values can be reserved now")

// reserve advances a counter beyond what op asks for.
func (s *reservations) reserve(op engine.Op, o engine.TxnOptions) error {
	old := s.byKey[op.Key]
	if old == nil && len(s.byKey) >= maxReservations || !s.cluster.Auto() || s.cluster.Paused() {
		return errNotNow
	}
	op.By += reserveAhead
	value, err := s.commit(op, o)
	if err != nil {
		return err
	}
	stored, _ := strconv.ParseInt(value, 10, 64) // INCR returns an integer
	r := &reservation{stored - op.By, stored}
	if old != nil && old.stored == r.drawn {
		r.drawn = old.drawn
	}
	s.byKey[op.Key] = r
	return nil
}

// commit runs op in a transaction of its own, and returns its value. It fails if the key is locked.
func (s *reservations) commit(op engine.Op, o engine.TxnOptions) (value string, err error) {
	txn, err := s.cluster.Begin(o)
	if err != nil {
		return "", err
	}
	run := func(op engine.Op) error {
		ticket := txn.Submit(op)
		if ticket.Then(ignored{}) {
			s.cluster.Await(ticket)
		}
		if !ticket.Done() { // at a breakpoint
			return errNotNow
		}
		value = cmp.Or(value, ticket.Result().Value)
		return ticket.Result().Err
	}
	lock := engine.Op{Kind: engine.OpLock, Key: op.Key, IfLocked: engine.NoWait}
	for _, op := range []engine.Op{lock, op, {Kind: engine.OpCommit}} {
		if err := run(op); err != nil {
			_ = run(engine.Op{Kind: engine.OpRollback}) // fails only if the transaction has ended
			return "", err
		}
	}
	return value, nil
}

// ignored keeps a ticket from being reported to the sessions.
type ignored struct{}

func (ignored) Follow() {}

// giveBackFor gives back the reservations of the counters that op reads or writes.
func (s *reservations) giveBackFor(op *engine.Op) {
	switch {
	case len(s.byKey) == 0:
	case op.Kind != engine.OpScan || len(op.To) == len(op.Key)+1 && op.To == op.Key+"\x00":
		s.giveBack(op.Key)
	default:
		for key := range s.byKey {
			if op.Key <= key && (op.To == "" || key < op.To) {
				s.giveBackAll()
			}
		}
	}
}

func (s *reservations) giveBackAll() {
	if len(s.byKey) > 0 {
		for _, key := range slices.Sorted(maps.Keys(s.byKey)) {
			s.giveBack(key)
		}
	}
}

// giveBack ends the reservation of a counter, if it has one. If that fails, values are skipped.
func (s *reservations) giveBack(key string) {
	r := s.byKey[key]
	delete(s.byKey, key)
	if r != nil && r.drawn < r.stored {
		stored, drawn := strconv.FormatInt(r.stored, 10), strconv.FormatInt(r.drawn, 10)
		_, _ = s.commit(engine.Op{Kind: engine.OpCPut, Key: key, Old: &stored, New: &drawn},
			engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true})
	}
}

// runAside runs an operation in a transaction of its own, and returns what await does.
func (c *Conn) runAside(op *engine.Op, r *exec.Run) (*engine.Result, *sqlerr.Error) {
	options := exec.SideTxn(op, c.txn.Node(), r.Catalog)
	if result, ok := c.db.sequences.draw(op, options); ok {
		c.completion.Result = result
		return &c.completion.Result, nil
	}
	c.db.sequences.giveBackFor(op)
	c.isInSideTxn = true
	defer func() { c.isInSideTxn = false }()
	return c.await(c.db.cluster().SubmitAuto(options, *op), true)
}
