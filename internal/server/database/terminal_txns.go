package database

import (
	"conclave/engine"
	"conclave/engine/operation"
	"conclave/internal/server/fault"
	"conclave/sql/sqlerr"
)

// terminalTxns enters the transactions of a terminal in the server's counts, report and memory budget.
// The terminal's session owns the transactions themselves.
type terminalTxns struct {
	c *Conn
	// log is that of the open transaction, or nil.
	log *fault.Txn
	// summary is that of the open transaction, or of the running autocommit statement.
	summary clientTxn
}

// terminalLevelNames has the name of each isolation level in conclave's language.
var terminalLevelNames = [...]string{
	engine.ReadCommitted: "READ COMMITTED", engine.Snapshot: "SNAPSHOT", engine.Serializable: "SERIALIZABLE",
}

// Step is a statement of a terminal.
type Step struct {
	Text string
	// Ops has the statement's operations on keys.
	Ops []engine.Op

	// The other fields are known when it has ended.

	// Txn is the transaction that it has begun, used or ended, or 0.
	Txn uint64
	// Outcome applies to the terminal's transaction, if that is no longer open.
	Outcome fault.Outcome
	// Open is the transaction that is open now, or 0. After COMMIT AND CHAIN, that is not Txn.
	Open uint64
	// Options are those of Open, or else of an autocommit statement.
	Options engine.TxnOptions
	// ErrorCode is "" if it has succeeded.
	ErrorCode string
}

// canAutocommit reports whether the statement begins a transaction of its own if none is open.
func (s *Step) canAutocommit() bool {
	return len(s.Ops) > 0 && !s.Ops[0].Locks() && !s.Ops[0].Kind.OnSavepoint()
}

// StartStep is called before a statement runs.
func (h *TerminalHost) StartStep(step *Step) {
	c := h.c
	c.setQuery(step.Text)
	c.db.sequences.giveBackAll()
	if h.txns.log == nil {
		c.SQL.Memory.Free(&c.txnCharge) // see discard
		if step.canAutocommit() {
			h.txns.start(0)
		}
	}
	for i := range step.Ops {
		c.measureOp(&step.Ops[i])
	}
}

// NoteWait is called when the statement begins to wait.
func (h *TerminalHost) NoteWait(wait *engine.Wait) { h.c.measureWait(wait) }

// EndStep is called when the statement has its final result, by the goroutine that has produced that.
func (h *TerminalHost) EndStep(step *Step) {
	t := &h.txns
	h.c.isActive = false
	if isAutocommit := t.log == nil && step.Txn != 0 && step.Open == 0 && step.canAutocommit(); isAutocommit {
		t.openLog(step.Txn, step.Options)
	}
	if t.log != nil && step.Txn == t.log.ID {
		t.log.List(step.Text, step.ErrorCode)
		for _, op := range step.Ops {
			t.summary.hasData = t.summary.hasData || (operation.AccessesKeys(op.Kind) && op.Kind != engine.OpLock)
		}
	}
	if t.log != nil && step.Open != t.log.ID {
		t.end(step.Outcome)
	}
	if t.log == nil && step.Open != 0 {
		t.start(step.Open)
		t.openLog(step.Open, step.Options)
	}
	if t.log != nil { // SET TRANSACTION may have changed it
		t.log.SetIsolation(terminalLevelNames[step.Options.Isolation])
	}
}

// ChargeStep charges for what a statement has left with the open transaction. pairs are those that it has read.
func (h *TerminalHost) ChargeStep(step *Step, pairs []engine.Pair) *sqlerr.Error {
	h.c.SQL.Txn.Options.Isolation = step.Options.Isolation // chargeTxn reads it
	for _, op := range step.Ops {
		var result engine.Result
		if op.Kind == engine.OpScan {
			result.Pairs = pairs
		}
		if step.Options.Locking {
			op.Lock = engine.Shared
		}
		if err := h.c.chargeTxn(&op, &result); err != nil {
			return err
		}
	}
	return nil
}

// start counts a transaction that begins now. id is 0 for an autocommit statement.
func (t *terminalTxns) start(id uint64) {
	t.summary = t.c.db.overlap.begin(id)
	t.c.beganAt = t.c.db.clock.lockedAt
}

func (t *terminalTxns) openLog(id uint64, options engine.TxnOptions) {
	t.summary.id = id
	t.log = t.c.db.faults.BeginForTerminal(id, t.c.session.Name(), terminalLevelNames[options.Isolation])
}

func (t *terminalTxns) end(o fault.Outcome) {
	t.c.measureEnd(o)
	t.log.End(o)
	t.c.db.recordEnd(t.summary, o)
	t.log = nil
	t.c.SQL.Memory.Free(&t.c.txnCharge)
}

// discard forgets the open transaction at a RESET. Only the connection's goroutine may free its memory, because
// that goroutine may be receiving a message now. StartStep does so.
func (t *terminalTxns) discard() { t.log = nil }
