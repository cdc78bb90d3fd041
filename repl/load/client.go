package load

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/retry"
)

const (
	// tick is the minimum pause; without one, virtual time might never advance.
	tick         = time.Millisecond
	maxBackoff   = time.Hour              // the backoff stops doubling here
	firstInquiry = 100 * time.Millisecond // pause before the first STATUS request; it then doubles
	maxInquiries = 4                      // STATUS requests after an unknown outcome
)

// client is one simulated client of LOAD. It runs one job after another; a job is a transaction
// with its retries. The client is a state machine without a goroutine. A retry.Loop drives it
// through each attempt, by calling its methods as a retry.Program and a retry.Client.
type client struct {
	run      *Run
	number   int
	conn     *engine.VirtualClient
	random   *rand.Rand
	breaker  breaker
	jobs     int  // started so far
	isLoader bool // it only creates the missing keys of one range, and is not measured

	wakeAt time.Duration // the end of its pause
	onWake func(*client) // called at that time

	// The current job.
	steps    []step // empty during think time
	began    time.Duration
	retries  int
	firstTxn uint64 // the ID of its first attempt, whose age the retries keep

	// The current attempt.
	loop      retry.Loop
	txn       *engine.Txn
	ticket    *engine.Ticket // the future of the operation in flight, or nil
	stepIndex int            // index into steps
	inquiries int            // made after an unknown outcome; 0 if the outcome is known
}

// think ends a job and starts the think time. Pauses are whole ticks, so that clients contend even
// if messages and syncs take no time.
func (c *client) think() {
	c.steps, c.inquiries = c.steps[:0], 0
	c.run.pause(c, c.jitter(c.run.Think).Round(tick), (*client).startJob)
}

// jitter returns a random duration between 0.5d and 1.5d.
func (c *client) jitter(d time.Duration) time.Duration {
	return d/2 + time.Duration(c.random.Int64N(int64(d)+1))
}

// startJob draws the next job and starts its first attempt.
func (c *client) startJob() {
	if c.run.isLoading() {
		c.think()
		return
	}
	c.run.drawJob(c, c.run.keys)
	c.jobs++
	c.began, c.retries, c.firstTxn = c.run.now, 0, 0
	c.loop.Start(c)
}

// errBreakerOpen fails a job without a transaction. Its text is a key of Report.Reasons.
var errBreakerOpen = errors.New("left out by the breaker")

// Begin implements retry.Client. The coordinator is the client's own node, or the next usable one.
func (c *client) Begin() error {
	c.inquiries = 0
	if c.breaker.rejects(c) {
		return errBreakerOpen
	}
	o, nodes := c.run.Txn, c.run.nodes
	o.Pessimistic, o.Locking = o.Pessimistic && !c.isLoader, o.Locking && !c.isLoader
	o.ReadOnly = !c.isLoader &&
		!slices.ContainsFunc(c.steps, func(s step) bool { return s.op.Kind == engine.OpPut })
	o.RetryOf = c.firstTxn
	home := c.number
	if c.isLoader { // on the node of its range, no partition can delay it
		home = max(slices.Index(nodes, c.run.keys.nodes[c.number]), 0)
	}
	for i := range nodes {
		o.Node = nodes[(home+i)%len(nodes)]
		if c.breaker.isOpen(o.Node, c.run.now) {
			continue
		}
		if txn := c.run.cluster.Tooling().TryBegin(o); txn != nil {
			c.txn, c.firstTxn = txn, cmp.Or(c.firstTxn, txn.ID())
			c.run.Begun++
			return nil
		}
	}
	return engine.ErrUnavailable
}

// Start implements retry.Program.
func (c *client) Start() { c.stepIndex = 0 }

// Next implements retry.Program: it returns the steps of the job in order.
func (c *client) Next(last *engine.Result) (*engine.Op, error) {
	switch {
	case last == nil:
		return &c.steps[0].op, nil
	case last.Err != nil:
		return nil, last.Err
	case c.isLoader && c.stepIndex == 0: // a loader's first step scans for the keys that exist
		c.steps = append(c.steps, c.run.keys.putMissing(c.number, last.Pairs)...)
	}
	c.stepIndex++
	if c.stepIndex == len(c.steps) {
		return nil, nil
	}
	s := &c.steps[c.stepIndex]
	if s.compute != nil {
		n := int64(initialValue) // the key is missing if its node was down during loading
		if last.Found {
			var err error
			if n, err = strconv.ParseInt(last.Value, 10, 64); err != nil {
				return nil, engine.ErrNotInteger
			}
		}
		s.op.Value = strconv.FormatInt(s.compute(n), 10)
	}
	return &s.op, nil
}

