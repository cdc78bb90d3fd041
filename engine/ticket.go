package engine

import (
	"conclave/engine/internal/client"
	"conclave/engine/internal/mutex"
)

// Ticket is a future for the result of a submitted operation. Submitting only schedules events; the
// ticket becomes done while a caller runs them, with Cluster.Settle, Step or Run.
type Ticket client.Handle

func ticketOf(tk *Ticket) *client.Ticket {
	return client.Target[client.Ticket]((*client.Handle)(tk))
}

func ticketMutex(tk *Ticket) *mutex.Mutex { return mutex.Of(ticketOf(tk).Clients()) }

// lockTicket locks the cluster and returns its mutex, for a deferred Unlock.
func lockTicket(tk *Ticket) *mutex.Mutex {
	mu := ticketMutex(tk)
	mu.Lock()
	return mu
}

// Submit starts an operation and runs no events. The ticket is valid until the next Submit. While
// an operation is pending, every other one except a rollback fails with ErrWaiting.
func (t *Txn) Submit(op Op) *Ticket {
	mu := lockTxn(t)
	defer mu.Unlock()
	mu.FinishSyncs()
	return (*Ticket)(txnOf(t).Submit(&op).Handle())
}

// Do is Submit followed by Settle, with one acquisition of the mutex. If the operation has ended,
// it returns the result, which is valid until the next call, and otherwise the ticket.
// elapsed is the virtual time that has passed.
//
// If parent is not empty, op must be a locking Scan of one key, and lock the parent in shared mode
// in the request for its own lock. If it cannot, or would have to wait for the parent, it fails
// with ErrLocked for that key, and has no effect.
func (t *Txn) Do(op *Op, parent string) (result *Result, pending *Ticket, elapsed int64) {
	return do(t, op, parent, nil)
}

// LockBatch is Txn.Do for a batched read with Exclusive and NoWait, which must lock keys in one
// request. keys has those of op, and then any that are only locked. If one request cannot do that,
// or a key is not free, op fails with ErrLocked, and has no effect.
func (Tooling) LockBatch(
	t *Txn, op *Op, keys []string,
) (result *Result, pending *Ticket, elapsed int64) {
	return do(t, op, "", keys)
}

func do(t *Txn, op *Op, parent string, batch []string) (*Result, *Ticket, int64) {
	mu := txnMutex(t)
	mu.LockToRun()
	defer mu.Unlock()
	mu.FinishSyncs()
	before := txnOf(t).Clients().Now()
	result, tk := txnOf(t).SubmitAndSettle(op, parent, batch)
	var pending *Ticket
	if tk != nil {
		pending = (*Ticket)(tk.Handle())
	}
	return result, pending, int64(txnOf(t).Clients().Now() - before)
}

// SubmitAuto starts op in its own transaction (autocommit). After a conflict or a deadlock the
// statement is retried, up to ten attempts in all. SubmitAuto runs no events.
func (c *Cluster) SubmitAuto(o TxnOptions, op Op) *Ticket {
	defer lock(c).Unlock()
	return (*Ticket)(clientsOf(c).SubmitAuto(client.Options(o), &op).Handle())
}

// submitAdmin starts an operation that has no transaction, such as RECOVER or MOVE. If start
// returns an error, the ticket ends with it.
func submitAdmin(c *Cluster, start func(*client.Ticket) error) *Ticket {
	defer lock(c).Unlock()
	tk := clientsOf(c).NewAdminTicket()
	if err := start(tk); err != nil {
		tk.End(err)
	}
	return (*Ticket)(tk.Handle())
}

// Done reports whether the operation has ended.
func (tk *Ticket) Done() bool {
	defer lockTicket(tk).Unlock()
	return ticketOf(tk).Ended()
}

// Result returns the operation's result. It is valid once Done is true.
func (tk *Ticket) Result() (r Result) {
	defer lockTicket(tk).Unlock()
	return *ticketOf(tk).Result()
}

// Take reports whether the operation has ended, and if so stores its result in e. The caller must
// not use the ticket or its autocommit transaction afterwards, because the next autocommit
// statement reuses their memory.
func (tk *Ticket) Take(e *Completion) (ended bool) {
	defer lockTicket(tk).Unlock()
	return ticketOf(tk).Take(e)
}

