package remote

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"conclave-stores/driver"
	"conclave-stores/internal/progress"
	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/repl/session"
)

// ticket is a future for one operation, such as a GET or a COMMIT. The driver's calls block, so the
// operation runs in its own goroutine, and Server.Settle waits for it.
type ticket struct {
	server      *Server
	op          engine.Op
	lockTimeout time.Duration
	cancel      context.CancelFunc
	done        chan struct{}
	result      engine.Result // valid once done is closed
	txn         *txn          // guarded by Server.mu: an autocommit retry replaces it
	replied     atomic.Bool   // the server has sent part of the result since Settle last looked

	// Used only by the sessions' goroutine.
	wait   driver.Wait // the server's latest report
	waited bool        // it was still running when Settle returned
}

func (s *Server) submit(t *txn, op engine.Op,
	run func(context.Context, *ticket) engine.Result) *ticket {
	op.Old, op.New = copyOf(op.Old), copyOf(op.New) // the caller may reuse its strings
	ctx, cancel := context.WithCancel(context.Background())
	tk := &ticket{
		server: s, op: op, lockTimeout: s.lockTimeout, cancel: cancel, done: make(chan struct{}),
		txn: t,
	}
	s.tickets = append(s.tickets, tk)
	go func() {
		defer cancel()
		tk.result = run(progress.WithCallback(ctx, func() { tk.replied.Store(true) }), tk)
		close(tk.done)
		signal(s.ticketDone)
	}()
	return tk
}

func copyOf(value *string) *string {
	if value == nil {
		return nil
	}
	return new(*value)
}

func (t *txn) Submit(op engine.Op) session.Ticket { return t.server.submit(t, op, t.run) }

// SubmitAuto runs op in a transaction of its own.
func (s *Server) SubmitAuto(o engine.TxnOptions, op engine.Op) session.Ticket {
	t := s.newTxn(o, s.session)
	return s.submit(t, op, func(ctx context.Context, tk *ticket) engine.Result {
		for attempt := 1; ; attempt++ {
			r := t.autocommit(ctx, tk)
			isLast := attempt == operation.MaxAutocommitAttempts
			if !operation.IsRetryable(r.Err) || isLast || ctx.Err() != nil {
				return r
			}
			if attempt > 1 { // random backoff keeps contending clients from colliding again
				time.Sleep(rand.N(time.Millisecond << attempt))
			}
			t = s.newTxn(o, t.Session)
			s.locked(func() { tk.txn = t })
		}
	})
}

// autocommit runs an operation as a whole transaction.
func (t *txn) autocommit(ctx context.Context, tk *ticket) (r engine.Result) {
	t.IsPointRead = t.ReadOnly && tk.op.Kind == engine.OpGet && tk.query().Lock == driver.None
	r.Err = t.begin(ctx)
	if r.Err != nil {
		return r
	}
	if r = t.run(ctx, tk); r.Err != nil {
		t.abort(aborted)
		return r
	}
	r.Commit, r.Err = t.finish(ctx)
	return r
}

func (s *Server) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (tk *ticket) Done() bool {
	select {
	case <-tk.done:
		return true
	default:
		return false
	}
}

func (tk *ticket) current() (t *txn) {
	tk.server.locked(func() { t = tk.txn })
	return t
}

func (tk *ticket) Txn() session.Txn { return tk.current() }

func (tk *ticket) Waits() (engine.Wait, bool) {
	w := engine.Wait{Reason: view.WaitLock}
	if tk.op.Kind != engine.OpScan {
		w.Key = tk.op.Key
	}
	if len(tk.wait.For) > 0 {
		w.Txn = tk.server.txnID(tk.wait.For[0])
	}
	return w, tk.waited
}

// Cancel stops the operation and rolls its transaction back, unless it is too late.
func (tk *ticket) Cancel() error {
	tk.cancel()
	<-tk.done
	t := tk.current()
	switch t.State() {
	case committed:
		return driver.Errorf(engine.ErrNoTxn, "T%d has already committed.", t.id)
	case unknown:
		return tk.result.Err
	}
	t.abort(failed)
	return nil
}

func (tk *ticket) Take(e *engine.Completion) bool {
	if !tk.Done() {
		return false
	}
	now := tk.server.Now()
	*e = engine.Completion{Result: tk.result, At: now, Now: engine.Counters{Now: now, Resumed: true}}
	return true
}