// Submit implements retry.Client.
func (c *client) Submit(op engine.Op) { c.ticket = c.conn.Submit(c.txn, op) }

// CommitOp implements retry.Client.
func (c *client) CommitOp() (engine.Op, error) { return engine.Op{Kind: engine.OpCommit}, nil }

// Rollback implements retry.Client. The client does not wait for the rollback.
func (c *client) Rollback() bool {
	c.txn.Submit(engine.Op{Kind: engine.OpRollback})
	return false
}

// Retry implements retry.Client. It always returns false, because every retry follows a pause.
func (c *client) Retry(_ retry.Stage, err error) bool {
	switch {
	case err == nil:
		c.breaker.recordSuccess(c)
		c.recordCommit()
	case errors.Is(err, engine.ErrInvariant): // it has committed all the same
		// Broken keeps the first violation of an invariant, for the report.
		c.run.Broken = cmp.Or(c.run.Broken, err)
		c.recordCommit()
	case !c.isLoader:
		c.handleError(err)
	}
	return false
}

// handleError decides what follows a failed attempt: an inquiry, a retry, or giving up.
func (c *client) handleError(err error) {
	e := &engine.Error{Kind: err}
	errors.As(err, &e) // replaces e if err has the details of an engine error
	switch e.Kind {
	case engine.ErrOutcomeUnknown:
		c.breaker.recordFailure(c, e.Node)
		c.inquireLater()
	case engine.ErrUnavailable:
		c.breaker.recordFailure(c, e.Node)
		c.retryLater(e.Kind.Error())
	case engine.ErrConflict, engine.ErrDeadlock:
		c.retryLater(e.Kind.Error())
	default:
		c.giveUp(e.Kind.Error())
	}
}

// handleResult passes the result of the operation in flight to the loop.
func (c *client) handleResult() {
	if c.ticket == nil {
		return // cancelled at the end of the run
	}
	c.run.result, c.ticket = c.ticket.Result(), nil
	c.loop.Receive(c, &c.run.result)
}

func (c *client) isCommitting() bool { return c.loop.Stage == retry.Committing }

func (c *client) recordCommit() {
	if !c.isLoader {
		c.run.currentSlice().addCommit(c.run.now - c.began)
		c.think()
	}
}

// retryLater starts another attempt after a backoff, or gives up if the job has no retry left.
func (c *client) retryLater(reason string) {
	c.inquiries = 0
	if c.retries >= c.run.Retry {
		c.giveUp(reason)
		return
	}
	wait := c.run.Backoff
	for i := 0; i < c.retries && 0 < wait && wait < maxBackoff; i++ {
		wait *= 2
	}
	c.run.pause(c, c.jitter(wait), func(c *client) {
		c.retries++
		c.run.currentSlice().Retried++
		c.loop.Start(c)
	})
}

func (c *client) giveUp(reason string) {
	c.run.currentSlice().GivenUp++
	c.run.Reasons[reason]++
	c.think()
}

func (c *client) inquireLater() {
	c.run.pause(c, firstInquiry<<c.inquiries, (*client).inquire)
	c.inquiries++
}

// inquire asks STATUS for the outcome of the attempt. Retrying without knowing it could run the job
// twice.
func (c *client) inquire() {
	v, _ := c.run.cluster.Status(c.txn.ID()) // cannot fail for a transaction that was begun
	switch {
	case v.Outcome == view.OutcomeCommitted:
		c.recordCommit()
	case v.Outcome == view.OutcomeAborted:
		c.retryLater("aborted")
	case c.inquiries < maxInquiries && !c.run.ended:
		c.inquireLater()
	default:
		c.run.currentSlice().Unknown++
		c.think()
	}
}

// isBlocked reports whether the client's operation waits for another transaction.
func (c *client) isBlocked() bool {
	if c.ticket == nil {
		return false
	}
	w, _ := c.ticket.Waits()
	return w.Txn != 0
}

// isRunning reports whether the client has an operation in flight that is not blocked.
func (c *client) isRunning() bool { return c.ticket != nil && !c.isBlocked() }

// cancel abandons the operation in flight at the end of the run.
func (c *client) cancel() {
	switch {
	case c.ticket == nil: // there is none
	case c.ticket.Done() && !c.isCommitting(): // it has ended, but the transaction is open
		c.Rollback()
	case c.ticket.Cancel() == nil: // the transaction is rolled back
	case c.ticket.Done(): // a COMMIT that could no longer be stopped
		c.handleResult()
	default:
		c.inquiries = 1 // the outcome is unknown, so Run.End asks STATUS
	}
	c.ticket = nil
}