// Txn returns the ticket's transaction. For an autocommit statement that is the latest attempt, or
// nil if none was begun.
func (tk *Ticket) Txn() (t *Txn) {
	ticketMutex(tk).With(func() { t = (*Txn)(ticketOf(tk).Txn().Handle()) })
	return t
}

// Waits reports whether the operation is waiting, and for what: another transaction, a recovery, or
// a call of Step or Run.
func (tk *Ticket) Waits() (w Wait, waits bool) {
	defer lockTicket(tk).Unlock()
	w = ticketOf(tk).WaitsFor()
	return w, w.Reason != ""
}

// Cancel rolls back the transaction of a waiting statement, and returns what Rollback would.
// Finished does not report a cancelled ticket. If the commit has already been decided, the
// statement keeps its own result and Cancel returns ErrNoTxn, or ErrOutcomeUnknown if the decision
// is unknown. For RECOVER and HEAL, Cancel only ends the wait.
func (tk *Ticket) Cancel() error {
	defer lockTicket(tk).Unlock()
	return ticketOf(tk).Cancel()
}

// InterruptWait fails an operation that waits for another transaction with ErrLocked, as
// Settings.LockTimeout does: unlike with Cancel, the transaction stays open. It returns false, and
// does nothing, for a Commit and for an operation that waits for something else.
func (tk *Ticket) InterruptWait() bool {
	defer lockTicket(tk).Unlock()
	return ticketOf(tk).InterruptWait()
}

// SetListener has l called during the event that ends the operation, which must not have ended yet.
// l must not use the cluster. Finished does not report the ticket.
func (tk *Ticket) SetListener(l interface{ OnDone() }) {
	defer lockTicket(tk).Unlock()
	ticketOf(tk).SetListener(l)
}

// DisableRetry makes the current attempt of an autocommit statement its last one, because its
// client is gone.
func (tk *Ticket) DisableRetry() {
	defer lockTicket(tk).Unlock()
	ticketOf(tk).DisableRetry()
}

// Finished returns the tickets that have ended after a wait since the last call, in the order in
// which they ended.
func (c *Cluster) Finished() []*Ticket {
	defer lock(c).Unlock()
	var list []*Ticket
	for _, tk := range clientsOf(c).Finished() {
		list = append(list, (*Ticket)(tk.Handle()))
	}
	return list
}

// Continuation is a callback for a statement that consists of several operations. It submits the
// next one as soon as the previous one has ended, whichever caller is running events then.
type Continuation interface {
	// Follow is called between two events, by the goroutine that runs them. It may begin
	// transactions, submit operations and inspect the cluster. It must not run events.
	Follow()
}

// Then arranges for f to be called when the operation ends; Finished does not report the ticket. If
// the operation has already ended, Then returns false and does not call f. A cluster with
// continuations must be used by a single goroutine.
func (tk *Ticket) Then(f Continuation) bool {
	defer lockTicket(tk).Unlock()
	return ticketOf(tk).Then(f)
}

// Multiplexer lets one goroutine simulate many concurrent clients. It reports each result at the
// virtual time at which it arrives, so that one client can continue while the operations of the
// others are in flight.
type Multiplexer struct {
	cluster *Cluster
	state   any // a *client.Multiplexer; see Cluster
}

// VirtualClient is one client of a Multiplexer.
type VirtualClient struct{ state any } // a *client.VirtualClient; see Cluster

// NewMultiplexer returns a Multiplexer for c.
func (c *Cluster) NewMultiplexer() *Multiplexer {
	return &Multiplexer{c, new(client.Multiplexer)}
}

// Client returns the virtual client that Next identifies by number.
func (m *Multiplexer) Client(number int) *VirtualClient {
	v := m.state.(*client.Multiplexer).Client(number)
	return &VirtualClient{&v}
}

// Submit is like Txn.Submit. Multiplexer.Next reports when the ticket is done, and Cluster.Finished
// does not.
func (v *VirtualClient) Submit(t *Txn, op Op) *Ticket {
	defer lockTxn(t).Unlock()
	return (*Ticket)(v.state.(*client.VirtualClient).Submit(txnOf(t), &op).Handle())
}

// Next runs events until an operation ends, and returns the number of its client and the virtual
// time. The number is -1 if the time until is reached first, or if the cluster is paused at a
// breakpoint.
func (m *Multiplexer) Next(until int64) (number int, now int64) {
	defer lock(m.cluster).Unlock()
	return m.state.(*client.Multiplexer).Next(schedOf(m.cluster), until)
}
