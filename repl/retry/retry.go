// Package retry is the client-side transaction loop: begin, run a program, commit, and retry if a
// policy says so. SQL and multi-key statements, sagas, services and the clients of LOAD share it.
//
//	Start ─▸ Begin ─▸ operation ─▸ ... ─▸ COMMIT ───┬─▸ Retry? ─▸ done
//	           ▴          └── error ────▸ ROLLBACK ─┘     │
//	           └──────────────────────────────────────────┘
//
// A Loop never blocks. It submits one operation and returns; its owner passes the result to Receive
// when it arrives. The loop is plain data, so it can be snapshotted in the middle of an attempt.
package retry

import "conclave/engine"

// Program generates the operations of one transaction.
type Program interface {
	// Start resets the program for a new attempt.
	Start()
	// Next takes the result of the previous operation, nil at first, and returns the next operation.
	// At the end it returns nil, with an error if the transaction must be rolled back.
	Next(last *engine.Result) (*engine.Op, error)
}

// Client connects a Loop to a store, and holds its retry policy.
type Client interface {
	// Begin starts the transaction of an attempt.
	Begin() error
	// Submit starts an operation in that transaction. Its result must be passed to Loop.Receive.
	Submit(op engine.Op)
	// CommitOp returns the operation that commits the transaction, or an error to roll it back.
	CommitOp() (engine.Op, error)
	// Rollback starts a rollback, and reports whether its result will be passed to Loop.Receive.
	Rollback() (awaited bool)
	// Retry is the retry policy. It is called when an attempt has ended, with its last stage and its
	// error, and reports whether to start another attempt at once. To back off, it returns false and
	// the client calls Loop.Start later.
	Retry(stage Stage, err error) bool
}

// Stage is a part of an attempt.
type Stage uint8

// The stages.
const (
	Working Stage = iota // running the program's operations
	Committing
	RollingBack
	Beginning // only passed to Client.Retry, when Begin has failed
)

// Loop runs a Program in transactions.
type Loop struct {
	Program Program
	// LeaveOpen makes the loop stop at the end of the program, without COMMIT, ROLLBACK or retry.
	// It is for a statement inside a transaction that the user will end.
	LeaveOpen bool

	Stage  Stage             // of the operation submitted last
	Done   bool              // the attempt has ended, and no other has started
	Err    error             // of the current or latest attempt
	Commit engine.CommitInfo // from the latest COMMIT
}

// Start begins an attempt and submits its first operation.
func (l *Loop) Start(c Client) {
	l.Done = false
	l.Err = c.Begin()
	if l.Err != nil {
		l.endAttempt(c, Beginning)
		return
	}
	l.Stage = Working
	l.Program.Start()
	l.step(c, nil)
}

// Receive takes the result of the operation in flight, and submits the next one, if any.
func (l *Loop) Receive(c Client, r *engine.Result) {
	switch l.Stage {
	case Working:
		l.step(c, r)
		return
	case Committing:
		l.Commit, l.Err = r.Commit, r.Err
	}
	// The COMMIT or ROLLBACK has finished. After a ROLLBACK, Err keeps the error that caused it.
	l.endAttempt(c, l.Stage)
}

// EndTxn commits the transaction, or rolls it back if the attempt has an error. The loop calls it
// after the program's last operation; a client without a program may call it in place of Start.
func (l *Loop) EndTxn(c Client) {
	var commit engine.Op
	if l.Err == nil {
		commit, l.Err = c.CommitOp()
	}
	if l.Err == nil {
		l.Stage = Committing
		c.Submit(commit)
		return
	}
	l.Stage = RollingBack
	if !c.Rollback() {
		l.endAttempt(c, RollingBack)
	}
}

// step submits the program's next operation, or ends the transaction if there is none.
func (l *Loop) step(c Client, last *engine.Result) {
	var op *engine.Op
	switch op, l.Err = l.Program.Next(last); {
	case op != nil:
		c.Submit(*op)
	case l.LeaveOpen:
		l.Done = true
	default:
		l.EndTxn(c)
	}
}

func (l *Loop) endAttempt(c Client, stage Stage) {
	l.Done = true
	if c.Retry(stage, l.Err) {
		l.Start(c)
	}
}
